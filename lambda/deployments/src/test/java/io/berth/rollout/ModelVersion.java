package io.berth.rollout;

import io.berth.control.activity.CallStats;
import java.util.Random;

/** A version whose calls fail independently, and whose durations scatter around a median. */
record ModelVersion(double errorRate, double medianMs) {
    static final ModelVersion HEALTHY = new ModelVersion(0, 50);

    static ModelVersion failing(final double errorRate) {
        return new ModelVersion(errorRate, HEALTHY.medianMs);
    }

    CallStats run(final int calls, final Random random) {
        final long[] durations = new long[CallStats.BUCKETS];
        long errors = 0;
        for (int i = 0; i < calls; i++) {
            errors += random.nextDouble() < errorRate ? 1 : 0;
            durations[CallStats.bucketOf((long) (medianMs * 1e6 * (0.5 + random.nextDouble())))]++;
        }
        return new CallStats(calls, errors, 0, 0, 0, 0, 0, 0, durations);
    }
}
