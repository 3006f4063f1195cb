package io.berth.client.transport;

import org.agrona.DirectBuffer;

/** Receives the events of a {@link ClusterLink}, on the polling thread. */
public interface ClusterLinkHandler {
    /** A cluster session has opened, and no message has been sent on it yet. */
    void onConnected(long nowNs, long clusterSessionId, long leadershipTermId);

    /** The session was lost, and the link is reconnecting. */
    void onDisconnected(long nowNs);

    /** A connection attempt failed at the cluster's session limit. The link keeps retrying. */
    default void onSessionLimit(final long nowNs) {}

    /**
     * The cluster refused this key, or the lack of one. The link keeps retrying, and reports each
     * refusal. {@code advice} is a one-line remedy.
     */
    default void onRefused(final long nowNs, final String advice) {}

    /** The session continues with a new leader. */
    void onNewLeader(long nowNs, long leadershipTermId);

    /**
     * Delivers a well-formed message from the cluster.
     *
     * @param offset the position of the protocol schema's message header.
     * @param length the message's length, including that header.
     */
    void onMessage(long nowNs, int templateId, DirectBuffer buffer, int offset, int length);
}
