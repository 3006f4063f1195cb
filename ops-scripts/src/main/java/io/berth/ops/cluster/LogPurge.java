package io.berth.ops.cluster;

import io.berth.errors.Failure;
import io.berth.node.storage.NodeLog;
import io.berth.ops.local.ClusterNodes;
import io.berth.ops.local.NodeView;
import java.io.IOException;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Deletes all but each node's two newest snapshots, and the Raft log before the oldest snapshot
 * that any node keeps. Deletes nothing unless every node is leader or follower and has two
 * snapshots: a node whose snapshots predate the other nodes' logs could not catch up by itself.
 */
public final class LogPurge {
    private final ClusterNodes cluster;

    public LogPurge(final ClusterNodes cluster) {
        this.cluster = cluster;
    }

    /**
     * The result of a purge, summed over all nodes.
     *
     * @param position the log position up to which deletion was allowed, or 0 if it was not.
     * @param segments the number of log segment files deleted.
     * @param snapshots the number of snapshot recordings deleted.
     * @param reason why the purge was skipped, or empty if it ran.
     */
    public record Purged(long position, long segments, long snapshots, String reason) {
        /** Adds the counts of an earlier purge to this result. */
        public Purged after(final Purged earlier) {
            return new Purged(
                    position, segments + earlier.segments, snapshots + earlier.snapshots, reason);
        }

        public String toText() {
            return reason.isEmpty()
                    ? "purged the log up to position "
                            + position
                            + ": "
                            + segments
                            + " segments and "
                            + snapshots
                            + " recordings of old snapshots, on all nodes"
                    : "nothing purged: " + reason;
        }

        public Map<String, Object> toMap() {
            final Map<String, Object> map = new LinkedHashMap<>();
            map.put("purgedToPosition", position);
            map.put("purgedSegments", segments);
            map.put("purgedSnapshotRecordings", snapshots);
            map.put("purgeReason", reason.isEmpty() ? null : reason);
            return map;
        }
    }

    /** Purges, after waiting up to {@code limit} for all nodes to record the newest snapshot. */
    public Purged purge(final Duration limit) {
        final List<NodeView> views = cluster.views();
        for (final NodeView view : views) {
            if (!view.isSettled()) {
                return nothing("node " + view.node() + " is " + view.role());
            }
        }
        cluster.await(limit, () -> newestOfAll().size() == 1);
        long position = Long.MAX_VALUE;
        for (final int node : cluster.ids()) {
            final List<Long> snapshots = snapshots(node);
            if (snapshots.size() < NodeLog.KEPT_SNAPSHOTS) {
                return nothing(
                        "node %s has %s snapshots, but a purge needs %s"
                                .formatted(node, snapshots.size(), NodeLog.KEPT_SNAPSHOTS));
            }
            position = Math.min(position, snapshots.get(NodeLog.KEPT_SNAPSHOTS - 1));
        }
        return purgeAllTo(position);
    }

    private static Purged nothing(final String reason) {
        return new Purged(0, 0, 0, reason);
    }

    private Purged purgeAllTo(final long position) {
        long segments = 0;
        long recordings = 0;
        for (final int node : cluster.ids()) {
            try {
                final NodeLog.Purged purged = cluster.control(node).purge(position);
                segments += purged.segments();
                recordings += purged.snapshots();
            } catch (final IOException ex) {
                throw new Failure(
                        "node " + node + " did not purge its log: " + ex.getMessage(), ex);
            }
        }
        return new Purged(position, segments, recordings, "");
    }

    private Set<Long> newestOfAll() {
        return cluster.ids().stream()
                .map(this::snapshots)
                .map(snapshots -> snapshots.isEmpty() ? -1L : snapshots.get(0))
                .collect(Collectors.toSet());
    }

    private List<Long> snapshots(final int node) {
        try {
            return cluster.control(node).snapshots();
        } catch (final IOException ex) {
            throw new Failure(
                    "node " + node + " did not list its snapshots: " + ex.getMessage(), ex);
        }
    }
}
