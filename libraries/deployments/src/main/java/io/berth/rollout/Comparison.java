package io.berth.rollout;

import io.berth.control.activity.CallStats;

/** What the old and the new version did in the same period. */
public record Comparison(CallStats before, CallStats after) {
    static final Comparison NOTHING = new Comparison(CallStats.ZERO, CallStats.ZERO);

    Comparison minus(final Comparison earlier) {
        return new Comparison(before.minus(earlier.before), after.minus(earlier.after));
    }

    /** A failed start counts as a call that failed. */
    public static long calls(final CallStats stats) {
        return stats.invocations() + stats.failedStarts();
    }

    public static long failures(final CallStats stats) {
        return stats.errors() + stats.failedStarts();
    }
}
