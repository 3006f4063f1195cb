package io.berth.client;

/**
 * When a cluster takes snapshots automatically, and how much of the Raft log its nodes keep.
 *
 * @param snapshotLogBytes the growth of the log that triggers a snapshot, 1 MiB to 1 TiB.
 * @param snapshotIntervalNs the time that triggers a snapshot regardless of growth, 1 min to 168 h.
 * @param keptLogBytes how much of the newest log is kept while the disk has space, up to 1 TiB.
 */
public record StorageSettings(long snapshotLogBytes, long snapshotIntervalNs, long keptLogBytes) {}
