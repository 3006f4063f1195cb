package io.berth.ops.cluster;

import io.berth.client.CellEpochInfo;
import io.berth.code.FileTrees;
import io.berth.errors.Errors;
import io.berth.errors.Failure;
import io.berth.errors.UserError;
import io.berth.node.disk.RecordedKeys;
import io.berth.ops.admin.AdminSession;
import io.berth.ops.local.LocalCluster;
import io.berth.ops.local.LocalProcess;
import io.berth.ops.local.NodeFiles;
import io.berth.registry.restore.KeyCheck;
import io.berth.wire.Identity;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * Restores a backup on all nodes of a stopped local cluster, and starts it with an unused cluster
 * epoch (rule 2). Each node is marked as restored, and the leader logs that mark first, so the
 * state issues no IDs until the epoch is raised. It is therefore safe to stop between any two
 * steps.
 */
public final class ClusterRestore {
    private static final Duration LEADER_LIMIT = Duration.ofSeconds(60);
    private static final String OWN_KEY_FILE = "(operator|front-end|worker-\\d+)\\.key";

    private final LocalCluster cluster;
    private final Consumer<String> lines;

    public ClusterRestore(final LocalCluster cluster, final Consumer<String> lines) {
        this.cluster = cluster;
        this.lines = lines;
    }

    /**
     * Replaces every node's state and keeps the previous state next to it. Starts nothing.
     *
     * @param revoked the words of {@link RevokeOption}.
     * @return the lowest epoch to which the restored state may be raised.
     */
    public int replace(final Path from, final String... revoked) {
        final StoredBackup backup = StoredBackup.in(from);
        failIfANodeRuns();
        backup.verify(lines);
        try {
            final int epoch = backup.epochAfter(ClusterBackup.highestEpoch(cluster));
            final KeyCheck keys =
                    new KeyCheck(
                            backup.directory(),
                            cluster.nodes().stream().map(NodeFiles::data).toList(),
                            ownKeys(cluster),
                            List.of(revoked));
            for (final LocalProcess node : cluster.nodes()) {
                final boolean hadState = NodeFiles.areIn(NodeFiles.data(node));
                backup.putInto(NodeFiles.data(node), epoch, keys);
                lines.accept(
                        "state of "
                                + node.name()
                                + " replaced"
                                + (hadState ? ", the previous state is kept next to it" : ""));
            }
            keys.summary().ifPresent(lines);
            return epoch;
        } catch (final IOException ex) {
            throw new UserError(
                    "cannot restore from " + backup.directory() + ": " + Errors.reason(ex), ex);
        }
    }

    /** Returns whether the backup knows a key that was generated for this cluster. */
    static boolean isBackupOf(final LocalCluster cluster, final Path backup) throws IOException {
        return RecordedKeys.in(backup).keySet().stream()
                .map(String::valueOf)
                .anyMatch(ownKeys(cluster)::contains);
    }

    /** Returns the public keys that the cluster's own processes and its owner use now. */
    private static Set<String> ownKeys(final LocalCluster cluster) throws IOException {
        return FileTrees.list(cluster.directory().resolve("keys")).stream()
                .filter(file -> file.getFileName().toString().matches(OWN_KEY_FILE))
                .map(ClusterRestore::publicKeyIn)
                .collect(Collectors.toSet());
    }

    private static String publicKeyIn(final Path file) {
        try {
            return Identity.load(file).publicKey().toString();
        } catch (final IllegalArgumentException ex) {
            throw new UserError(ex.getMessage(), ex);
        }
    }

    /** Simulates a power loss for drills: resets all nodes to the backup, with no restore mark. */
    public void loseSince(final Path backup) {
        failIfANodeRuns();
        try {
            for (final LocalProcess node : cluster.nodes()) {
                NodeFiles.putAside(NodeFiles.data(node));
                NodeFiles.copy(backup, NodeFiles.data(node));
            }
        } catch (final IOException ex) {
            throw new UserError("cannot restore " + backup + ": " + Errors.reason(ex), ex);
        }
    }

    public void failIfANodeRuns() {
        for (final LocalProcess node : cluster.nodes()) {
            if (node.isRunning()) {
                throw new UserError(
                        node.name() + " is running: stop the cluster before you restore a backup");
            }
        }
    }

    /** Starts the nodes of a restored cluster, raises its epoch and returns the report. */
    public Map<String, Object> raise(final int epoch, final Duration settle) {
        cluster.startNodes();
        final int leader = cluster.awaitLeader(LEADER_LIMIT);
        lines.accept("node " + leader + " leads the restored state");
        try (AdminSession cell = AdminSession.connect(cluster.handle())) {
            final CellEpochInfo before = cell.cellEpoch();
            if (before.heldFor() < epoch && before.cellEpoch() < epoch) {
                throw new Failure(
                        "the restored state is not waiting for epoch " + epoch + ": " + before);
            }
            final Map<String, Object> report = new LinkedHashMap<>();
            report.put("leader", leader);
            report.putAll(
                    new EpochTool(cell, lines)
                            .raise(Math.max(epoch, before.nextEpoch()), settle, false));
            return report;
        }
    }
}
