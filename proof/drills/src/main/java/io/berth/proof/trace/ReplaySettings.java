package io.berth.proof.trace;

import io.berth.wire.Drafts;
import java.util.function.Consumer;

/**
 * Which slice of a trace is replayed, and how fast. Durations are in trace time, and {@link
 * #compressNs} converts them to replay time.
 *
 * @param fromMinute the slice's first minute, counted from 0.
 * @param factor the speed-up, at least 1.
 * @param seed the seed for arrivals within a minute and for run times.
 * @param runCapMs the maximum run time; longer runs are shortened to it.
 * @param startUpMs how long a sandbox takes to start, which the trace does not record.
 */
public record ReplaySettings(
        int fromMinute,
        int minutes,
        int factor,
        long seed,
        long runCapMs,
        long keepAliveMs,
        long startUpMs) {
    private static final long NS_PER_MS = 1_000_000L;

    public ReplaySettings {
        check(fromMinute >= 0, "the first minute is below 0");
        check(minutes >= 1, "the slice is shorter than a minute");
        check(factor >= 1, "the factor is below 1");
        check(runCapMs >= 1 && keepAliveMs >= 1 && startUpMs >= 0, "a duration is too short");
    }

    private static void check(final boolean holds, final String message) {
        if (!holds) {
            throw new IllegalArgumentException(message);
        }
    }

    public static ReplaySettings of(final Consumer<Draft> values) {
        return Drafts.filled(ReplaySettings.class, new Draft(), values);
    }

    /** Converts a duration from trace time to replay time. */
    public long compressNs(final long traceNs) {
        return traceNs / factor;
    }

    public long compressMsToNs(final long traceMs) {
        return compressNs(traceMs * NS_PER_MS);
    }

    /** A mutable builder for the settings. */
    public static final class Draft {
        public int fromMinute;
        public int minutes;
        public int factor;
        public long seed;
        public long runCapMs;
        public long keepAliveMs;
        public long startUpMs;
    }
}
