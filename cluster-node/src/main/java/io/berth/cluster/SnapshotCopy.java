package io.berth.cluster;

import io.aeron.cluster.service.ClientSession;
import io.berth.placement.snapshot.SnapshotSource;
import java.util.List;

/**
 * Everything that a snapshot holds, as it was after one log entry.
 *
 * @param timestamp the cluster time of that entry.
 * @param sessions the open sessions, of which other threads may read only what never changes.
 */
public record SnapshotCopy(
        long position, long timestamp, List<ClientSession> sessions, SnapshotSource state) {}
