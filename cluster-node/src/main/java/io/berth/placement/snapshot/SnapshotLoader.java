package io.berth.placement.snapshot;

import org.agrona.DirectBuffer;

/** Consumes the records of a snapshot in the order in which they were written. */
public interface SnapshotLoader {
    /**
     * Loads one complete record.
     *
     * @throws SnapshotException if the snapshot is invalid; discard the state machine then.
     */
    void onRecord(DirectBuffer buffer, int offset, int length);

    /** Returns whether the end record was read and the snapshot was verified. */
    boolean isDone();

    /** Returns the log position from the snapshot's header, or 0 before the header is read. */
    long logPosition();
}
