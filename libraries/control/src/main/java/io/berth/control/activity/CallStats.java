package io.berth.control.activity;

import java.util.Arrays;

/**
 * What a function's calls did in some period.
 *
 * @param invocations the calls that ran and have ended, whatever their outcome.
 * @param errors those that failed or timed out.
 * @param timeouts those that timed out.
 * @param coldStarts the sandboxes that started, except for provisioned ones.
 * @param failedStarts the sandboxes that failed to start. Their calls are not invocations.
 * @param cpuNs the CPU time of the sandboxes, including their start.
 * @param peakMemoryBytes the most memory that one sandbox has used, or 0 if it is unknown.
 * @param durations the number of invocations in each {@linkplain #bucketOf bucket}. Zeros at the
 *     end may be omitted.
 */
public record CallStats(
        long invocations,
        long errors,
        long timeouts,
        long coldStarts,
        long failedStarts,
        long durationNs,
        long cpuNs,
        long peakMemoryBytes,
        long[] durations) {
    public static final CallStats ZERO = new CallStats(0, 0, 0, 0, 0, 0, 0, 0, new long[0]);

    /** The number of buckets. The last one has no upper bound. */
    public static final int BUCKETS = 25;

    private static final long FIRST_BOUND_NS = 125_000;

    /** Returns the bucket of a duration. The first ends at 0.125 ms, and each bound doubles. */
    public static int bucketOf(final long durationNs) {
        final long multiples = Math.max(0, durationNs - 1) / FIRST_BOUND_NS;
        return Math.min(BUCKETS - 1, Long.SIZE - Long.numberOfLeadingZeros(multiples));
    }

    /** Returns the longest duration in a bucket. */
    public static long boundNs(final int bucket) {
        return FIRST_BOUND_NS << bucket;
    }

    public long count(final int bucket) {
        return bucket < durations.length ? durations[bucket] : 0;
    }

    public CallStats plus(final CallStats other) {
        return combined(other, 1, Math.max(peakMemoryBytes, other.peakMemoryBytes));
    }

    /** Returns what was added since an earlier value of the same running total. */
    public CallStats minus(final CallStats earlier) {
        return combined(earlier, -1, peakMemoryBytes);
    }

    private CallStats combined(final CallStats other, final int sign, final long peakBytes) {
        final long[] counts = new long[Math.max(durations.length, other.durations.length)];
        Arrays.setAll(counts, bucket -> count(bucket) + sign * other.count(bucket));
        return new CallStats(
                invocations + sign * other.invocations,
                errors + sign * other.errors,
                timeouts + sign * other.timeouts,
                coldStarts + sign * other.coldStarts,
                failedStarts + sign * other.failedStarts,
                durationNs + sign * other.durationNs,
                cpuNs + sign * other.cpuNs,
                peakBytes,
                counts);
    }

    /** Returns the mean duration, or 0 if there were no invocations. */
    public long meanNs() {
        return invocations == 0 ? 0 : durationNs / invocations;
    }

    /**
     * Estimates a quantile of the durations by interpolating in its bucket, as Prometheus does.
     *
     * @param quantile from 0 to 1.
     * @return 0 if there were no invocations.
     */
    public long quantileNs(final double quantile) {
        double rank = quantile * invocations;
        for (int bucket = 0; bucket < durations.length; bucket++) {
            if (durations[bucket] > 0 && rank <= durations[bucket]) {
                final long fromNs = floorNs(bucket);
                return agreeingWithSum(
                        bucket,
                        fromNs + (long) ((boundNs(bucket) - fromNs) * rank / durations[bucket]));
            }
            rank -= durations[bucket];
        }
        return 0;
    }

    /**
     * Limits the estimate for one call to what the total duration allows, which is exact for a
     * single call.
     */
    private long agreeingWithSum(final int bucket, final long estimateNs) {
        double mostNs = durationNs + floorNs(bucket);
        double leastNs = durationNs + boundNs(bucket);
        for (int other = 0; other < durations.length; other++) {
            mostNs -= (double) durations[other] * floorNs(other);
            leastNs -= (double) durations[other] * boundNs(other);
        }
        final boolean isConsistent = mostNs >= floorNs(bucket) && leastNs <= boundNs(bucket);
        return isConsistent ? (long) Math.max(leastNs, Math.min(mostNs, estimateNs)) : estimateNs;
    }

    private static long floorNs(final int bucket) {
        return bucket == 0 ? 0 : boundNs(bucket - 1);
    }

    @Override
    public boolean equals(final Object other) {
        return other instanceof CallStats stats && toString().equals(stats.toString());
    }

    @Override
    public int hashCode() {
        return toString().hashCode();
    }

    @Override
    public String toString() {
        return Arrays.toString(
                        new long[] {
                            invocations,
                            errors,
                            timeouts,
                            coldStarts,
                            failedStarts,
                            durationNs,
                            cpuNs,
                            peakMemoryBytes
                        })
                + Arrays.toString(Arrays.copyOf(durations, BUCKETS));
    }
}
