package io.berth.proof.drill;

import io.berth.concurrent.Await;
import io.berth.ops.local.LocalProcess;
import io.berth.ops.local.Signal;
import io.berth.proof.harness.Drill;
import io.berth.proof.harness.DrillContext;
import io.berth.proof.harness.DrillLoad;
import io.berth.proof.harness.FunctionJar;
import io.berth.proof.harness.Harness;
import io.berth.proof.harness.LoadShape;
import io.berth.proof.harness.SandboxCount;
import io.berth.schemas.protocol.InvocationState;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.stream.IntStream;

/** Drills that kill or pause workers while calls run on them. */
public final class WorkerDrills {
    private static final Duration TIMEOUT = Duration.ofSeconds(10);
    private static final Duration LONG = Duration.ofSeconds(60);
    private static final Duration WAITS = Duration.ofMinutes(3);
    private static final int SANDBOXES = 6;
    private static final long MAX_RUN_MS = 3_000;
    private static final int ZONES = 3;

    private WorkerDrills() {}

    /** Returns a concurrency limit that is high enough for sandboxes on every worker. */
    private static int slots(final DrillContext ctx) {
        return SANDBOXES * ctx.settings().perSandbox();
    }

    private static int halfRate(final DrillContext ctx) {
        return Math.max(1, ctx.settings().ratePerSecond() / 2);
    }

    /** Starts a load slightly above the function's capacity, which keeps all its slots busy. */
    private static DrillLoad atLimit(
            final DrillContext ctx, final String function, final long runMs) {
        return ctx.load(
                ctx.shape(function)
                        .withRate(slots(ctx) * 1_000 / (int) runMs + 1)
                        .withRunTime(Duration.ofMillis(runMs))
                        .withDeadline(WAITS));
    }

    // ---- workers are killed

    /**
     * Returns a drill that kills a worker and restarts it after its slots have expired. Placements
     * on it must stop, its callers must receive LOST, and the other workers must keep serving.
     *
     * @param timeout the saturated function's timeout, for which the lost slots stay counted.
     */
    public static Drill loss(final Duration timeout) {
        return new Drill(
                "worker-kill",
                "SIGKILL of a busy worker: placements stop within 3 s, callers get LOST within 6"
                        + " s, its slots stay counted until they time out, and it serves after a"
                        + " restart",
                ctx -> loss(ctx, 1, timeout, false));
    }

    /** Returns a drill that kills a zone's workers and restarts them before slots expire. */
    public static Drill zoneLoss() {
        return new Drill(
                "zone-loss",
                "SIGKILL of both workers in one of three zones: placements stop within 3 s,"
                        + " callers get LOST within 6 s, other zones serve, and the zone serves"
                        + " after a restart",
                ctx -> {
                    ctx.start(ctx.newCluster().workers(2 * ZONES));
                    loss(ctx, 2, Duration.ofSeconds(20), true);
                });
    }

    /**
     * Waits until the function is at its limit. Load decides where its sandboxes are, so the
     * victims are chosen only then.
     *
     * @return the worker that holds the most of its slots, or both workers of such a zone.
     */
    private static List<LocalProcess> busiest(
            final DrillContext ctx, final String function, final int count) {
        final List<String> holders = new ArrayList<>();
        ctx.await(
                function + " to be at its limit",
                () -> {
                    holders.clear();
                    ctx.operator().listInvocations().stream()
                            .filter(
                                    call ->
                                            call.function().equals(function)
                                                    && call.state() == InvocationState.PLACED)
                            .forEach(call -> holders.add(call.worker()));
                    return holders.size() >= slots(ctx);
                });
        final int groups = ctx.cluster().workers().size() / count;
        return IntStream.range(0, groups)
                .mapToObj(
                        first ->
                                IntStream.range(0, count)
                                        .mapToObj(i -> ctx.cluster().worker(first + i * groups))
                                        .toList())
                .max(
                        Comparator.comparingInt(
                                group ->
                                        group.stream()
                                                .mapToInt(
                                                        worker ->
                                                                Collections.frequency(
                                                                        holders, worker.name()))
                                                .sum()))
                .orElseThrow();
    }

