package io.berth.node.member;

/**
 * The values of a node's counters. A missing position reads as -1 and a missing count as 0.
 *
 * @param role FOLLOWER, CANDIDATE, LEADER or UNKNOWN.
 * @param electionState the name of Aeron's election state, which is CLOSED outside elections.
 * @param digestPosition the log position of the last DigestMark, or -1 if there was none.
 */
public record NodeStatus(
        String role,
        String electionState,
        long leadershipTermId,
        long commitPosition,
        long elections,
        long snapshots,
        boolean initialised,
        long entries,
        long digestPosition,
        long digestEntries,
        long digestRolling,
        long digestStructural,
        long undecodable,
        long outboxDropped,
        long outboxWaiting,
        long internalErrors,
        long keysMissing,
        long clusterErrors,
        long serviceErrors) {
    /** Returns whether the node is a leader or follower, with no election in progress. */
    public boolean isSettled() {
        return "CLOSED".equals(electionState);
    }

    public boolean isLeader() {
        return "LEADER".equals(role) && isSettled();
    }
}
