package io.berth.node.storage;

import io.berth.cluster.AuditLog;
import io.berth.placement.snapshot.SnapshotSink;
import io.berth.placement.state.ClusterSettings;
import io.berth.placement.state.DeadlineQueue;
import io.berth.placement.state.FeatureLevel;
import io.berth.placement.state.PlacementState;
import io.berth.placement.state.PolicySettings;
import io.berth.placement.state.RecordTable;
import io.berth.placement.state.StateSnapshotWriter;

/**
 * Loads and compiles the code that writes snapshots, which otherwise doubles the pause of a
 * process's first snapshot. It writes the audit log and a small state of its own to nowhere, so any
 * thread may run it.
 */
final class SnapshotWarmUp {
    /** Enough for the C1 compiler, which checks its threshold of 200 at every 128th call. */
    static final int SNAPSHOTS = 400;

    private static final int SANDBOXES = 100;

    private SnapshotWarmUp() {}

    static void run(final AuditLog audit) {
        final SnapshotSink nowhere = (buffer, offset, length) -> {};
        audit.save(nowhere);
        writeSmallState(nowhere);
    }

    static void writeSmallState(final SnapshotSink sink) {
        final PlacementState state = new PlacementState();
        state.apply(ClusterSettings.defaults(0, 0, 0));
        state.policy = PolicySettings.defaults(2);
        state.raiseLevel(FeatureLevel.NEWEST);
        for (final RecordTable table : state.tables) {
            final int free = table.allocate();
            table.allocate();
            table.free(free);
        }
        for (int i = 0; i < SANDBOXES; i++) {
            state.deadlines.set(DeadlineQueue.SANDBOX, state.sandboxes.allocate(), i + 1);
        }
        state.sandboxes.free(state.sandboxes.allocate());
        new StateSnapshotWriter(state, sink).write(0, 0, 0, 0);
        // Settings are written by reflection, which is too slow to repeat and only needs loading.
        state.settings = null;
        state.policy = null;
        for (int i = 1; i < SNAPSHOTS; i++) {
            new StateSnapshotWriter(state, sink).write(0, 0, 0, 0);
        }
    }
}