    private static void loss(
            final DrillContext ctx,
            final int workersOfZone,
            final Duration timeout,
            final boolean isRestartedAtOnce) {
        final String function = ctx.name() + "-limited";
        ctx.createFunction(ctx.name() + "-once", LONG);
        ctx.createFunction(ctx.name() + "-safe", LONG);
        ctx.createFunction(function, timeout, slots(ctx));
        final LoadShape half =
                ctx.shape(ctx.name() + "-once")
                        .withRate(halfRate(ctx))
                        .withRunTime(Duration.ofMillis(100));

        // The runs are long enough to be in progress when the worker is killed.
        final DrillLoad limited =
                atLimit(ctx, function, Math.min(MAX_RUN_MS, timeout.toMillis() * 4 / 5));
        final List<LocalProcess> victims = busiest(ctx, function, workersOfZone);
        final StruckWorkers struck = new StruckWorkers(ctx, victims);
        final DrillLoad once = ctx.load(half);
        final DrillLoad safe = ctx.load(half.withFunction(ctx.name() + "-safe").withSafeToRepeat());
        once.awaitMoreEnds(3 * halfRate(ctx));
        struck.awaitRunning(function, slots(ctx));
        final long strikeNs = ctx.strike(Signal.KILL, victims);
        ctx.step("SIGKILL to %s", victims.stream().map(LocalProcess::name).toList());
        struck.awaitGone(strikeNs);
        final long goneNs = System.nanoTime();
        struck.checkStillCounted(function, slots(ctx));
        once.awaitMoreEnds(halfRate(ctx));
        long heldMs = 0;
        if (!isRestartedAtOnce) {
            struck.awaitHeld(function, slots(ctx), true);
            heldMs = Harness.msSince(goneNs);
            ctx.measured("slotsFreeMs", Harness.msSince(strikeNs));
        }
        final long restartNs = System.nanoTime();
        victims.forEach(ctx.cluster()::start);
        ctx.step("restarted the workers");
        struck.awaitBack();
        ctx.measured("backMs", Harness.msSince(restartNs));
        if (isRestartedAtOnce) {
            struck.awaitHeld(function, slots(ctx), false);
            heldMs = Harness.msSince(goneNs);
            ctx.measured("slotsFreeMs", Harness.msSince(strikeNs));
        }
        // On one saturated host, the workers that are busy already have the most CPU available.
        List.of(once, safe).forEach(DrillLoad::stop);
        struck.checkServe();
        limited.stop();
        checkHeld(ctx, struck.lost(limited).size(), heldMs, timeout, isRestartedAtOnce);
        struck.checkTold(strikeNs, List.of(once, limited));
        struck.checkRanOrLost(List.of(once, limited));
        ctx.checkAllRan(safe);
        ctx.measured("repeated", safe.calls().where(call -> call.requests() > 1).size());
        ctx.measured("gapMs", once.longestGapMs(strikeNs, System.nanoTime()));
    }

    /**
     * Checks how long lost slots stayed counted. A silent worker may still run calls, so its slots
     * are freed only after the function's timeout. A restarted worker frees them immediately.
     *
     * @param lost the number of lost calls of the saturated function.
     * @param heldMs the time from the worker's death until all slots were in use again.
     */
    private static void checkHeld(
            final DrillContext ctx,
            final int lost,
            final long heldMs,
            final Duration timeout,
            final boolean isRestartedAtOnce) {
        ctx.measured("lostAtLimit", lost);
        ctx.check(lost > 0, "the worker has busy slots when it is killed", "no slot was busy");
        if (isRestartedAtOnce) {
            ctx.checkTime(
                    heldMs < timeout.toMillis(),
                    "a restarted worker's slots are freed before they time out",
                    "only after " + heldMs + " ms");
        } else if (lost > 0) {
            ctx.check(
                    heldMs >= timeout.toMillis(),
                    "slots stay counted for as long as their runs could last",
                    "counted for %d ms, expected at least %d ms"
                            .formatted(heldMs, timeout.toMillis()));
        }
    }

    // ---- a worker is paused

    /** Returns a drill with pauses shorter than silence plus grace period. No call may be lost. */
    public static Drill stallWithinGrace(final Duration... stalls) {
        return new Drill(
                "worker-stall-short",
                "SIGSTOP of a busy worker within its grace period: no call or sandbox is lost, and"
                        + " payloads are refused while its lease is expired",
                ctx -> stall(ctx, List.of(stalls), false));
    }

