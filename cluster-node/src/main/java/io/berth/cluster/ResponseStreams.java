package io.berth.cluster;

import io.aeron.cluster.service.ClientSession;
import io.aeron.cluster.service.Cluster;
import org.agrona.DirectBuffer;

/** Carries the service's responses to its sessions. All methods run on the service's thread. */
public interface ResponseStreams {
    /** Uses the publications that Aeron opens for a responding service. */
    ResponseStreams OF_AERON = new ResponseStreams() {};

    default void onStart(final Cluster cluster) {}

    default void onNewTerm(final long leadershipTermId) {}

    default void onRoleChange(final boolean leads) {}

    default void onSessionOpen(final ClientSession session) {}

    default void onSessionClose(final long sessionId) {}

    /** Has the results of {@link ClientSession#offer(DirectBuffer, int, int)}. */
    default long offer(
            final ClientSession session,
            final DirectBuffer buffer,
            final int offset,
            final int length) {
        return session.offer(buffer, offset, length);
    }
}
