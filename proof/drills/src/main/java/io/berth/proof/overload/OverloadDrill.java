package io.berth.proof.overload;

import io.berth.client.protocol.ClientEnd;
import io.berth.client.protocol.EndReason;
import io.berth.proof.harness.Drill;
import io.berth.proof.harness.DrillContext;
import io.berth.proof.harness.DrillLoad;
import io.berth.proof.harness.Harness;
import io.berth.proof.harness.LoadShape;
import io.berth.proof.load.CallLog;
import io.berth.proof.load.LoadCall;
import io.berth.proof.load.LoadTally;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * Applies three times the sustainable load of the balancer or of a function's slots, then half of
 * that load. Excess calls must be rejected in time with a reason, and latency must recover soon.
 */
public final class OverloadDrill {
    private static final int TIMES = 3;
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    /** One call in this many may end UNKNOWN, as its payload was sent just before its deadline. */
    private static final int UNKNOWN_IN = 1_000;

    private static final Duration DEADLINE = Duration.ofSeconds(2);
    private static final Duration LATE = Duration.ofMillis(500);
    private static final Duration NORMAL_AFTER = Duration.ofSeconds(5);
    private static final int MAX_QUEUED = 100_000;
    private static final int SLOTS = 20;
    private static final int SLOTS_QUEUED = 200;
    private static final long SLOTS_RUN_MS = 100;

    private static final int FIRST_RATE = 250;
    private static final int MAX_RATE = 64_000;
    private static final int HALVINGS = 2;
    private static final Duration STEP = Duration.ofSeconds(6);
    private static final double LEAST_COMPLETED = 0.99;
    private static final long MAX_P99_US = TimeUnit.MILLISECONDS.toMicros(100);

    /** The acceptable rejection reasons: an exceeded limit or an expired deadline. */
    private static final Set<EndReason> REASONS =
            Set.of(
                    EndReason.DEADLINE,
                    EndReason.QUEUE_FULL,
                    EndReason.TENANT_QUEUE_FULL,
                    EndReason.CLIENT_QUEUE_FULL,
                    EndReason.TENANT_CONCURRENCY,
                    EndReason.FUNCTION_CONCURRENCY,
                    EndReason.UNRESERVED_CONCURRENCY,
                    EndReason.SCALE_UP_RATE,
                    EndReason.NO_CAPACITY,
                    EndReason.TOO_MANY_INVOCATIONS);

    private OverloadDrill() {}

    /** Returns a drill that finds the balancer's highest call rate and then exceeds it. */
    public static Drill ofBalancer(final Duration overload) {
        return new Drill(
                "overload",
                "3 times the call rate that the balancer sustains on this machine:"
                        + " excess calls are rejected in time with a reason, none is lost,"
                        + " and the cluster recovers within 5 s",
                ctx -> {
                    // If overload causes an election, a node may exit and need a restart.
                    ctx.supervise();
                    ctx.createFunction(ctx.name(), TIMEOUT);
                    final LoadShape shape =
                            ctx.shape().withRunTime(Duration.ofMillis(1)).withDeadline(DEADLINE);
                    final int rate = sustainable(ctx, shape);
                    run(ctx, shape, rate, Duration.ofSeconds(10), overload, 50, MAX_QUEUED);
                });
    }

    /** Returns a drill that sends more calls than a function's slots can run. */
    public static Drill ofSlots(final Duration calm, final Duration overload) {
        return new Drill(
                "overload-slots",
                "3 times the call rate that a function's slots can run: excess"
                        + " calls are rejected in time with a reason, none is lost, and the"
                        + " cluster recovers within 5 s",
                ctx -> {
                    ctx.supervise();
                    ctx.createFunction(ctx.name(), TIMEOUT, SLOTS);
                    ctx.createFunction(
                            Harness.synthetic(
                                    DrillContext.TENANT, ctx.name(), TIMEOUT, SLOTS, SLOTS_QUEUED));
                    run(
                            ctx,
                            ctx.shape()
                                    .withRunTime(Duration.ofMillis(SLOTS_RUN_MS))
                                    .withDeadline(DEADLINE),
                            (int) (SLOTS * 1_000 / SLOTS_RUN_MS),
                            calm,
                            overload,
                            80,
                            SLOTS_QUEUED);
                });
    }

