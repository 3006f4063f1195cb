package io.berth.proof.snapshot;

import io.berth.ops.admin.Reports;
import java.util.Map;

/**
 * The effect of one snapshot under load.
 *
 * @param tookNs the time from the request until the leader counted the snapshot.
 * @param medianBeforeNs the median placement latency in the seconds before the snapshot.
 * @param longestBeforeNs the longest placement latency in those seconds.
 * @param longestNs the longest placement latency during the snapshot: the pause that clients see.
 */
public record SnapshotPause(
        long tookNs, long medianBeforeNs, long longestBeforeNs, long longestNs, long elections) {
    /** Returns the JSON object, with times in milliseconds. */
    public Map<String, Object> toMap() {
        return Reports.fields(this);
    }
}
