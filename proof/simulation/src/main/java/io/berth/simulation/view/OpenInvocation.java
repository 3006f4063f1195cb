package io.berth.simulation.view;

import io.berth.schemas.protocol.InvocationState;
import io.berth.simulation.RequestKey;

/**
 * An invocation that has not ended, as the checker sees it after an entry; client id 0: no answer
 * is owed.
 */
public record OpenInvocation(
        long invocationId,
        InvocationState state,
        long functionId,
        long clientId,
        int requestSlot,
        long sequence,
        long token,
        long deadlineNs) {
    public boolean isQueued() {
        return state == InvocationState.QUEUED;
    }

    public RequestKey request() {
        return new RequestKey(clientId, requestSlot, sequence);
    }
}
