package io.berth.worker.protocol;

import org.agrona.collections.Long2LongCounterMap;

/**
 * Divides a memory budget between functions. A function gets more only while it holds no more than
 * is free, so the first can take about half, and the next half of the rest.
 */
final class MemoryShares {
    private final Long2LongCounterMap byFunction = new Long2LongCounterMap(0);
    private long total;

    /** Charges bytes to the slot's function; a negative number releases them. */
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
