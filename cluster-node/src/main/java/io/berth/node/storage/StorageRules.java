package io.berth.node.storage;

import io.berth.cluster.NodeStorage.Level;
import io.berth.cluster.StoragePolicy;
import java.util.List;

/**
 * Decides when a snapshot is due, up to where the log can go, and when the disk is short. Bytes and
 * nanoseconds; no clock, no disk.
 */
final class StorageRules {
    /** The disk is short below this many times the space at which it is low. */
    private static final int SHORT_FACTOR = 16;

    /** Of the free space, for what could be less: the less is free, the less it may be. */
    private static final int SHARE_OF_FREE = 4;

    /** Not worth a snapshot, however long ago the last one was. */
    private static final long LEAST_LOG = 1 << 20;

    private final long lowBytes;
    private final long segmentBytes;
    private final int nodesOnDisk;

    /**
     * @param lowBytes free space below which the disk is low.
     * @param segmentBytes length of the files in which the log goes.
     * @param nodesOnDisk nodes that write their snapshots to the same disk at the same time.
     */
    StorageRules(final long lowBytes, final long segmentBytes, final int nodesOnDisk) {
        this.lowBytes = lowBytes;
        this.segmentBytes = segmentBytes;
        this.nodesOnDisk = nodesOnDisk;
    }

    /**
     * @param snapshotBytes of the newest snapshot; 0: none.
     */
    Level level(final long freeBytes, final long snapshotBytes) {
        final long low = Math.max(lowBytes, 2 * wantedForSnapshot(snapshotBytes));
        if (freeBytes < low) {
            return Level.LOW;
        }
        return freeBytes / SHORT_FACTOR < low ? Level.SHORT : Level.AMPLE;
    }

    /** Free bytes without which no snapshot is asked for. */
    long wantedForSnapshot(final long snapshotBytes) {
        return nodesOnDisk * DiskSpace.forSnapshot(snapshotBytes);
    }

    /**
     * @param snapshots positions, the newest first.
     * @param sinceNs how long ago the newest one was taken, or this node began.
     */
    boolean isSnapshotDue(
            final StoragePolicy policy,
            final Level level,
            final long freeBytes,
            final List<Long> snapshots,
            final long position,
            final long sinceNs) {
        final long worthwhile = 2 * segmentBytes;
        final long most =
                Math.min(
                        policy.snapshotLogBytes(), Math.max(worthwhile, freeBytes / SHARE_OF_FREE));
        final long log = position - (snapshots.isEmpty() ? 0 : snapshots.get(0));
        return log >= most
                || sinceNs >= policy.snapshotIntervalNs() && log >= LEAST_LOG
                // The log goes only up to the second newest: two in a row free all that can be.
                || level == Level.LOW && position - neededFrom(snapshots) >= worthwhile;
    }

    /**
     * @return before which the log can go.
     */
    long purgeTo(
            final StoragePolicy policy,
            final long freeBytes,
            final List<Long> snapshots,
            final long position) {
        final long kept = Math.min(policy.keptLogBytes(), freeBytes / SHARE_OF_FREE);
        return Math.max(0, Math.min(neededFrom(snapshots), position - kept));
    }

    /**
     * Whether to delete the log up to there: after each snapshot, and in small steps where the disk
     * is short.
     *
     * @param purgedTo up to where it was deleted last; -1: not since the newest snapshot.
     */
    boolean isPurgeDue(final Level level, final long purgedTo, final long to) {
        return purgedTo < 0 || level != Level.AMPLE && to - purgedTo >= segmentBytes;
    }

    private static long neededFrom(final List<Long> snapshots) {
        return snapshots.size() < NodeLog.KEPT_SNAPSHOTS
                ? 0
                : snapshots.get(NodeLog.KEPT_SNAPSHOTS - 1);
    }
}
