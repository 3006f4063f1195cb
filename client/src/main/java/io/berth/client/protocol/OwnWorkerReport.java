package io.berth.client.protocol;

import io.berth.schemas.protocol.OwnWorkerEncoder;

/** Tells the balancer which worker shares the client's process (rule 71). */
final class OwnWorkerReport {
    /** The message has no response, so it is repeated in case a change of leader has lost it. */
    private static final long REPEAT_NS = 10_000_000_000L;

    private final ClientCore core;
    private final OwnWorkerEncoder message = new OwnWorkerEncoder();
    private long toldClientId;
    private long toldWorkerId;
    private long repeatAtNs;

    OwnWorkerReport(final ClientCore core) {
        this.core = core;
    }

    /** Sends the message if it is due. It must precede the request that it should affect. */
    void beforeRequest(final long nowNs) {
        final long workerId = core.output.ownWorkerId();
        final long clientId = core.session.clientId;
        if (workerId == 0
                || !core.session.knowsOwnWorkers()
                || workerId == toldWorkerId && clientId == toldClientId && nowNs < repeatAtNs) {
            return;
        }
        message.wrapAndApplyHeader(core.buffer, 0, core.header)
                .clientId(clientId)
                .workerId(workerId);
        if (core.tell(message.encodedLength())) {
            toldClientId = clientId;
            toldWorkerId = workerId;
            repeatAtNs = nowNs + REPEAT_NS;
        }
    }
}
