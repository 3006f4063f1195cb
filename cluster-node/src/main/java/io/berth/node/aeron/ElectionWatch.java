package io.berth.node.aeron;

import java.util.Set;

/**
 * Distinguishes a stuck election from a slow one. Aeron has no timeout for some states, such as
 * waiting for the log of a leader that has given up, or for an abandoned replay. A state counts as
 * stuck if neither the commit position nor the applied entries advance. Canvassing never does,
 * because it lasts as long as there is no majority.
 *
 * <p>A replaying follower gets a third of the leader's time. The leader may be waiting for that
 * follower, and restarting both at once could lose the majority.
 *
 * <p>A node that repeatedly fails to join its leader is stuck too; see also {@link
 * TruncationGuard}. Single-threaded.
 */
final class ElectionWatch {
    /** The election states for which Aeron has no timeout. */
    private static final Set<String> WITHOUT_DEADLINE =
            Set.of(
                    "LEADER_LOG_REPLICATION",
                    "LEADER_REPLAY",
                    "LEADER_READY",
                    "FOLLOWER_REPLAY",
                    "FOLLOWER_LOG_INIT");

    private static final int FOLLOWER_SHARE = 3;

    /** The states in which a follower joins its leader's log. */
    private static final Set<String> JOINING =
            Set.of(
                    "FOLLOWER_CATCHUP_INIT",
                    "FOLLOWER_CATCHUP_AWAIT",
                    "FOLLOWER_CATCHUP",
                    "FOLLOWER_LOG_AWAIT",
                    "FOLLOWER_READY");

    /** How long repeated joins may make no progress, in multiples of {@code limitNs}. */
    private static final int JOIN_LIMITS = 4;

    private final long limitNs;
    private String state = "";
    private long lastProgress;
    private long sinceNs;
    private boolean joining;
    private long joinPosition;
    private long joiningSinceNs;
    private long lastJoinNs;

    /** The limit is how long a state may last without progress. */
    ElectionWatch(final long limitNs) {
        this.limitNs = limitNs;
    }

    /**
     * Returns whether the election has made no progress for longer than the limit.
     *
     * @param entries the service's applied entries. They count as progress because the commit
     *     position stalls while a slow service catches up with a replay.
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

    /** Returns how long the last observed state may last without progress. */
    long limitNs() {
        if (JOINING.contains(state)) {
            return JOIN_LIMITS * limitNs;
        }
        return "FOLLOWER_REPLAY".equals(state) ? limitNs / FOLLOWER_SHARE : limitNs;
    }

    String state() {
        return state;
    }
}
