package io.berth.ops.cluster;

import io.berth.cluster.NodeStorage;
import io.berth.ops.local.ClusterNodes;
import io.berth.ops.local.CounterFile;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;

/** The status of each node's scheduled backups, by node ID. */
record BackupStatus(Map<Integer, NodeStorage.Backups> nodes) {
    static BackupStatus of(final ClusterNodes cluster) {
        final Map<Integer, NodeStorage.Backups> nodes = new TreeMap<>();
        for (final int node : cluster.ids()) {
            final CounterFile counters = cluster.counters(node);
            nodes.put(
                    node,
                    new NodeStorage.Backups(
                            counters.labelled("berth-backup-time").orElse(0),
                            counters.labelled("berth-backup-interval").orElse(0),
                            counters.labelled("berth-backup-failures").orElse(0)));
        }
        return new BackupStatus(nodes);
    }

    String describe(final Instant now) {
        final long intervalS = most(NodeStorage.Backups::intervalS);
        final long newestS = most(NodeStorage.Backups::newestS);
        if (intervalS == 0) {
            return "backups: not enabled on any node (berth.backup.interval)";
        }
        final StringBuilder line = new StringBuilder("backups: ");
        if (newestS == 0) {
            line.append("none yet");
        } else {
            final List<String> holders = names(node -> node.newestS() == newestS);
            line.append("the newest is from ")
                    .append(Instant.ofEpochSecond(newestS))
                    .append(", on ")
                    .append(String.join(", ", holders));
            if (holders.size() == 1) {
                line.append(" ALONE");
            }
            if (now.getEpochSecond() - newestS > 2 * intervalS) {
                line.append("; the next is OVERDUE");
            }
        }
        final List<String> failing =
                names(
                        node ->
                                node.failures() > 0
                                        && (node.newestS() < newestS
                                                || now.getEpochSecond() - node.newestS()
                                                        > intervalS));
        if (!failing.isEmpty()) {
            line.append("; FAILED on ")
                    .append(String.join(", ", failing))
                    .append(": see the node's log for the cause");
        }
        return line.toString();
    }

    private long most(final ToLongFunction<NodeStorage.Backups> value) {
        return nodes.values().stream().mapToLong(value).max().orElse(0);
    }

    private List<String> names(final Predicate<NodeStorage.Backups> which) {
        return nodes.keySet().stream()
                .sorted()
                .filter(node -> which.test(nodes.get(node)))
                .map(node -> "node " + node)
                .toList();
    }
}