    /**
     * Returns a drill that pauses a worker beyond its grace period. Its callers must receive LOST,
     * and it must stop all its sandboxes and register as a new incarnation.
     */
    public static Drill stallPastGrace(final Duration stall) {
        return new Drill(
                "worker-stall-long",
                "SIGSTOP of a busy worker beyond its grace period: callers get LOST within 6 s,"
                        + " and it stops its sandboxes and rejoins as a new incarnation",
                ctx -> stall(ctx, List.of(stall), true));
    }

    /** Pauses a worker that runs synthetic calls and Java calls, which resume where they were. */
    private static void stall(
            final DrillContext ctx, final List<Duration> stalls, final boolean isPastGrace) {

        final String function = ctx.name() + "-limited";
        ctx.createFunction(ctx.name() + "-once", LONG);
        createHandler(
                ctx, ctx.cluster().worker(1).directory().resolve("drill-handler.jar"), function);
        final int rate = halfRate(ctx);
        final DrillLoad once =
                ctx.load(
                        ctx.shape(ctx.name() + "-once")
                                .withRate(rate)
                                .withRunTime(Duration.ofMillis(200)));
        final DrillLoad held = atLimit(ctx, function, 1_600);
        final LocalProcess victim = busiest(ctx, function, 1).get(0);
        final StruckWorkers struck = new StruckWorkers(ctx, List.of(victim));
        once.awaitMoreEnds(3 * rate);
        final SandboxCount sandboxes = SandboxCount.of(ctx.cluster());
        long strikeNs = 0;
        for (final Duration stall : stalls) {
            struck.awaitRunning(function, slots(ctx));
            ctx.step("SIGSTOP to %s for %d ms", victim.name(), stall.toMillis());
            strikeNs = ctx.strike(Signal.STOP, victim);
            if (isPastGrace) {
                struck.awaitGone(strikeNs);
                struck.checkStillCounted(function, slots(ctx));
            }
            final long leftMs = stall.toMillis() - Harness.msSince(strikeNs);
            Await.until(Duration.ofMillis(Math.max(0, leftMs)), () -> !victim.isRunning());
            ctx.strike(Signal.CONT, victim);
            if (isPastGrace) {
                awaitNewIncarnation(ctx, victim, struck);
            } else {
                struck.awaitActive();
            }
            ctx.measured("backAfterMs", Harness.msSince(strikeNs) - stall.toMillis());
            once.awaitMoreEnds(2 * rate);
        }
        if (isPastGrace) {
            struck.checkServe();
        }
        once.stop();
        held.stop();
        if (isPastGrace) {
            struck.checkTold(strikeNs, List.of(once, held));
            struck.checkRanOrLost(List.of(once, held));
        } else {
            ctx.measured("refusedPastLease", victim.counter("berth-worker-lease-over"));
            ctx.check(
                    !struck.areBack(),
                    "the worker keeps its incarnation",
                    "it has a new incarnation");
            ctx.checkNoneGone(sandboxes);
            ctx.checkAllRan(once);
            ctx.checkAllRan(held);
        }
    }

    private static void createHandler(
            final DrillContext ctx, final Path jar, final String function) {
        ctx.createFunction(
                Harness.synthetic(DrillContext.TENANT, function, TIMEOUT, slots(ctx), 100_000)
                        .with(FunctionJar.asCode(jar, DrillHandler.class)));
    }

    /**
     * Waits for a new incarnation. Restarts the worker if the pause exceeded its media driver's
     * timeout and made it exit, as a supervisor would.
     */
    private static void awaitNewIncarnation(
            final DrillContext ctx, final LocalProcess victim, final StruckWorkers struck) {
        ctx.await(
                victim.name() + " to rejoin or exit",
                () -> struck.areBack() || !victim.isRunning());
        ctx.measured("endedItself", victim.isRunning() ? 0 : 1);
        if (victim.isRunning()) {
            final long incarnations = victim.counter("berth-worker-incarnations");
            ctx.check(
                    incarnations == 2,
                    "the worker returns as a new incarnation",
                    "its incarnation count is " + incarnations);
        } else {
            ctx.cluster().start(victim);
            struck.awaitBack();
        }
    }
}
