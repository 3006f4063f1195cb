package io.berth.node.storage;

import io.berth.cluster.NodeStorage.Level;
import io.berth.cluster.StoragePolicy;
import java.util.List;

/** Pure rules for when to snapshot, how far to purge the log, and when disk space is short. */
final class StorageRules {
    /** The SHORT threshold, as a multiple of the LOW threshold. */
    private static final int SHORT_FACTOR = 16;

    /** Log growth and retention are capped at the free space divided by this. */
    private static final int SHARE_OF_FREE = 4;

    /** The minimum log growth in bytes for a time-triggered snapshot. */
    private static final long LEAST_LOG = 1 << 20;

    private final long lowBytes;
    private final long segmentBytes;
    private final int nodesOnDisk;

    /**
     * @param lowBytes the free space below which the level is LOW.
     * @param segmentBytes the length of a log segment file.
     * @param nodesOnDisk the number of nodes that write snapshots to this disk simultaneously.
     */
    StorageRules(final long lowBytes, final long segmentBytes, final int nodesOnDisk) {
        this.lowBytes = lowBytes;
        this.segmentBytes = segmentBytes;
        this.nodesOnDisk = nodesOnDisk;
    }

    /** Returns the disk level, given the free space and the newest snapshot's size (0 if none). */
    Level level(final long freeBytes, final long snapshotBytes) {
        final long low = lowBelow(snapshotBytes);
        if (freeBytes < low) {
            return Level.LOW;
        }
        return freeBytes / SHORT_FACTOR < low ? Level.SHORT : Level.AMPLE;
    }

    /** Returns the free bytes below which the level is LOW. */
    long lowBelow(final long snapshotBytes) {
        return Math.max(lowBytes, 2 * wantedForSnapshot(snapshotBytes));
    }

    /** Returns the free bytes required before a snapshot is requested. */
    long wantedForSnapshot(final long snapshotBytes) {
        return nodesOnDisk * DiskSpace.forSnapshot(snapshotBytes);
    }

    /**
     * @param snapshots the snapshots' positions, newest first.
     * @param sinceNs the time since the newest snapshot, or since the node started.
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
                // A purge stops at the second-newest snapshot, so it takes two to free the log.
                || level == Level.LOW && position - neededFrom(snapshots) >= worthwhile;
    }

    /** Returns the position before which the log may be purged. */
    long purgeTo(
            final StoragePolicy policy,
            final long freeBytes,
            final List<Long> snapshots,
            final long position) {
        final long kept = Math.min(policy.keptLogBytes(), freeBytes / SHARE_OF_FREE);
        return Math.max(0, Math.min(neededFrom(snapshots), position - kept));
    }

    /**
     * Returns whether to purge: after each snapshot, and per segment while space is short.
     *
     * @param purgedTo the last purge's position, or -1 if none ran since the newest snapshot.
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
