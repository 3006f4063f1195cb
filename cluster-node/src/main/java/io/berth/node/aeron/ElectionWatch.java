package io.berth.node.aeron;

import java.util.Set;

/**
 * Tells an election that will never end from one that takes its time. A node that waits for the log
 * of a leader which has meanwhile given up, or for a replay that its archive has given up, stays in
 * that state: the consensus module has no deadline for it, and takes no other leader's word there.
 * While a log is replayed the commit position moves, but for the moments that a snapshot in it
 * takes; without a majority a node canvasses, however long. A leader is given three times as long
 * as a follower in its replay: it may be waiting for just that follower, which has to be started
 * again first, or both would go at once and leave no majority.
 *
 * <p>Some nodes find their leader again and again and never join it; only a new start helps. Where
 * the consensus module names the cause, {@link TruncationGuard} ends the node at once. One thread.
 */
final class ElectionWatch {
    /** States that only another member's message, or the archive's, ends. */
    private static final Set<String> WITHOUT_DEADLINE =
            Set.of(
                    "LEADER_LOG_REPLICATION",
                    "LEADER_REPLAY",
                    "LEADER_READY",
                    "FOLLOWER_REPLAY",
                    "FOLLOWER_LOG_INIT");

    private static final int FOLLOWER_SHARE = 3;

    /** States of a follower that has a leader and joins its log. */
    private static final Set<String> JOINING =
            Set.of(
                    "FOLLOWER_CATCHUP_INIT",
                    "FOLLOWER_CATCHUP_AWAIT",
                    "FOLLOWER_CATCHUP",
                    "FOLLOWER_LOG_AWAIT",
                    "FOLLOWER_READY");

    /** Limits for all tries to join together, while the log of this node does not grow. */
    private static final int JOIN_LIMITS = 4;

    private final long limitNs;
    private String state = "";
    private long lastProgress;
    private long sinceNs;
    private boolean joining;
    private long joinPosition;
    private long joiningSinceNs;
    private long lastJoinNs;

    /**
     * @param limitNs how long a state may last in which nothing moves, in nanoseconds; the replay
     *     of a follower a third of it.
     */
    ElectionWatch(final long limitNs) {
        this.limitNs = limitNs;
    }

    /**
     * @param electionState name of the state now.
     * @param commitPosition of this node's log.
     * @param entries that the service has applied. A replay runs up to a whole term ahead of the
     *     service, so its position stays the same while a slow service catches up.
     * @return whether the election has stood still for longer than the limit.
     */
    boolean isStuck(
            final long nowNs,
            final String electionState,
            final long commitPosition,
            final long entries) {
        final boolean standsStill = standsStill(nowNs, electionState, commitPosition + entries);
        return joinsInVain(nowNs, electionState, commitPosition) || standsStill;
    }

    private boolean joinsInVain(
            final long nowNs, final String electionState, final long commitPosition) {
        if (!JOINING.contains(electionState)) {
            joining = joining && !"CLOSED".equals(electionState) && nowNs - lastJoinNs <= limitNs;
            return false;
        }
        if (!joining || commitPosition > joinPosition) {
            joining = true;
            joinPosition = commitPosition;
            joiningSinceNs = nowNs;
        }
        lastJoinNs = nowNs;
        return nowNs - joiningSinceNs > JOIN_LIMITS * limitNs;
    }

    private boolean standsStill(final long nowNs, final String electionState, final long progress) {
        if (!WITHOUT_DEADLINE.contains(electionState)
                || !electionState.equals(state)
                || progress != lastProgress) {
            state = electionState;
            lastProgress = progress;
            sinceNs = nowNs;
            return false;
        }
        return nowNs - sinceNs > limitNs();
    }

    /**
     * @return how long the state that was seen last may stand still.
     */
    long limitNs() {
        if (JOINING.contains(state)) {
            return JOIN_LIMITS * limitNs;
        }
        return "FOLLOWER_REPLAY".equals(state) ? limitNs / FOLLOWER_SHARE : limitNs;
    }

    /**
     * @return the state that was seen last.
     */
    String state() {
        return state;
    }
}
