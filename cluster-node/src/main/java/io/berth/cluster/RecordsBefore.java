package io.berth.cluster;

import io.berth.placement.snapshot.SnapshotLoader;
import org.agrona.DirectBuffer;

/** Takes the records that are not the state machine's out of a snapshot, and hands on the rest. */
record RecordsBefore(Taker taker, SnapshotLoader next) implements SnapshotLoader {
    /** Says whether it has taken a record. */
    interface Taker {
        boolean take(DirectBuffer buffer, int offset, int length);
    }

    @Override
    public void onRecord(final DirectBuffer buffer, final int offset, final int length) {
        if (!taker.take(buffer, offset, length)) {
            next.onRecord(buffer, offset, length);
        }
    }

    @Override
    public boolean isDone() {
        return next.isDone();
    }

    @Override
    public long logPosition() {
        return next.logPosition();
    }
}
