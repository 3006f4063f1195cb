package io.berth.proof.bookings;

import io.berth.proof.load.LoadCall;
import java.util.function.Consumer;
import org.agrona.collections.Long2LongCounterMap;
import org.agrona.collections.LongArrayList;

/** The bookings that a client is seen to have: tokens that have given it a second result. */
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

    /** When there were so many, on {@link System#nanoTime()}. */
    synchronized long reachedNs(final int count) {
        return seenNs.getLong(count - 1);
    }
}