    private static void run(
            final DrillContext ctx,
            final LoadShape shape,
            final int sustainable,
            final Duration calm,
            final Duration overload,
            final int leastPercent,
            final int maxQueued) {
        ctx.measured("sustainablePerS", sustainable);
        final int normal = Math.max(1, sustainable / 2);
        final DrillLoad usual = ctx.load(shape.withRate(normal));
        usual.awaitMoreEnds(2 * normal);
        final BystanderCalls others = new BystanderCalls(ctx, usual, calm);
        final QueueWatch watch = new QueueWatch(ctx);
        ctx.step("%d calls per second for %d s", TIMES * sustainable, overload.toSeconds());
        final DrillLoad extra = ctx.load(shape.withRate(TIMES * sustainable - normal));
        watch.watch(overload);
        others.over();
        extra.stop();
        extra.close();
        ctx.step("overload ended: back to %d calls per second", normal);
        ctx.measured("extraSent", extra.sent());
        watch.watch(NORMAL_AFTER.plus(calm));
        usual.stop();
        final List<LoadCall> all =
                Stream.of(extra, usual).flatMap(load -> load.calls().all().stream()).toList();
        checkRefusals(ctx, all, watch.wasElection());
        // The excess load must not collapse the throughput.
        final long served =
                others.perSecond(
                        all.stream()
                                .filter(call -> call.isOk() && others.endedMeanwhile(call))
                                .count());
        ctx.measured("servedPerS", served);
        ctx.checkTime(
                100 * served >= (long) leastPercent * sustainable,
                "under overload at least " + leastPercent + " % of the sustainable rate is served",
                "served %d of %d calls per second".formatted(served, sustainable));
        others.checkNormal(NORMAL_AFTER, calm);
        watch.check(maxQueued);
    }

    private static void checkRefusals(
            final DrillContext ctx, final List<LoadCall> calls, final boolean wasElection) {
        final Map<String, Long> ends =
                CallLog.ends(calls.stream().filter(call -> !call.isOk()).toList());
        final long unknown = calls.stream().filter(call -> call.end() == ClientEnd.UNKNOWN).count();
        final long lateMs =
                TimeUnit.NANOSECONDS.toMillis(
                        calls.stream().mapToLong(LoadCall::lengthNs).max().orElse(0)
                                - DEADLINE.toNanos());
        ctx.measured("calls", calls.size());
        ctx.measured("notCompleted", ends.toString());
        ctx.measured("latestMs", Math.max(0, lateMs));
        ctx.checkNone(
                calls.stream()
                        .filter(call -> !call.isOk() && call.end() != ClientEnd.UNKNOWN)
                        .filter(
                                call ->
                                        call.end() != ClientEnd.NOT_RUN
                                                || !isReason(call.reason(), wasElection))
                        .toList(),
                "every rejection has a valid reason");
        ctx.checkTime(
                unknown * UNKNOWN_IN <= calls.size(),
                "at most one call in a thousand has an unknown outcome",
                "%d of %d: %s".formatted(unknown, calls.size(), ends));
        ctx.checkTime(
                lateMs <= LATE.toMillis(),
                "rejections arrive in time",
                "a call finished " + lateMs + " ms after its deadline");
    }

    /** Returns whether a rejection reason is acceptable; UNAVAILABLE requires an election. */
    private static boolean isReason(final EndReason reason, final boolean wasElection) {
        return REASONS.contains(reason) || wasElection && reason == EndReason.UNAVAILABLE;
    }

    // ---- what can be sustained

    /**
     * Finds the highest rate at which nearly all calls complete with low latency on this machine.
     * Doubles the rate until it is too high, then bisects.
     */
    private static int sustainable(final DrillContext ctx, final LoadShape shape) {
        isSustained(ctx, shape.withRate(FIRST_RATE));
        int good = 0;
        int bad = 0;
        for (int rate = FIRST_RATE; bad == 0 && rate <= MAX_RATE; rate *= 2) {
            if (isSustained(ctx, shape.withRate(rate))) {
                good = rate;
            } else {
                bad = rate;
            }
        }
        for (int i = 0; i < HALVINGS && good > 0 && bad > 0; i++) {
            final int middle = (good + bad) / 2;
            if (isSustained(ctx, shape.withRate(middle))) {
                good = middle;
            } else {
                bad = middle;
            }
        }
        return Math.max(FIRST_RATE, good);
    }

    /** Runs the load and returns whether it was sustained, ignoring the first third as warm-up. */
    private static boolean isSustained(final DrillContext ctx, final LoadShape shape) {
        final LoadTally tally;
        final long fromNs;
        final long toNs;
        try (DrillLoad load = ctx.load(shape)) {
            fromNs = System.nanoTime() + STEP.toNanos() / 3;
            ctx.pass(STEP);
            toNs = System.nanoTime();
            load.stop();
            tally = load.tally(fromNs, toNs);
        }
        final long due = shape.ratePerSecond() * (toNs - fromNs) / TimeUnit.SECONDS.toNanos(1);
        final boolean holds =
                tally.completed() >= LEAST_COMPLETED * due
                        && tally.total().percentileUs(99) <= MAX_P99_US;
        ctx.step(
                "%d/s: %d of %d completed, %s%s",
                shape.ratePerSecond(),
                tally.completed(),
                due,
                tally.total().toText(),
                holds ? ", sustained" : ", not sustained");
        return holds;
    }
}
