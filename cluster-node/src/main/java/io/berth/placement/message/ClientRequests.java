package io.berth.placement.message;

import static io.berth.placement.state.RecordTable.NONE;

import io.berth.placement.LogEntries;
import io.berth.placement.state.StateDigest;
import io.berth.schemas.protocol.InvokeDecoder;
import io.berth.schemas.protocol.InvokeWithDecoder;
import java.util.List;

/** Messages from clients to the state machine. */
public final class ClientRequests {
    private ClientRequests() {}

    /** Asks for one run of a function. */
    public static final class Invoke implements IngressMessage {
        public long sessionId;
        public long clientId;
        public int requestSlot;
        public long sequence;
        public long functionId;
        public long deadlineNs;
        public long payloadLength;

        /** See {@link io.berth.wire.InvokeFlags}. */
        public int flags;

        /** Priority class, from 0 (highest) to 2. */
        public int priority;

        /** Preferred zone, or 255 for any zone. */
        public int zone;

        /** The only sandbox that the request accepts, or 0 (rule 73). */
        public long homeId;

        /** The digest of the call's tenant ID, or 0 in both halves (rule 74). */
        public long tenantIdHigh;

        public long tenantIdLow;

        public boolean hasTenantId() {
            return (tenantIdHigh | tenantIdLow) != 0;
        }

        /** Fills this object from a decoded message. */
        public void read(final long fromSession, final InvokeDecoder message) {
            sessionId = fromSession;
            clientId = message.clientId();
            requestSlot = message.requestSlot();
            sequence = message.sequence();
            functionId = message.functionId();
            deadlineNs = message.deadlineNs();
            payloadLength = message.payloadLength();
            flags = message.flags().getRaw() & 0xFFFF;
            priority = message.priority();
            zone = message.zone();
            homeId = 0;
            tenantIdHigh = 0;
            tenantIdLow = 0;
        }

        /** Adds the fields that InvokeWith has beyond those of Invoke. */
        public void readMore(final InvokeWithDecoder message) {
            homeId = message.homeId();
            tenantIdHigh = message.tenantIdHigh();
            tenantIdLow = message.tenantIdLow();
        }

        @Override
        public void apply(final long timestampNs, final LogEntries log) {
            final StateDigest digest = log.begin(17, timestampNs);
            digest.add(sessionId).add(clientId).add(requestSlot).add(sequence).add(functionId);
            digest.add(deadlineNs).add(payloadLength).add(flags).add(priority).add(zone);
            if (homeId != 0 || hasTenantId()) {
                digest.add(homeId).add(tenantIdHigh).add(tenantIdLow);
            }
            final int client = log.core.clientSessions.current(sessionId, clientId);
            if (client != NONE) {
                log.core.requests.invoke(client, this);
            }
        }
    }

    /**
     * Registers or reconnects a client.
     *
     * @param principalHash hash of the session's encoded principal, or 0 if it has none.
     * @param clientId the ID to resume, or 0 for a new client.
     */
    public record ClientHello(
            long sessionId,
            long principalHash,
            long nonceHigh,
            long nonceLow,
            long clientId,
            long secretHigh,
            long secretLow,
            long highestTokenSeen,
            long cellEpochSeen,
            int slotsWanted)
            implements IngressMessage {
        @Override
        public void apply(final long timestampNs, final LogEntries log) {
            final StateDigest digest = log.begin(14, timestampNs);
            digest.add(sessionId).add(principalHash).add(nonceHigh).add(nonceLow).add(clientId);
            digest.add(secretHigh).add(secretLow).add(highestTokenSeen).add(cellEpochSeen);
            digest.add(slotsWanted);
            if (log.core.epochs.refusesHello(
                    sessionId, nonceHigh, nonceLow, cellEpochSeen, highestTokenSeen, false)) {
                return;
            }
            if (clientId == 0) {
                log.core.clientSessions.helloNew(
                        sessionId, principalHash, nonceHigh, nonceLow, slotsWanted);
            } else {
                log.core.clientSessions.helloAgain(
                        sessionId,
                        principalHash,
                        nonceHigh,
                        nonceLow,
                        clientId,
                        secretHigh,
                        secretLow);
            }
        }
    }

