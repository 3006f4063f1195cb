package io.berth.ops.cluster;

import io.berth.errors.Errors;
import io.berth.errors.Failure;
import io.berth.errors.UserError;
import io.berth.node.disk.Recovery;
import io.berth.node.repair.NodeRepair;
import io.berth.node.storage.BackupManifest;
import io.berth.node.storage.EpochFiles;
import io.berth.node.storage.MissingCode;
import io.berth.ops.local.ClusterNodes;
import io.berth.ops.local.LocalCluster;
import io.berth.ops.local.LocalProcess;
import io.berth.ops.local.NodeFiles;
import io.berth.storage.PrivateFiles;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Writes a backup to a local directory. For a running cluster it downloads a new snapshot from the
 * leader. For a stopped local cluster it copies the log and archive of the node that wrote last.
 */
public final class ClusterBackup {
    private static final Duration SNAPSHOT_LIMIT = Duration.ofSeconds(60);

    private final ClusterNodes cluster;
    private final Consumer<String> lines;

    /** Fills a directory with a backup. */
    interface Source {
        BackupManifest writeTo(Path target) throws IOException;
    }

    public ClusterBackup(final ClusterNodes cluster, final Consumer<String> lines) {
        this.cluster = cluster;
        this.lines = lines;
    }

    /** Writes a backup to an empty or new directory, and returns the report. */
    public Map<String, Object> take(final Path to) {
        final Optional<Source> events = EventBackup.sourceOf(cluster);
        final Map<String, Object> report =
                take(to, target -> withAllCode(write(target), target), lines);
        events.ifPresent(source -> EventBackup.add(to, source, report, lines));
        return report;
    }

    /** Checks the backup in a directory, and returns the report. */
    public static Map<String, Object> verify(final Path directory, final Consumer<String> lines) {
        final StoredBackup backup;
        try {
            backup = StoredBackup.in(directory);
        } catch (final UserError notWhole) {
            // If a manifest exists, the backup is damaged (exit code 1); the argument was right.
            if (BackupManifest.isIn(directory)
                    && !(notWhole.getCause() instanceof AccessDeniedException)) {
                throw new Failure(notWhole.getMessage(), notWhole);
            }
            throw notWhole;
        }
        final int damaged = backup.verify(lines);
        final Path events = directory.resolve(EventBackup.DIRECTORY);
        if (Files.exists(events)) {
            if (!BackupManifest.isIn(events)) {
                throw new Failure("the event store's backup in " + events + " is incomplete");
            }
            verify(events, lines);
        }
        if (damaged > 0) {
            throw new Failure(
                    "the state in the backup is intact, but code files are damaged or missing: "
                            + damaged);
        }
        lines.accept(
                "the backup in %s is intact; it holds the state of %s"
                        .formatted(backup.directory(), backup.manifest().takenAt()));
        return Map.of(
                "directory",
                backup.directory().toString(),
                "takenAt",
                backup.manifest().takenAt(),
                "verified",
                true);
    }

    /** Adds code that only other local nodes have. A remote leader does this itself. */
    private BackupManifest withAllCode(final BackupManifest ofOne, final Path target)
            throws IOException {
        long added = 0;
        if (cluster instanceof LocalCluster local) {
            for (final LocalProcess node : local.nodes()) {
                added += NodeFiles.addCode(NodeFiles.data(node), target);
            }
        }
        if (added == 0) {
            return ofOne;
        }
        final BackupManifest whole =
                new BackupManifest(
                        ofOne.cluster(),
                        ofOne.node(),
                        ofOne.cellEpoch(),
                        ofOne.bytes() + added,
                        ofOne.takenAt());
        whole.write(target);
        return whole;
    }

    BackupManifest write(final Path target) throws IOException {
        if (cluster instanceof LocalCluster local
                && local.nodes().stream().noneMatch(LocalProcess::isRunning)) {
            final int node =
                    Collections.max(
                            local.ids(),
                            Comparator.comparing(
                                            (Integer id) -> isSound(NodeFiles.data(local.node(id))))
                                    .thenComparingLong(id -> lastWrittenMs(local.node(id))));
            return copy(
                    local.directory().toString(),
                    node,
                    highestEpoch(local),
                    NodeFiles.data(local.node(node)),
                    target);
        }
        final int leader =
                (int) new SnapshotTool(cluster).take(SNAPSHOT_LIMIT, lines).get("leader");
        try {
            return cluster.control(leader).backup(target);
        } catch (final IOException ex) {
            throw new Failure(
                    "no backup of node %s in %s: %s".formatted(leader, target, Errors.reason(ex)),
                    ex);
        }
    }

    static Map<String, Object> take(
            final Path to, final Source source, final Consumer<String> lines) {
        final Path target = to.toAbsolutePath().normalize();
        checkEmpty(target);
        try {
            PrivateFiles.createDirectory(target);
            final BackupManifest manifest = source.writeTo(target);
            lines.accept(
                    "backup of node %s, %s MiB, cluster epoch %s, is in %s"
                            .formatted(
                                    manifest.node(),
                                    Math.max(1, manifest.bytes() >> 20),
                                    manifest.cellEpoch(),
                                    target));
            final Map<String, Object> report = new LinkedHashMap<>();
            report.put("node", manifest.node());
            report.put("bytes", manifest.bytes());
            report.put("cellEpoch", manifest.cellEpoch());
            report.put("directory", target.toString());
            return report;
        } catch (final IOException ex) {
            throw new UserError("cannot back up to " + target + ": " + Errors.reason(ex), ex);
        }
    }

    /** Copies the data of a stopped node. */
    static BackupManifest copy(
            final String cell, final int node, final int epoch, final Path data, final Path target)
            throws IOException {
        if (NodeRepair.reason(data) != null) {
            throw new Failure(
                    "node "
                            + node
                            + " is not backed up, because "
                            + NodeRepair.reason(data)
                            + "; use another node");
        }
        if (!NodeFiles.areIn(data)) {
            throw new UserError("node " + node + " has no state to back up in " + data);
        }
        final BackupManifest manifest =
                new BackupManifest(
                        cell,
                        node,
                        epoch,
                        NodeFiles.copy(data, target),
                        Instant.now().toString(),
                        MissingCode.count(data));
        manifest.write(target);
        return manifest;
    }

    /** Returns the highest cluster epoch that any node has recorded in its epoch files. */
    static int highestEpoch(final LocalCluster cluster) throws IOException {
        int highest = 0;
        for (final LocalProcess node : cluster.nodes()) {
            highest = Math.max(highest, EpochFiles.used(NodeFiles.data(node)));
        }
        return highest;
    }

    private static boolean isSound(final Path data) {
        try {
            Recovery.verify(data);
            return NodeRepair.reason(data) == null && NodeFiles.areIn(data);
        } catch (final IOException damaged) {
            return false;
        }
    }

    private static long lastWrittenMs(final LocalProcess node) {
        final Path archive = NodeFiles.data(node).resolve("archive");
        try (Stream<Path> files = Files.list(archive)) {
            return files.mapToLong(file -> file.toFile().lastModified()).max().orElse(0);
        } catch (final IOException noArchive) {
            return 0;
        }
    }

    private static void checkEmpty(final Path target) {
        if (!Files.exists(target)) {
            return;
        }
        try (Stream<Path> files = Files.list(target)) {
            if (files.findAny().isPresent()) {
                throw new UserError(target + " is not empty");
            }
        } catch (final IOException ex) {
            throw new UserError(target + " is not a writable directory", ex);
        }
    }
}
