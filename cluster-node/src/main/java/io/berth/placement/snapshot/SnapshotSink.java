package io.berth.placement.snapshot;

import org.agrona.DirectBuffer;

/** Receives the records of a snapshot, one complete message of at most 8 KiB per call. */
@FunctionalInterface
public interface SnapshotSink {
    /** The bytes are valid during the call only. */
    void onRecord(DirectBuffer buffer, int offset, int length);

    /** Marks a moment in long work without records, at which a background writer may rest. */
    default void onProgress() {}
}
