package io.berth.proof.snapshot;

import io.berth.wire.Drafts;
import java.util.List;
import java.util.Map;

/**
 * The result of the snapshot benchmark.
 *
 * @param fillMs the time to start all sandboxes.
 * @param serviceMs the longest time that any node's state machine spent on a snapshot.
 * @param totalMs the longest total duration of a snapshot on any node.
 * @param pauses the effect of each snapshot.
 */
public record SnapshotResult(
        int sandboxes,
        long fillMs,
        long serviceMs,
        long totalMs,
        List<SnapshotPause> pauses,
        int invocations,
        int completed) {
    /** Whether no election was held and no invocation lost. */
    public boolean isSound() {
        return completed == invocations
                && pauses.stream().allMatch(pause -> pause.elections() == 0);
    }

    public Map<String, Object> toMap() {
        final Map<String, Object> map = Drafts.values(this);
        map.remove("pauses");
        map.put("snapshots", pauses.stream().map(SnapshotPause::toMap).toList());
        return map;
    }
}
