package io.berth.proof.bookings;

import io.berth.proof.load.LoadCall;
import java.util.function.Consumer;
import org.agrona.collections.Long2LongCounterMap;
import org.agrona.collections.LongArrayList;

/** Counts a client's bookings. A token counts as a booking once it has produced two results. */
final class UsedBookings implements Consumer<LoadCall> {
    private final Long2LongCounterMap results = new Long2LongCounterMap(0);
    private final LongArrayList seenNs = new LongArrayList();

    @Override
    public synchronized void accept(final LoadCall call) {
        if (results.incrementAndGet(call.token()) == 2) {
            seenNs.addLong(call.endNs());
        }
    }

    synchronized int count() {
        return seenNs.size();
    }

    /** Returns the {@link System#nanoTime()} at which the client reached {@code count} bookings. */
    synchronized long reachedNs(final int count) {
        return seenNs.getLong(count - 1);
    }
}
