package io.berth.cluster;

import java.util.concurrent.TimeUnit;

/**
 * When a cell takes snapshots by itself, and how much of the log its nodes keep beside what a
 * restart needs.
 *
 * @param snapshotLogBytes log since the last snapshot after which the next one is taken, 1 MiB to 1
 *     TiB.
 * @param snapshotIntervalNs time after which it is taken however short the log is, 1 min to 168 h.
 * @param keptLogBytes newest part of the log that is kept while the disk has room, so that a member
 *     which was down can follow from where it stopped; up to 1 TiB.
 */
public record StoragePolicy(long snapshotLogBytes, long snapshotIntervalNs, long keptLogBytes) {
    /** In force until the cell is told otherwise. */
    public static final StoragePolicy DEFAULT =
            new StoragePolicy(256L << 20, TimeUnit.HOURS.toNanos(6), 2L << 30);

    private static final long MAX_BYTES = 1L << 40;

    boolean isValid() {
        return snapshotLogBytes >= 1 << 20
                && snapshotLogBytes <= MAX_BYTES
                && snapshotIntervalNs >= TimeUnit.MINUTES.toNanos(1)
                && snapshotIntervalNs <= TimeUnit.HOURS.toNanos(168)
                && keptLogBytes >= 0
                && keptLogBytes <= MAX_BYTES;
    }
}
