package io.berth.proof.overload;

import io.berth.proof.harness.DrillContext;
import io.berth.proof.harness.DrillLoad;
import io.berth.proof.load.LatencySummary;
import io.berth.proof.load.LoadCall;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/**
 * Compares the latency of well-behaved calls before and during a disturbance by another client or
 * process. Latency counts from the intended start to the result. Not thread safe.
 */
final class BystanderCalls {
    private static final int FACTOR = 2;
    private static final long ROOM_MS = 20;
    private static final long WINDOW_NS = TimeUnit.MILLISECONDS.toNanos(500);

    /** The latency guarantee for the well-behaved calls, as the report states it. */
    static final String BOUND =
            "the p99 of other calls is at most %s times its baseline plus %s ms"
                    .formatted(FACTOR, ROOM_MS);

    /** The count and latencies of a window's calls. {@code wrong} counts the failed calls. */
    record Seen(int count, long p50Us, long p99Us, int wrong) {
        private static Seen of(final List<LoadCall> calls) {
            final LatencySummary latency = new LatencySummary();
            calls.forEach(call -> latency.record(call.lengthNs()));
            return new Seen(
                    calls.size(),
                    latency.percentileUs(50),
                    latency.percentileUs(99),
                    (int) calls.stream().filter(call -> !call.isOk()).count());
        }

        /** Returns whether the p99 is within the allowed bound, relative to the earlier window. */
        boolean isNormalBeside(final Seen before) {
            return p99Us <= FACTOR * before.p99Us + TimeUnit.MILLISECONDS.toMicros(ROOM_MS);
        }

        Seen measure(final DrillContext ctx, final String prefix) {
            ctx.measured(prefix + "Calls", count);
            ctx.measured(prefix + "P50Us", p50Us);
            ctx.measured(prefix + "P99Us", p99Us);
            return this;
        }
    }

    private final DrillContext ctx;
    private final DrillLoad load;
    private final long calmNs = System.nanoTime();
    private final long strikeNs;
    private long endNs;

    /** Waits for {@code calm} as a baseline on a running load. The disturbance starts on return. */
    BystanderCalls(final DrillContext ctx, final DrillLoad load, final Duration calm) {
        this.ctx = ctx;
        this.load = load;
        ctx.pass(calm);
        strikeNs = System.nanoTime();
    }

    /** Marks the end of the disturbance. */
    void over() {
        endNs = System.nanoTime();
    }

    /** Returns whether the call finished during the disturbance. */
    boolean endedMeanwhile(final LoadCall call) {
        return call.endNs() - strikeNs >= 0 && call.endNs() - endNs < 0;
    }

    /** Converts a count during the disturbance to a rate per second. */
    long perSecond(final long count) {
        return count * TimeUnit.SECONDS.toNanos(1) / (endNs - strikeNs);
    }

    private Seen between(final long fromNs, final long toNs, final Predicate<LoadCall> which) {
        return Seen.of(
                load.calls().where(call -> call.startedIn(fromNs, toNs) && which.test(call)));
    }

    /** Returns the statistics of the baseline period. */
    Seen before() {
        return between(calmNs, strikeNs, call -> true);
    }

    /** Returns the statistics of the matching calls that were due during the disturbance. */
    Seen during(final Predicate<LoadCall> which) {
        return between(strikeNs, endNs, which);
    }

    /** Checks that the calls selected by {@code which} ran within the bound while disturbed. */
    void check(final Predicate<LoadCall> which) {
        load.stop();
        final Seen before = before().measure(ctx, "before");
        final Seen during = during(which).measure(ctx, "during");
        ctx.check(
                before.wrong() == 0 && during.wrong() == 0 && during.count() > 0,
                "all other calls run",
                "before: %s; meanwhile: %s".formatted(before, during));
        ctx.checkTime(
                during.isNormalBeside(before), BOUND, "%s; before: %s".formatted(during, before));
    }

    /** Checks that calls are normal for {@code calm}, starting {@code after} the disturbance. */
    void checkNormal(final Duration after, final Duration calm) {
        load.stop();
        final long normalNs = endNs + after.toNanos();
        final Seen before = before().measure(ctx, "before");
        during(LoadCall::isOk).measure(ctx, "during");
        final Seen again =
                between(normalNs, normalNs + calm.toNanos(), call -> true).measure(ctx, "after");
        ctx.measured("normalAfterMs", normalAfterMs(before, after.plus(calm)));
        final String later = after.toSeconds() + " s after the fault, ";
        ctx.check(again.wrong() == 0 && again.count() > 0, later + "every call runs", again);
        ctx.checkTime(
                again.isNormalBeside(before),
                later + BOUND,
                "%s; before: %s".formatted(again, before));
    }

    /** Returns how long after the disturbance the last abnormal window ended. */
    private long normalAfterMs(final Seen before, final Duration length) {
        long lastNs = 0;
        for (long ns = 0; ns < length.toNanos(); ns += WINDOW_NS) {
            final Seen seen = between(endNs + ns, endNs + ns + WINDOW_NS, call -> true);
            if (seen.wrong > 0 || !seen.isNormalBeside(before)) {
                lastNs = ns + WINDOW_NS;
            }
        }
        return TimeUnit.NANOSECONDS.toMillis(lastNs);
    }
}
