package io.berth.ops.cluster;

import io.aeron.AeronCounters;
import io.berth.errors.Failure;
import io.berth.ops.local.ClusterNodes;
import java.io.IOException;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Consumer;

/** Asks the leader to take a snapshot on all nodes. */
public final class SnapshotTool {
    private static final Duration LEADER_LIMIT = Duration.ofSeconds(10);

    private final ClusterNodes cluster;

    public SnapshotTool(final ClusterNodes cluster) {
        this.cluster = cluster;
    }

    /**
     * Requests a snapshot, waits until the leader has finished it, and returns the report.
     *
     * @throws Failure before the request if a node has too little disk space.
     */
    public Map<String, Object> take(final Duration limit, final Consumer<String> lines) {

        new SnapshotSpace(cluster).check();
        final Asked asked = ask();
        final int leader = asked.leader;
        if (!asked.accepted) {
            throw new Failure(
                    "node "
                            + leader
                            + " refuses to take a snapshot: it is busy with another, or is no longer the leader");
        }
        if (!cluster.await(limit, () -> snapshotsOf(leader) > asked.before)) {
            throw new Failure(
                    ("node %s was asked for a snapshot and has not finished it within %s ms; if it failed,"
                                    + " the node's log has the cause")
                            .formatted(leader, limit.toMillis()));
        }
        final long tookMs = (System.nanoTime() - asked.askedNs) / 1_000_000;
        lines.accept(
                "snapshot taken in %s ms, at the leader's position %s"
                        .formatted(tookMs, cluster.view(leader).commitPosition()));
        final Map<String, Object> report = new LinkedHashMap<>();
        report.put("leader", leader);
        report.put("tookMs", tookMs);
        report.put("snapshots", snapshotsOf(leader));
        return report;
    }

    /** A snapshot request. {@code before} is the leader's snapshot count before the request. */
    private record Asked(int leader, long askedNs, long before, boolean accepted) {}

    /** Retries until a leader accepts the request; a newly deposed leader rejects it. */
    private Asked ask() {
        final Asked[] last = new Asked[1];
        cluster.await(
                LEADER_LIMIT,
                () -> {
                    last[0] = ask(cluster.awaitLeader(LEADER_LIMIT));
                    return last[0].accepted;
                });
        return last[0];
    }

    private Asked ask(final int leader) {
        final long askedNs = System.nanoTime();
        final long before = snapshotsOf(leader);
        try {
            return new Asked(
                    leader,
                    askedNs,
                    before,
                    before >= 0 && cluster.control(leader).requestSnapshot());
        } catch (final IOException ex) {
            throw new Failure(
                    "node " + leader + " did not take a snapshot: " + ex.getMessage(), ex);
        }
    }

    private long snapshotsOf(final int node) {
        return cluster.counters(node)
                .ofType(AeronCounters.CLUSTER_SNAPSHOT_COUNTER_TYPE_ID)
                .orElse(-1);
    }
}
