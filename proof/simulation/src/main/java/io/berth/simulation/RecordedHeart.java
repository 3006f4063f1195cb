package io.berth.simulation;

import io.berth.demand.DemandBoard;
import io.berth.placement.PlacementOutput;
import io.berth.placement.PlacementStateMachine;
import io.berth.placement.snapshot.SnapshotLoader;
import io.berth.placement.snapshot.SnapshotSource;
import io.berth.placement.view.ClusterDirectory;
import io.berth.placement.view.HomeList;
import io.berth.simulation.model.Call;
import io.berth.simulation.model.CheckFailure;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.agrona.concurrent.UnsafeBuffer;

/** A real state machine whose outputs are recorded. */
public final class RecordedHeart {
    private static final int ENTRIES_WHILE_RECORDING = 20;

    private final CallRecorder<PlacementOutput> recorder =
            new CallRecorder<>(PlacementOutput.class);
    private final PlacementStateMachine machine = new PlacementStateMachine(recorder.target());
    final DemandBoard demand = machine.newReader(DemandBoard::new);
    final ClusterDirectory directory = machine.newReader(ClusterDirectory::new);
    final HomeList homes = machine.newReader(HomeList::new);
    private SnapshotSource copy;
    private List<byte[]> atCopy;
    private int entriesAfterCopy;

    /** Returns a new state machine loaded from the records of a snapshot. */
    public static RecordedHeart loadedFrom(final List<byte[]> records) {
        final RecordedHeart loaded = new RecordedHeart();
        final SnapshotLoader loader = loaded.machine.loader();
        for (final byte[] record : records) {
            loader.onRecord(new UnsafeBuffer(record), 0, record.length);
        }
        if (!loader.isDone()) {
            throw new CheckFailure("a snapshot of " + records.size() + " records is incomplete");
        }
        loaded.recorder.take();
        return loaded;
    }

    public PlacementStateMachine machine() {
        return machine;
    }

    /** Applies an entry and returns the outputs. */
    public List<Call> apply(final List<Call> entry) {
        Call.apply(entry, machine);
        if (copy != null && ++entriesAfterCopy == ENTRIES_WHILE_RECORDING) {
            checkCopy();
        }
        return recorder.take();
    }

    /**
     * Takes a snapshot at the given Raft log position and returns its records. As on a node, the
     * state is also copied, and that copy is written only after further entries.
     */
    public List<byte[]> snapshot(final long position) {
        if (copy != null) {
            checkCopy();
        }
        copy = machine.copy(position);
        entriesAfterCopy = 0;
        atCopy = recordsOf(sink -> machine.saveTo(sink, position));
        return atCopy;
    }

    private void checkCopy() {
        if (!Arrays.deepEquals(atCopy.toArray(), recordsOf(copy).toArray())) {
            throw new CheckFailure(
                    "a snapshot that is written later differs from the state at its entry");
        }
        copy = null;
    }

    private static List<byte[]> recordsOf(final SnapshotSource source) {
        final List<byte[]> records = new ArrayList<>();
        source.writeTo(
                (buffer, offset, length) -> {
                    final byte[] record = new byte[length];
                    buffer.getBytes(offset, record);
                    records.add(record);
                });
        return records;
    }

    /** Checks that the copy has the same digest over all applied entries. */
    public void compareRollingDigest(final RecordedHeart other) {
        if (machine.rollingDigest() != other.machine.rollingDigest()) {
            throw new CheckFailure("a loaded copy of the state has a different rolling digest");
        }
    }

    /** Checks that the copy has the same state. */
    public void compareStructuralDigest(final RecordedHeart other) {
        if (machine.structuralDigest() != other.machine.structuralDigest()) {
            throw new CheckFailure("a loaded copy of the state has a different structural digest");
        }
    }
}