    /** Unregisters a client. */
    public record ClientGoodbye(long sessionId, long clientId) implements IngressMessage {
        @Override
        public void apply(final long timestampNs, final LogEntries log) {
            log.begin(15, timestampNs).add(sessionId).add(clientId);
            final int client = log.core.clientSessions.current(sessionId, clientId);
            if (client != NONE) {
                log.core.clientSessions.goodbye(client);
            }
        }
    }

    /** Removes the clients of these sessions, whose access was revoked, as if they had left. */
    public record Expel(List<Long> sessionIds) implements IngressMessage {
        @Override
        public void apply(final long timestampNs, final LogEntries log) {
            final StateDigest digest = log.begin(80, timestampNs);
            for (int i = 0; i < sessionIds.size(); i++) {
                final long sessionId = sessionIds.get(i);
                digest.add(sessionId);
                log.core.clientSessions.expel(sessionId);
            }
        }
    }

    /** Asks for the id of a function. */
    public record ResolveFunction(long sessionId, long correlationId, String tenant, String name)
            implements IngressMessage {
        @Override
        public void apply(final long timestampNs, final LogEntries log) {
            log.begin(16, timestampNs).add(sessionId).add(correlationId).add(tenant).add(name);
            if (log.core.epochs.isClosed()) {
                // The ID would soon be invalid. The client will retry.
                log.core.state.countIgnored();
            } else {
                log.core.operators.resolveFunction(sessionId, correlationId, tenant, name);
            }
        }
    }

    /** Cancels a client's request. */
    public record Cancel(long sessionId, long clientId, int requestSlot, long sequence)
            implements IngressMessage {
        @Override
        public void apply(final long timestampNs, final LogEntries log) {
            log.begin(18, timestampNs).add(sessionId).add(clientId).add(requestSlot).add(sequence);
            final int client = log.core.clientSessions.current(sessionId, clientId);
            if (client != NONE) {
                log.core.requests.cancel(client, requestSlot, sequence);
            }
        }
    }

    /** Gives back a placement that the client will not use. */
    public record Release(long sessionId, long clientId, int requestSlot, long sequence, long token)
            implements IngressMessage {
        @Override
        public void apply(final long timestampNs, final LogEntries log) {
            final StateDigest digest = log.begin(19, timestampNs);
            digest.add(sessionId).add(clientId).add(requestSlot).add(sequence).add(token);
            final int client = log.core.clientSessions.current(sessionId, clientId);
            if (client != NONE) {
                log.core.requests.release(client, requestSlot, sequence, token);
            }
        }
    }

    /** Asks for the state of a client's open requests after it has reconnected. */
    public record ClientResync(long sessionId, long clientId, List<ClientResyncRequest> requests)
            implements IngressMessage {
        @Override
        public void apply(final long timestampNs, final LogEntries log) {
            final StateDigest digest = log.begin(20, timestampNs).add(sessionId).add(clientId);
            final int client = log.core.clientSessions.current(sessionId, clientId);
            for (int i = 0; i < requests.size(); i++) {
                final ClientResyncRequest request = requests.get(i);
                digest.add(21).add(request.requestSlot).add(request.sequence);
                if (client != NONE) {
                    log.core.requests.resync(client, request.requestSlot, request.sequence);
                }
            }
            digest.add(22);
        }
    }

    /** One open request of a {@link ClientResync}. */
    public record ClientResyncRequest(int requestSlot, long sequence) {}

    /** Names the worker that shares the client's process. */
    public record OwnWorker(long sessionId, long clientId, long ownWorkerId)
            implements IngressMessage {
        @Override
        public void apply(final long timestampNs, final LogEntries log) {
            log.begin(284, timestampNs).add(sessionId).add(clientId).add(ownWorkerId);
            final int client = log.core.clientSessions.current(sessionId, clientId);
            if (client != NONE) {
                log.core.places.setOwnWorker(client, ownWorkerId);
            }
        }
    }

    /** Reports how many calls are waiting inside the client for one of its bookings. */
    public record HeldCalls(long sessionId, long clientId, int calls) implements IngressMessage {
        @Override
        public void apply(final long timestampNs, final LogEntries log) {
            log.begin(68, timestampNs).add(sessionId).add(clientId).add(calls);
            final int client = log.core.clientSessions.current(sessionId, clientId);
            if (client != NONE) {
                log.core.invocationQueries.recordHeldCalls(client, calls);
            }
        }
    }
}
