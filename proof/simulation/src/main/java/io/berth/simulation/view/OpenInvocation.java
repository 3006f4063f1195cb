package io.berth.simulation.view;

import io.berth.schemas.protocol.InvocationState;
import io.berth.simulation.model.RequestKey;

/** An open invocation after an entry. A client ID of 0 means that no client awaits a response. */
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
