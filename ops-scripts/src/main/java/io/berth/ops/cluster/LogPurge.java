package io.berth.ops.cluster;

import io.berth.node.storage.NodeLog;
import io.berth.ops.CheckFailed;
import java.io.IOException;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Deletes what no node of a cell can need any more: the log before the older of the two newest
 * snapshots, of the member that is furthest behind with them, and snapshots older than those two.
 * Nothing is deleted unless every node runs, leads or follows, and has two snapshots: a node whose
 * snapshots are older than the log of the others could never come back by itself.
 */
public final class LogPurge {
    private final ClusterNodes cluster;

    public LogPurge(final ClusterNodes cluster) {
        this.cluster = cluster;
    }

    /**
     * What was deleted.
     *
     * @param position before which the log may be deleted; 0: nothing may be.
     * @param segments files of the log that went, of all nodes.
     * @param snapshots recordings of snapshots that went, of all nodes.
     * @param reason why nothing was deleted, empty: something could be.
     */
    public record Purged(long position, long segments, long snapshots, String reason) {
        /** What two purges deleted together; the later one says how far. */
        public Purged after(final Purged earlier) {
            return new Purged(
                    position, segments + earlier.segments, snapshots + earlier.snapshots, reason);
        }

        /** For people. */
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

        /** The JSON object. */
        public Map<String, Object> toMap() {
            final Map<String, Object> map = new LinkedHashMap<>();
            map.put("purgedToPosition", position);
            map.put("purgedSegments", segments);
            map.put("purgedSnapshotRecordings", snapshots);
            map.put("purgeReason", reason.isEmpty() ? null : reason);
            return map;
        }
    }

    /**
     * Purges. @param limit how long nodes may take to have the newest snapshot of the leader on
     * record.
     */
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
                        "node %s has %s snapshots, %s are kept"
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
                throw new CheckFailed(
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
            throw new CheckFailed(
                    "node " + node + " did not list its snapshots: " + ex.getMessage(), ex);
        }
    }
}
