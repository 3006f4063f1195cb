package io.berth.cluster;

import io.berth.placement.snapshot.SnapshotLoader;
import org.agrona.DirectBuffer;

/** Offers each snapshot record to the taker, and passes the rest to the next loader. */
record RecordsBefore(Taker taker, SnapshotLoader next) implements SnapshotLoader {
    /** Returns true for a record that it has consumed. */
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
