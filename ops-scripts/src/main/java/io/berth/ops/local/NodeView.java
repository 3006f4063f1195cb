package io.berth.ops.local;

import io.aeron.AeronCounters;
import io.aeron.cluster.ElectionState;
import io.berth.node.member.NodeOperations;

/**
 * A node's status, read from its counters. A missing counter gives -1, or 0 for a digest.
 *
 * @param role LEADER, FOLLOWER, CANDIDATE, ELECTION, STARTING, DOWN, or FETCHING while the node has
 *     no data and does not vote.
 * @param digestPosition the log position of the last DigestMark, to which the digests refer.
 * @param digestEntries the number of entries applied at that position.
 * @param undecodable the number of log entries that could not be decoded.
 * @param diskFree the free disk space in bytes.
 * @param diskLevel 0 if the disk has space, 1 if it is low, 2 if clients hold back new calls.
 * @param featureLevel the active feature level.
 * @param nextFeatureLevel the level that takes effect with the next term.
 * @param newestFeatureLevel the highest level that the node supports.
 */
public record NodeView(
        int node,
        boolean running,
        String role,
        long term,
        long commitPosition,
        long digestPosition,
        long digestEntries,
        long rollingDigest,
        long structuralDigest,
        long undecodable,
        long internalErrors,
        long diskFree,
        long diskLevel,
        long featureLevel,
        long nextFeatureLevel,
        long newestFeatureLevel) {
    public static final String LEADER = "LEADER";

    private static final String[] ROLES = {"FOLLOWER", "CANDIDATE", LEADER};

    public static NodeView of(final int node, final boolean running, final CounterFile counters) {
        return new NodeView(
                node,
                running,
                running ? role(counters) : "DOWN",
                counters.ofType(AeronCounters.CLUSTER_LEADERSHIP_TERM_ID_TYPE_ID).orElse(-1),
                counters.ofType(AeronCounters.CLUSTER_COMMIT_POSITION_TYPE_ID).orElse(-1),
                counters.labelled("berth-digest-position").orElse(-1),
                counters.labelled("berth-digest-entries").orElse(-1),
                counters.labelled("berth-digest-rolling").orElse(0),
                counters.labelled("berth-digest-structural").orElse(0),
                counters.labelled("berth-undecodable").orElse(-1),
                counters.labelled("berth-internal-errors").orElse(-1),
                counters.labelled("berth-disk-free").orElse(-1),
                counters.labelled("berth-disk-level").orElse(-1),
                counters.labelled("berth-feature-level").orElse(-1),
                counters.labelled("berth-next-feature-level").orElse(-1),
                counters.labelled("berth-newest-feature-level").orElse(-1));
    }

    /** Returns whether the node is the leader and has completed its election. */
    public boolean isLeader() {
        return LEADER.equals(role);
    }

    /** Returns whether the node is running and has its own log and archive. */
    public boolean hasData() {
        return running && commitPosition >= 0;
    }

    /** Returns whether the node is a leader or a follower. */
    public boolean isSettled() {
        return isLeader() || "FOLLOWER".equals(role);
    }

    private static String role(final CounterFile counters) {
        final long role = counters.ofType(AeronCounters.CLUSTER_NODE_ROLE_TYPE_ID).orElse(-1);
        final long election =
                counters.ofType(AeronCounters.CLUSTER_ELECTION_STATE_TYPE_ID).orElse(-1);
        if (role < 0 || role >= ROLES.length) {
            return counters.byLabel().containsKey(NodeOperations.FETCHED_POSITION)
                    ? "FETCHING"
                    : "STARTING";
        }
        return election == ElectionState.CLOSED.code() ? ROLES[(int) role] : "ELECTION";
    }
}
