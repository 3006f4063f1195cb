package io.berth.worker.transport;

import io.berth.client.transport.ClusterLinkHandler;
import io.berth.worker.protocol.WorkerProtocol;
import org.agrona.DirectBuffer;

/** Forwards the balancer session's events and messages to the worker's protocol. */
public final class BalancerAdapter implements ClusterLinkHandler {
    private final WorkerProtocol protocol;

    public BalancerAdapter(final WorkerProtocol protocol) {
        this.protocol = protocol;
    }

    @Override
    public void onConnected(
            final long nowNs, final long clusterSessionId, final long leadershipTermId) {
        protocol.onConnected(nowNs);
    }

    @Override
    public void onDisconnected(final long nowNs) {
        protocol.onDisconnected(nowNs);
    }

    @Override
    public void onNewLeader(final long nowNs, final long leadershipTermId) {
        protocol.onNewLeader(nowNs, leadershipTermId);
    }

    @Override
    public void onMessage(
            final long nowNs,
            final int templateId,
            final DirectBuffer buffer,
            final int offset,
            final int length) {
        protocol.onBalancerMessage(nowNs, buffer, offset);
    }
}
