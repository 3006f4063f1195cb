package io.berth.proof.replay;

import io.berth.proof.load.LatencySummary;
import io.berth.proof.load.LoadCall;
import io.berth.proof.load.LoadTarget;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;

/**
 * Records how late each invocation is sent. A load generator that falls behind must report it,
 * because it then measures itself instead of the cluster.
 */
final class PunctualTarget implements LoadTarget {
    private final LoadTarget target;
    private final LongSupplier clock;
    private final LongConsumer listener;
    private final LatencySummary lateness = new LatencySummary();

    /** {@code listener} receives each call's lateness by {@code clock}, at least 0 nanoseconds. */
    PunctualTarget(final LoadTarget target, final LongSupplier clock, final LongConsumer listener) {
        this.target = target;
        this.clock = clock;
        this.listener = listener;
    }

    /** Returns the distribution of actual minus intended send times. */
    LatencySummary lateness() {
        return lateness;
    }

    @Override
    public void invoke(
            final int index,
            final int functionIndex,
            final long runNs,
            final long intendedStartNs) {
        final long lateNs = Math.max(0, clock.getAsLong() - intendedStartNs);
        lateness.record(lateNs);
        listener.accept(lateNs);
        target.invoke(index, functionIndex, runNs, intendedStartNs);
    }

    @Override
    public int poll() {
        return target.poll();
    }

    @Override
    public void idle(final int work, final long longestNs) {
        target.idle(work, longestNs);
    }

    @Override
    public void listener(final Consumer<LoadCall> ends) {
        target.listener(ends);
    }

    @Override
    public void close() {
        target.close();
    }
}
