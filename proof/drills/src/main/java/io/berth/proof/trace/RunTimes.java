package io.berth.proof.trace;

import java.util.Arrays;

/**
 * A function's run time distribution, interpolated linearly between the trace's percentiles.
 *
 * @param percentilesMs the non-negative, non-decreasing run times at {@link #PERCENTS}.
 * @param averageMs the average run time that the trace states.
 */
public record RunTimes(double[] percentilesMs, double averageMs) {
    private static final int[] PERCENTS = {0, 1, 25, 50, 75, 99, 100};
    private static final double NS_PER_MS = 1e6;

    public RunTimes {
        if (percentilesMs.length != PERCENTS.length) {
            throw new IllegalArgumentException(
                    PERCENTS.length + " percentiles expected, not " + percentilesMs.length);
        }
        double previous = 0;
        for (final double percentile : percentilesMs) {
            if (!(percentile >= previous)) {
                throw new IllegalArgumentException(
                        "percentiles must not decrease or be negative: "
                                + Arrays.toString(percentilesMs));
            }
            previous = percentile;
        }
        percentilesMs = percentilesMs.clone();
    }

    /** Returns the percentile ranks for which the trace gives a run time. */
    public static int[] percents() {
        return PERCENTS.clone();
    }

    /** Returns the run time at a quantile from 0 to 1. */
    public long atNs(final double quantile) {
        final double percent = Math.min(100.0, Math.max(0.0, quantile * 100.0));
        int upper = 1;
        while (upper < PERCENTS.length - 1 && percent > PERCENTS[upper]) {
            upper++;
        }
        final double span = PERCENTS[upper] - PERCENTS[upper - 1];
        final double share = (percent - PERCENTS[upper - 1]) / span;
        final double low = percentilesMs[upper - 1];
        return Math.round((low + share * (percentilesMs[upper] - low)) * NS_PER_MS);
    }

    /**
     * Returns the mean of the interpolated distribution, which may differ from the stated average.
     */
    public double meanNs() {
        double mean = 0;
        for (int i = 1; i < PERCENTS.length; i++) {
            final double share = (PERCENTS[i] - PERCENTS[i - 1]) / 100.0;
            mean += share * (percentilesMs[i] + percentilesMs[i - 1]) / 2 * NS_PER_MS;
        }
        return mean;
    }

    /** Longest run time in nanoseconds. */
    public long maxNs() {
        return atNs(1.0);
    }

    @Override
    public double[] percentilesMs() {
        return percentilesMs.clone();
    }

    @Override
    public boolean equals(final Object other) {
        return other instanceof RunTimes that
                && Arrays.equals(percentilesMs, that.percentilesMs)
                && averageMs == that.averageMs;
    }

    @Override
    public int hashCode() {
        return Arrays.hashCode(percentilesMs) * 31 + Double.hashCode(averageMs);
    }

    @Override
    public String toString() {
        return "RunTimes" + Arrays.toString(percentilesMs);
    }
}
