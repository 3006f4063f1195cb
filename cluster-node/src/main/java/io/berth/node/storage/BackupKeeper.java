package io.berth.node.storage;

import io.aeron.cluster.service.Cluster;
import io.berth.cluster.Failures;
import io.berth.cluster.NodeStorage;
import io.berth.code.FileTrees;
import io.berth.concurrent.BackgroundThread;
import io.berth.node.member.BackupSettings;
import io.berth.node.member.MemberContext;
import io.berth.node.member.NodeConfiguration;
import io.berth.node.member.NodeOperations;
import io.berth.transport.ProcessClock;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.time.Instant;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * Writes automatic backups. The leader ensures one snapshot per interval, and every node copies its
 * own, so no data crosses the network. Runs on a dedicated thread, as the disk may be slow.
 */
public final class BackupKeeper implements AutoCloseable {
    private static final long LOOK_MS = 1_000;
    private static final long JOIN_MS = 1_000;

    /** How long a node must have led before it requests a snapshot for a backup. */
    private static final long LEADS_FIRST_S = 600;

    private static final long RETRY_S = 60;

    private final NodeConfiguration configuration;
    private final BackupSettings settings;
    private final NodeStorage storage;
    private final Runnable beforeBackup;
    private final LongSupplier neededBytes;
    private final Consumer<String> log;
    private final BackgroundThread thread;

    // Owned by the keeper's thread. Times are in seconds; the deadlines are monotonic.
    private long snapshotCount = -1;
    private long snapshotS;
    private long askFromS;
    private long copyFromS;
    private long failures;

    private BackupKeeper(final MemberContext ctx, final Runnable beforeBackup) {
        this.beforeBackup = beforeBackup;
        configuration = ctx.configuration();
        settings = configuration.backup();
        storage = ctx.storage();
        neededBytes = ctx::neededBytes;
        log = ctx.log();
        thread = new BackgroundThread("berth-backup-" + configuration.nodeId(), JOIN_MS, this::run);
    }

    /** Starts the keeper, or returns null if automatic backups are disabled. */
    public static BackupKeeper startFor(final MemberContext ctx, final Runnable beforeBackup) {
        if (!ctx.keepsStorage() || ctx.configuration().backup().intervalS() == 0) {
            return null;
        }
        final BackupKeeper keeper = new BackupKeeper(ctx, beforeBackup);
        keeper.thread.start();
        return keeper;
    }

    private void run() {
        try (NodeOperations operations = NodeOperations.open(configuration.aeronDir())) {
            final BackupStore store = new BackupStore(settings, configuration.nodeId());
            publish(store);
            askFromS = after(LEADS_FIRST_S);
            while (!thread.pause(LOOK_MS)) {
                final long count = operations.snapshotCount();
                if (count != snapshotCount && steadyS() >= copyFromS) {
                    copy(store, count);
                    publish(store);
                }
                if (operations.role() != Cluster.Role.LEADER.code()) {
                    askFromS = after(LEADS_FIRST_S);
                } else if (isSnapshotDue() && operations.requestSnapshot()) {
                    askFromS = after(RETRY_S);
                }
            }
        }
    }

    private boolean isSnapshotDue() {
        return steadyS() >= askFromS
                && settings.period(snapshotS) != settings.period(nowS())
                && storage.fitsSnapshot();
    }

    private void copy(final BackupStore store, final long count) {
        try {
            if (!NodeLog.snapshots(configuration.nodeDir().resolve("cluster")).isEmpty()) {
                final SnapshotBackup backup = new SnapshotBackup(configuration.nodeDir());
                snapshotS = backup.time().getEpochSecond();
                if (store.wants(backup.time(), Instant.ofEpochSecond(nowS()))) {
                    log.accept(
                            "backup written to "
                                    + store.add(backup.time(), target -> write(backup, target)));
                }
            }
            snapshotCount = count;
        } catch (final IOException e) {
            fail(FileTrees.reason(e));
        } catch (final RuntimeException e) {
            fail(Failures.describe(e));
        }
    }

    /** Writes a backup, unless it would use disk space that calls and the next snapshot need. */
    private void write(final SnapshotBackup backup, final SnapshotBackup.Target target)
            throws IOException {
        beforeBackup.run();
        final long free = DiskSpace.free(settings.directory());
        final long wanted =
                backup.bytes()
                        + spaceForFixedFiles(backup)
                        + 2
                                * Math.max(
                                        configuration.lowStorageBytes(),
                                        DiskSpace.forSnapshot(backup.bytes()));
        if (free < wanted) {
            throw new FileSystemException(
                    null,
                    null,
                    "its disk has %d MiB free, %d MiB are needed"
                            .formatted(free >> 20, wanted >> 20));
        }
        backup.writeTo(target, configuration.ingress(), configuration.nodeId());
    }

    /**
     * On the node's own disk, code is linked, and the copy of a checkpoint must leave the space
     * that the member needs to accept events.
     */
    private long spaceForFixedFiles(final SnapshotBackup backup) throws IOException {
        final long bytes =
                backup.fixedFiles().stream().mapToLong(file -> file.toFile().length()).sum();
        if (bytes == 0
                || !Files.getFileStore(configuration.nodeDir())
                        .equals(Files.getFileStore(settings.directory()))) {
            return bytes;
        }
        return backup.hasCheckpoints() ? bytes + neededBytes.getAsLong() : 0;
    }

    private void fail(final String reason) {
        failures++;
        copyFromS = after(RETRY_S);
        log.accept(
                "warning: no backup written to berth.backup.dir="
                        + settings.directory()
                        + ": "
                        + reason);
    }

    private void publish(final BackupStore store) {
        final long newestS =
                store.times().stream().mapToLong(Instant::getEpochSecond).max().orElse(0);
        storage.backups(new NodeStorage.Backups(newestS, settings.intervalS(), failures));
    }

    /** Returns a deadline, capped at half an interval so that no interval misses its backup. */
    private long after(final long seconds) {
        return steadyS() + Math.min(seconds, settings.intervalS() / 2);
    }

    private static long nowS() {
        return Instant.now().getEpochSecond();
    }

    private static long steadyS() {
        return TimeUnit.MILLISECONDS.toSeconds(ProcessClock.INSTANCE.time());
    }

    @Override
    public void close() {
        thread.close();
    }
}
