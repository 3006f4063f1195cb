package io.berth.placement.message;

import static io.berth.placement.state.RecordTable.NONE;

import io.berth.placement.LogEntries;
import io.berth.placement.state.StateDigest;
import io.berth.schemas.protocol.ServerAction;
import io.berth.wire.PoolSettings;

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

    /**
     * Makes a function a pool with these settings, and replaces its tenant's document (rule 77).
     */
    public record ApplyPool(
            long sessionId,
            long correlationId,
            PoolSettings pool,
            String tenant,
            String name,
            String expected,
            String document)
            implements IngressMessage {
        @Override
        public void apply(final long timestampNs, final LogEntries log) {
            final StateDigest digest =
                    log.begin(288, timestampNs).add(sessionId).add(correlationId);
            digest.add(pool.timeoutNs()).add(pool.reservedConcurrency()).add(pool.maxQueued());
            for (final PoolSettings.Server one : pool.servers()) {
                digest.add(one.address()).add(one.check()).add(one.slots()).add(one.weight());
                digest.add(one.models()).add(one.isName() ? 1 : 0);
            }
            for (final PoolSettings.Team one : pool.teams()) {
                digest.add(one.name()).add(one.slots()).add(one.weight()).add(one.priority());
            }
            digest.add(tenant).add(name).add(expected).add(document);
            if (!log.core.epochs.refuses(sessionId, correlationId)) {
                log.core.operators.answer(
                        sessionId, correlationId, 0, 0, log.core.pools.apply(this));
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
