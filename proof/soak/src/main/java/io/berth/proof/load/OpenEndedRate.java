package io.berth.proof.load;

import java.util.concurrent.TimeUnit;

/**
 * A schedule of evenly spaced calls that lasts until the load's thread ends it, or a single batch
 * of simultaneous calls. Functions are called round-robin.
 */
public final class OpenEndedRate implements LoadSchedule {
    private static final long EVEN = -1;

    private final int ratePerSecond;
    private final int functions;
    private final long runNs;
    private final long delayNs;
    private volatile int size;

    private OpenEndedRate(
            final int ratePerSecond,
            final int functions,
            final long runNs,
            final int size,
            final long delayNs) {
        this.ratePerSecond = ratePerSecond;
        this.functions = functions;
        this.runNs = runNs;
        this.size = size;
        this.delayNs = delayNs;
    }

    /** Returns an open-ended schedule at a constant rate. */
    public static OpenEndedRate steady(
            final int ratePerSecond, final int functions, final long runNs) {
        return new OpenEndedRate(ratePerSecond, functions, runNs, Integer.MAX_VALUE, EVEN);
    }

    /** Returns a schedule of {@code count} simultaneous calls, {@code delayNs} after the start. */
    public static OpenEndedRate batch(
            final int count, final int functions, final long runNs, final long delayNs) {
        return new OpenEndedRate(1, functions, runNs, count, delayNs);
    }

    /** Ends a steady schedule. A batch keeps its fixed size. */
    @Override
    public void endAfter(final int count) {
        if (delayNs == EVEN) {
            size = count;
        }
    }

    @Override
    public int size() {
        return size;
    }

    @Override
    public long arrivalNs(final int i) {
        return delayNs == EVEN ? i * TimeUnit.SECONDS.toNanos(1) / ratePerSecond : delayNs;
    }

    @Override
    public int functionIndex(final int i) {
        return i % functions;
    }

    @Override
    public long runNs(final int i) {
        return runNs;
    }
}
