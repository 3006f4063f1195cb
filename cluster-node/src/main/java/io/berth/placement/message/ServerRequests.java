package io.berth.placement.message;

import static io.berth.placement.state.RecordTable.NONE;

import io.berth.placement.LogEntries;
import io.berth.placement.state.StateDigest;
import io.berth.schemas.protocol.ServerAction;

/** The messages by which operators and workers give a function its servers (rule 72). */
public final class ServerRequests {
    private ServerRequests() {}

    /** Attaches, drains or detaches a server. */
    public record ChangeServer(
            long sessionId,
            long correlationId,
            ServerAction action,
            int slots,
            String tenant,
            String name,
            String address,
            String check,
            String options)
            implements IngressMessage {
        @Override
        public void apply(final long timestampNs, final LogEntries log) {
            final StateDigest digest = log.begin(285, timestampNs);
            digest.add(sessionId).add(correlationId).add(action.value()).add(slots);
            digest.add(tenant).add(name).add(address).add(check);
            if (!options.isEmpty()) {
                digest.add(options);
            }
            if (!log.core.epochs.refuses(sessionId, correlationId)) {
                log.core.operators.answer(
                        sessionId, correlationId, 0, 0, log.core.servers.change(this));
            }
        }
    }

    /** Offers a worker as a server of a function or, without a name, to forward calls. */
    public record OfferServer(
            long sessionId,
            long workerId,
            long registrationEpoch,
            int slots,
            String tenant,
            String name)
            implements IngressMessage {
        @Override
        public void apply(final long timestampNs, final LogEntries log) {
            final StateDigest digest = log.begin(286, timestampNs);
            digest.add(sessionId).add(workerId).add(registrationEpoch);
            digest.add(slots).add(tenant).add(name);
            final int worker =
                    log.core.workerSessions.current(sessionId, workerId, registrationEpoch, 0);
            if (worker != NONE) {
                log.core.servers.offer(worker, this);
            }
        }
    }
}
