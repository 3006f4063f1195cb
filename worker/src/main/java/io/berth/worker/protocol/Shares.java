package io.berth.worker.protocol;

import org.agrona.collections.Long2LongCounterMap;

/**
 * What each function holds of a budget. One gets more only while it holds no more than is free:
 * about half when it is alone, and the next half of the rest.
 */
final class Shares {
    private final Long2LongCounterMap byFunction = new Long2LongCounterMap(0);
    private long total;

    /** For the function of this slot; negative: it gives them back. */
    void add(final RunSlot slot, final long bytes) {
        byFunction.addAndGet(slot.sandbox.functionId, bytes);
        total += bytes;
    }

    boolean holdsNothing(final RunSlot slot) {
        return byFunction.get(slot.sandbox.functionId) == 0;
    }

    boolean allowsMore(final RunSlot slot, final long budget) {
        return byFunction.get(slot.sandbox.functionId) <= budget - total;
    }
}
