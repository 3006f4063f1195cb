package io.berth.cluster;

import java.util.concurrent.TimeUnit;

/**
 * The policy for automatic snapshots and Raft log retention.
 *
 * @param snapshotLogBytes the log growth that triggers a snapshot, from 1 MiB to 1 TiB.
 * @param snapshotIntervalNs the time that triggers a snapshot, from 1 min to 168 h.
 * @param keptLogBytes how much recent log to retain while disk space allows, so that a member that
 *     was down can catch up; at most 1 TiB.
 */
public record StoragePolicy(long snapshotLogBytes, long snapshotIntervalNs, long keptLogBytes) {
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
