package io.berth.cluster;

/** The sessions of a leader, all of which are open. A test supplies what an offer does. */
interface OpenSessions extends EgressSessions {
    @Override
    default boolean isLeader() {
        return true;
    }

    @Override
    default boolean isOpen(final long sessionId) {
        return true;
    }
}
