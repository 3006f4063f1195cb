package io.berth.cluster;

import org.agrona.DirectBuffer;

/**
 * The publisher's view of the cluster: this node's role and the open sessions. The state machine
 * and the ingress adapter never see it (rule 36).
 */
public interface EgressSessions extends Outbox.Offerer {
    /** Returns whether this node is the leader. Followers need not encode any egress. */
    boolean isLeader();

    boolean isOpen(long sessionId);

    @Override
    int offer(long sessionId, DirectBuffer buffer, int offset, int length);
}
