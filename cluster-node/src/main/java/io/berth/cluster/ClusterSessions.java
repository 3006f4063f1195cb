package io.berth.cluster;

import io.aeron.Publication;
import io.aeron.cluster.service.ClientSession;
import io.aeron.cluster.service.Cluster;
import org.agrona.DirectBuffer;

/** Adapts Aeron's sessions for the publisher. Never blocks, and tolerates closed sessions. */
final class ClusterSessions implements EgressSessions {
    private static final int ADMIN_ACTION_TRIES = 3;

    private final Cluster cluster;
    private final ResponseStreams streams;

    ClusterSessions(final Cluster cluster, final ResponseStreams streams) {
        this.cluster = cluster;
        this.streams = streams;
        streams.onStart(cluster);
    }

    @Override
    public boolean isLeader() {
        return cluster.role() == Cluster.Role.LEADER;
    }

    @Override
    public boolean isOpen(final long sessionId) {
        final ClientSession session = cluster.getClientSession(sessionId);
        return session != null && !session.isClosing();
    }

    @Override
    public int offer(
            final long sessionId, final DirectBuffer buffer, final int offset, final int length) {
        final ClientSession session = cluster.getClientSession(sessionId);
        if (session == null || session.isClosing()) {
            return Outbox.GONE;
        }
        long result = streams.offer(session, buffer, offset, length);
        for (int i = 1; i < ADMIN_ACTION_TRIES && result == Publication.ADMIN_ACTION; i++) {
            result = streams.offer(session, buffer, offset, length);
        }
        if (result > 0) {
            return Outbox.SENT;
        }
        final boolean willRecover =
                result == Publication.BACK_PRESSURED
                        || result == Publication.ADMIN_ACTION
                        || result == Publication.NOT_CONNECTED;
        return willRecover ? Outbox.WAIT : Outbox.GONE;
    }
}
