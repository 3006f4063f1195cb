package io.berth.explore;

import io.berth.simulation.Transfer;

/**
 * One call that a client will make.
 *
 * @param deadlineNs by when it must have ended.
 * @param mayWait whether it may wait in the queue.
 * @param safeToRepeat whether it may begin more than once.
 * @param transfer what it carries.
 */
record CallSpec(long deadlineNs, boolean mayWait, boolean safeToRepeat, Transfer transfer) {
    CallSpec(final long deadlineNs, final boolean mayWait, final boolean safeToRepeat) {
        this(deadlineNs, mayWait, safeToRepeat, Transfer.small(Long.BYTES));
    }

    CallSpec carrying(final Transfer other) {
        return new CallSpec(deadlineNs, mayWait, safeToRepeat, other);
    }
}
