package io.berth.node.storage;

import io.aeron.exceptions.AeronException;
import io.berth.cluster.Failures;
import io.berth.cluster.NodeStorage.Level;
import io.berth.concurrent.BackgroundThread;
import io.berth.node.member.MemberContext;
import io.berth.node.member.MemberEndpoints;
import io.berth.node.member.NodeConfiguration;
import io.berth.node.member.NodeOperations;
import io.berth.node.member.NodeStatus;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Keeps a node's disk from filling up: requests snapshots while leader, purges old log and
 * snapshots, and reports low disk space. A dedicated thread checks once a second.
 */
public final class StorageKeeper implements AutoCloseable {
    private static final long INTERVAL_MS = 1_000;
    private static final long JOIN_MS = 10_000;

    /** The delay before retrying a snapshot request or a refused purge. */
    private static final long RETRY_NS = TimeUnit.SECONDS.toNanos(10);

    private final MemberContext ctx;
    private final Path nodeDir;
    private final Path clusterDir;
    private final StorageRules rules;
    private final StorageNews news;
    private final BackgroundThread thread;

    // Owned by the keeper's thread.
    private Level level = Level.AMPLE;
    private List<Long> snapshots = List.of();
    private long snapshotCount = -1;
    private long snapshotBytes;
    private long snapshotAtNs;
    private long leadsSinceNs;
    private boolean leads;
    private long askAgainNs;
    private long purgedTo = -1;
    private long purgeAgainNs;

    private StorageKeeper(final MemberContext ctx) {
        this.ctx = ctx;
        final NodeConfiguration configuration = ctx.configuration();
        nodeDir = configuration.nodeDir();
        clusterDir = nodeDir.resolve("cluster");
        rules =
                new StorageRules(
                        configuration.lowStorageBytes(),
                        configuration.archiveSegmentLength(),
                        nodesOnHost(configuration));
        news = new StorageNews(rules);

        thread =
                new BackgroundThread("berth-storage-" + configuration.nodeId(), JOIN_MS, this::run);
    }

    public static StorageKeeper startFor(final MemberContext ctx) {
        if (!ctx.keepsStorage()) {
            return null;
        }
        final StorageKeeper keeper = new StorageKeeper(ctx);
        keeper.thread.start();
        return keeper;
    }

    /** Counts the members on this host, which usually share a disk. */
    private static int nodesOnHost(final NodeConfiguration configuration) {
        final String host = MemberEndpoints.host(configuration.self().archive());
        return (int)
                configuration.members().stream()
                        .filter(member -> MemberEndpoints.host(member.archive()).equals(host))
                        .count();
    }

    private void run() {
        final long startNs = System.nanoTime();
        snapshotAtNs = startNs;
        askAgainNs = startNs;
        purgeAgainNs = startNs;
        try (NodeOperations operations = NodeOperations.open(ctx.configuration().aeronDir())) {
            while (!thread.pause(INTERVAL_MS)) {
                try {
                    look(System.nanoTime(), operations.status());
                } catch (final RuntimeException e) {
                    ctx.errorHandler().onError(e);
                }
            }
        }
    }

    private void look(final long nowNs, final NodeStatus status) {
        final long freeBytes = DiskSpace.free(nodeDir);
        level = rules.level(freeBytes, snapshotBytes);
        ctx.storageNeeds(rules.lowBelow(snapshotBytes));
        ctx.storage().set(freeBytes, level, freeBytes >= rules.wantedForSnapshot(snapshotBytes));
        final String said = news.next(freeBytes, snapshotBytes);
        if (said != null) {
            ctx.log().accept("the disk of " + nodeDir + " has " + said);
        }
        if (!status.isSettled()) {
            leads = false;
            return;
        }

        if (status.snapshots() != snapshotCount) {
            snapshotAtNs = snapshotCount < 0 ? snapshotAtNs : nowNs;
            snapshotCount = status.snapshots();
            snapshots = NodeLog.snapshots(clusterDir);
            askAgainNs = nowNs;
            purgeAgainNs = nowNs;
            purgedTo = -1;
        }
        purge(nowNs, freeBytes, status.commitPosition());
        if (status.isLeader() && !leads) {
            leadsSinceNs = nowNs;
        }
        leads = status.isLeader();
        if (leads && nowNs - leadsSinceNs >= ctx.snapshotPauseNs()) {
            takeSnapshot(nowNs, freeBytes, status.commitPosition());
        }
    }

    private void takeSnapshot(final long nowNs, final long freeBytes, final long position) {
        if (nowNs - askAgainNs >= 0
                && freeBytes >= rules.wantedForSnapshot(snapshotBytes)
                && rules.isSnapshotDue(
                        ctx.storage().policy(),
                        // A service that refuses work adds no log, so no other rule would free it.
                        freeBytes < ctx.neededBytes() ? Level.LOW : level,
                        freeBytes,
                        snapshots,
                        position,
                        nowNs - snapshotAtNs)
                && NodeOperations.requestSnapshot(ctx.configuration().aeronDir())) {
            askAgainNs = nowNs + RETRY_NS;
        }
    }

    private void purge(final long nowNs, final long freeBytes, final long position) {
        final long to = rules.purgeTo(ctx.storage().policy(), freeBytes, snapshots, position);
        if (snapshots.isEmpty()
                || !rules.isPurgeDue(level, purgedTo, to)
                || nowNs - purgeAgainNs < 0) {
            return;
        }
        try (NodeLog log = NodeLog.open(clusterDir, ctx.configuration().aeronDir())) {
            snapshotBytes = log.snapshotBytes();
            log.purge(to);
            purgedTo = to;
        } catch (final AeronException | IllegalStateException e) {
            // Usually another member is replaying those segments, so retry later.
            purgeAgainNs = nowNs + RETRY_NS;
            if (level == Level.LOW) {
                ctx.log().accept("disk: the log was not purged: " + Failures.describe(e));
            }
        }
    }

    @Override
    public void close() {
        thread.close();
    }
}
