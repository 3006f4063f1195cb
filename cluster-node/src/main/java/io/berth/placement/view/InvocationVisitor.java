package io.berth.placement.view;

import io.berth.schemas.protocol.InvocationState;

/** Visits the open invocations. */
@FunctionalInterface
public interface InvocationVisitor {
    /**
     * Visits an invocation.
     *
     * @param clientId 0 if detached; requestSlot is then -1 and sequence is 0.
     * @param deadlineClusterNs cluster time by which the call must have started.
     */
    void onInvocation(
            long invocationId,
            InvocationState state,
            long functionId,
            long clientId,
            int requestSlot,
            long sequence,
            long token,
            long deadlineClusterNs);
}
