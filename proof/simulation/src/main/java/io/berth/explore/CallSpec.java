package io.berth.explore;

import io.berth.simulation.model.Transfer;

/**
 * A call that a client will make.
 *
 * @param deadlineNs time allowed for the call, from when it is made.
 * @param mayWait whether the call may be queued.
 * @param safeToRepeat whether the function may start more than once for the call.
 */
record CallSpec(long deadlineNs, boolean mayWait, boolean safeToRepeat, Transfer transfer) {
    CallSpec(final long deadlineNs, final boolean mayWait, final boolean safeToRepeat) {
        this(deadlineNs, mayWait, safeToRepeat, Transfer.small(Long.BYTES));
    }

    CallSpec carrying(final Transfer other) {
        return new CallSpec(deadlineNs, mayWait, safeToRepeat, other);
    }
}
