package io.berth.node.control;

import io.aeron.exceptions.AeronException;
import io.berth.node.member.NodeOperations;
import io.berth.node.storage.BackupDirectory;
import io.berth.node.storage.BackupManifest;
import io.berth.node.storage.DiskSpace;
import io.berth.node.storage.NodeLog;
import io.berth.node.storage.SnapshotBackup;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Function;

/**
 * Controls a node of any version through its directories, from its own process or another.
 *
 * @param cell the cluster's name as recorded in backups.
 */
public record LocalControl(String cell, int node, Path nodeDir, Path aeronDir)
        implements NodeControl {
    private static final Path BOOT_ID = Path.of("/proc/sys/kernel/random/boot_id");

    private interface Step<T> {
        T run() throws IOException;
    }

    @Override
    public Disk disk() throws IOException {
        return new Disk(
                diskId(),
                nodeDir.toString(),
                DiskSpace.free(nodeDir),
                DiskSpace.forSnapshot(withLog(NodeLog::snapshotBytes)));
    }

    @Override
    public List<Long> snapshots() throws IOException {
        return checked(() -> NodeLog.snapshots(clusterDir())).stream()
                .limit(NodeLog.KEPT_SNAPSHOTS)
                .toList();
    }

    @Override
    public boolean requestSnapshot() throws IOException {
        return checked(() -> NodeOperations.requestSnapshot(aeronDir));
    }

    @Override
    public NodeLog.Purged purge(final long position) throws IOException {
        final List<Long> kept = snapshots();
        if (kept.size() < NodeLog.KEPT_SNAPSHOTS
                || position < 0
                || position > kept.get(kept.size() - 1)) {
            throw new IOException("the node still needs the Raft log before position " + position);
        }
        return withLog(log -> log.purge(position));
    }

    @Override
    public BackupManifest backup(final Path directory) throws IOException {
        final SnapshotBackup backup = checked(() -> new SnapshotBackup(nodeDir));
        try (BackupDirectory target = new BackupDirectory(directory)) {
            backup.writeTo(target, cell, node);
            return target.complete();
        }
    }

    /** Includes the boot ID, because device numbers are unique only within one running kernel. */
    private String diskId() {
        try {
            return Files.readAllLines(BOOT_ID) + " " + Files.getAttribute(nodeDir, "unix:dev");
        } catch (final IOException | UnsupportedOperationException e) {
            return "of node " + node;
        }
    }

    private Path clusterDir() {
        return nodeDir.resolve("cluster");
    }

    private <T> T withLog(final Function<NodeLog, T> work) throws IOException {
        return checked(
                () -> {
                    try (NodeLog log = NodeLog.open(clusterDir(), aeronDir)) {
                        return work.apply(log);
                    }
                });
    }

    private static <T> T checked(final Step<T> step) throws IOException {
        try {
            return step.run();
        } catch (final AeronException | IllegalStateException e) {
            throw new IOException(e.getMessage(), e);
        }
    }
}
