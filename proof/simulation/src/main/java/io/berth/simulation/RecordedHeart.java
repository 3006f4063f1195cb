package io.berth.simulation;

import io.berth.placement.PlacementOutput;
import io.berth.placement.PlacementStateMachine;
import io.berth.placement.snapshot.SnapshotLoader;
import io.berth.simulation.check.CheckFailure;
import java.util.ArrayList;
import java.util.List;
import org.agrona.concurrent.UnsafeBuffer;

/** A real state machine that is fed entries, with the record of what it says. */
public final class RecordedHeart {
    private final CallRecorder<PlacementOutput> recorder =
            new CallRecorder<>(PlacementOutput.class);
    private final PlacementStateMachine machine = new PlacementStateMachine(recorder.target());

    /** What a snapshot makes of an empty one. */
    public static RecordedHeart loadedFrom(final List<byte[]> records) {
        final RecordedHeart loaded = new RecordedHeart();
        final SnapshotLoader loader = loaded.machine.loader();
        for (final byte[] record : records) {
            loader.onRecord(new UnsafeBuffer(record), 0, record.length);
        }
        if (!loader.isDone()) {
            throw new CheckFailure("a snapshot of " + records.size() + " records is not whole");
        }
        loaded.recorder.take();
        return loaded;
    }

    /** What is asked for its state. */
    public PlacementStateMachine machine() {
        return machine;
    }

    /** Applies an entry. @return what it says to it. */
    public List<Call> apply(final List<Call> entry) {
        Call.apply(entry, machine);
        return recorder.take();
    }

    /** The records of a snapshot at this position of the log. */
    public List<byte[]> snapshot(final long position) {
        final List<byte[]> records = new ArrayList<>();
        machine.saveTo(
                (buffer, offset, length) -> {
                    final byte[] record = new byte[length];
                    buffer.getBytes(offset, record);
                    records.add(record);
                },
                position);
        return records;
    }

    /** A loaded copy has the digest of all entries that this one has. */
    public void compareRollingDigest(final RecordedHeart copy) {
        if (machine.rollingDigest() != copy.machine.rollingDigest()) {
            throw new CheckFailure("a loaded copy has another rolling digest");
        }
    }

    /** A loaded copy has the state that this one has. */
    public void compareStructuralDigest(final RecordedHeart copy) {
        if (machine.structuralDigest() != copy.machine.structuralDigest()) {
            throw new CheckFailure("a loaded copy has another structural digest");
        }
    }
}
