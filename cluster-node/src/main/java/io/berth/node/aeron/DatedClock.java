package io.berth.node.aeron;

import io.aeron.cluster.service.ClusterClock;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Stamps log entries with the system clock's time, also after that clock has been set. The
 * consensus module takes its timeouts from {@link #timeNanos} and {@link #convertToNanos}, which
 * stay steady. Single-threaded.
 */
public final class DatedClock implements ClusterClock {
    private static final long CHECK_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(100);
    private static final long LEAST_STEP_NS = TimeUnit.MILLISECONDS.toNanos(500);

    /** A step forward adds up to a second to cluster time (rule 7), so steps must be rare. */
    private static final long STEP_INTERVAL_NS = TimeUnit.MINUTES.toNanos(1);

    private final ClusterClock steady;
    private final LongSupplier systemAheadNs;
    private long aheadNs;
    private long nextCheckNs = Long.MIN_VALUE;

    /**
     * @param steady counts nanoseconds.
     * @param systemAheadNs tells how far the system clock is ahead of it.
     */
    public DatedClock(final ClusterClock steady, final LongSupplier systemAheadNs) {
        this.steady = steady;
        this.systemAheadNs = systemAheadNs;
    }

    @Override
    public long time() {
        return steady.time() + aheadNs;
    }

    /**
     * Returns the steady time of the duty cycle with this timestamp. A step applies only from the
     * next cycle on.
     */
    public long endCycle(final long timestamp) {
        final long nowNs = convertToNanos(timestamp);
        if (nowNs >= nextCheckNs) {
            final long foundNs = systemAheadNs.getAsLong();
            // A pause between the readings of the two clocks looks like a step.
            final boolean hasStepped =
                    Math.abs(foundNs - aheadNs) >= LEAST_STEP_NS
                            && Math.abs(systemAheadNs.getAsLong() - foundNs) < LEAST_STEP_NS / 2;
            aheadNs = hasStepped ? foundNs : aheadNs;
            nextCheckNs = nowNs + (hasStepped ? STEP_INTERVAL_NS : CHECK_INTERVAL_NS);
        }
        return nowNs;
    }

    @Override
    public long convertToNanos(final long time) {
        return time - aheadNs;
    }

    @Override
    public TimeUnit timeUnit() {
        return TimeUnit.NANOSECONDS;
    }

    @Override
    public long timeMillis() {
        return steady.timeMillis();
    }

    @Override
    public long timeMicros() {
        return steady.timeMicros();
    }

    @Override
    public long timeNanos() {
        return steady.timeNanos();
    }
}
