package io.berth.rollout;

import io.berth.control.activity.CallStats;
import io.berth.control.requests.HttpStats;

/** What the old and the new version did in the same period. */
public record Comparison(Conduct ofOld, Conduct ofNew) {
    static final Comparison NOTHING = new Comparison(CallStats.ZERO, CallStats.ZERO);

    /** One version's calls as workers count them, and its responses as front ends count them. */
    public record Conduct(CallStats calls, HttpStats http) {
        Conduct minus(final Conduct earlier) {
            return new Conduct(calls.minus(earlier.calls), http.minus(earlier.http));
        }

        /** Returns the calls, with those that ended in a 5xx response among the errors. */
        CallStats combined() {
            // Workers report up to a second later, so leave out the share that they lack so far.
            final double reported =
                    Math.min(1, (double) Comparison.calls(calls) / Math.max(1, http.requests()));
            final long more =
                    Math.min(
                            Math.round(http.httpOnlyErrors() * reported),
                            calls.invocations() - calls.errors());
            return calls.plus(new CallStats(0, more, 0, 0, 0, 0, 0, 0, new long[0]));
        }
    }

    /** Compares versions that have served no HTTP request. */
    public Comparison(final CallStats before, final CallStats after) {
        this(new Conduct(before, HttpStats.ZERO), new Conduct(after, HttpStats.ZERO));
    }

    /** Returns the old version's calls. A 5xx response counts as an error. */
    public CallStats before() {
        return ofOld.combined();
    }

    /** Returns the new version's calls. A 5xx response counts as an error. */
    public CallStats after() {
        return ofNew.combined();
    }

    Comparison minus(final Comparison earlier) {
        return new Comparison(ofOld.minus(earlier.ofOld), ofNew.minus(earlier.ofNew));
    }

    /** A failed start counts as a call that failed. */
    public static long calls(final CallStats stats) {
        return stats.invocations() + stats.failedStarts();
    }

    public static long failures(final CallStats stats) {
        return stats.errors() + stats.failedStarts();
    }
}
