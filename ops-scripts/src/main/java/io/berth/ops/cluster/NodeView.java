package io.berth.ops.cluster;

import io.aeron.AeronCounters;
import io.aeron.cluster.ElectionState;
import io.berth.node.NodeOperations;
import io.berth.ops.local.CounterFile;
import io.berth.placement.state.FeatureLevel;

/**
 * What the counters of one node say about it; {@code -1} where a counter is not there (yet).
 *
 * @param node index of the node.
 * @param running whether its process lives.
 * @param role LEADER, FOLLOWER, CANDIDATE, or ELECTION while no role is settled, FETCHING while it
 *     has no data yet and takes no part, DOWN when it does not run.
 * @param term leadership term id.
 * @param commitPosition committed log position in bytes.
 * @param digestPosition log position of the last DigestMark in bytes.
 * @param digestEntries entries applied at that position.
 * @param rollingDigest rolling digest there.
 * @param structuralDigest structural digest there.
 * @param undecodable entries that did not decode.
 * @param internalErrors internal errors counted.
 * @param diskFree bytes that it may still write to its disk.
 * @param diskLevel 0: the disk has room, 1: an operator should make some, 2: clients hold new calls
 *     back.
 * @param featureLevel what the cell decides by; 1 for a node whose version has no such counter.
 * @param nextFeatureLevel what it is to decide by from the next term on.
 * @param newestFeatureLevel what the node could decide by.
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
    /** Role of the node that leads. */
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
                featureLevel(counters, "berth-feature-level"),
                featureLevel(counters, "berth-next-feature-level"),
                featureLevel(counters, "berth-newest-feature-level"));
    }

    /** Whether this node leads, with its election over. */
    public boolean isLeader() {
        return LEADER.equals(role);
    }

    /** Whether it runs with log and archive of its own. */
    boolean hasData() {
        return running && commitPosition >= 0;
    }

    /** Whether this node leads or follows. */
    public boolean isSettled() {
        return isLeader() || "FOLLOWER".equals(role);
    }

    /** Version 0.1 has the other counters of the service, but none of these. */
    private static long featureLevel(final CounterFile counters, final String label) {
        return counters.labelled(label)
                .orElse(
                        counters.byLabel().containsKey("berth-undecodable")
                                ? FeatureLevel.FIRST
                                : -1);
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
