package io.berth.proof.soak;

import io.berth.proof.load.LoadCall;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/**
 * Assigns each call to an interval by the time of its outcome, so that the intervals are exact
 * however late they are collected. One thread records, and another collects.
 */
final class IntervalMeter {
    /** The load's thread allocates nothing while the collector is at most this far behind. */
    private static final int PREPARED = 8;

    private final long intervalNs;
    private final int count;

    /** The intervals from {@link #first} on. */
    private final List<IntervalTally> open = new ArrayList<>();

    private int first;

    IntervalMeter(final long intervalNs, final long lengthNs) {
        this.intervalNs = intervalNs;
        count = (int) ((lengthNs + intervalNs - 1) / intervalNs);
        prepare(PREPARED);
    }

    int count() {
        return count;
    }

    /**
     * Records a call that finished this long after the start. The last interval takes the
     * stragglers.
     */
    synchronized void record(final LoadCall call, final long sinceStartNs) {
        final int index = (int) Math.max(0, Math.min(sinceStartNs / intervalNs, count - 1) - first);
        prepare(index + 1);
        open.get(index).record(call);
    }

    private void prepare(final int intervals) {
        while (open.size() < intervals) {
            open.add(new IntervalTally());
        }
    }

    /** Closes the oldest open interval, and lends it to the reader. */
    void collect(final Consumer<IntervalTally> reader) {
        final IntervalTally tally;
        synchronized (this) {
            tally = open.remove(0);
            first++;
        }
        reader.accept(tally);
        tally.reset();
        synchronized (this) {
            open.add(tally);
        }
    }
}
