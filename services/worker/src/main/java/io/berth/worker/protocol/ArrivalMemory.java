package io.berth.worker.protocol;

import io.berth.wire.PayloadLimits;
import java.util.ArrayList;
import org.agrona.MutableDirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Manages the buffers in which payloads are reassembled, within a budget (rule 42). The buffer of a
 * finished transfer is kept for a while: an interrupted transfer can resume from it, and the buffer
 * of a complete one is reused.
 */
final class ArrivalMemory {
    private static final long KEPT_NS = 30_000_000_000L;

    private final ArrayList<Arrival> over = new ArrayList<>();
    private final ArrayList<Arrival> lent = new ArrayList<>();

    /** Each function's share of the buffers that are being filled or are lent. */
    private final MemoryShares shares = new MemoryShares();

    private long bytes;

    long bytes() {
        return bytes;
    }

    /** Checks the function's memory share, ignoring length so that long payloads don't starve. */
    boolean isWithinShare(final Arrival arrival) {
        return shares.holdsNothing(arrival.slot)
                || shares.allowsMore(arrival.slot, PayloadLimits.REASSEMBLY - PayloadLimits.WHOLE);
    }

    /** Resumes from the bytes of the same payload received under an earlier placement, if any. */
    void resume(final Arrival arrival) {
        for (int i = 0; i < over.size(); i++) {
            if (over.get(i).isBeginningOf(arrival) && isWithinShare(arrival)) {
                final Arrival cut = over.remove(i);
                give(arrival, cut.bytes);
                arrival.window = cut.window;
                return;
            }
        }
    }

    /**
     * @return whether a buffer for the whole payload was assigned.
     */
    boolean provide(final Arrival arrival) {
        for (int i = 0; i < over.size(); i++) {
            final int spare = over.get(i).bytes.capacity() - arrival.length;
            if (over.get(i).isWhole() && spare >= 0 && spare <= arrival.length / 2) {
                give(arrival, over.remove(i).bytes);
                return true;
            }
        }
        while (bytes + arrival.length > PayloadLimits.REASSEMBLY) {
            if (over.isEmpty()) {
                return false;
            }
            forget(over.remove(0));
        }
        try {
            give(arrival, new UnsafeBuffer(new byte[arrival.length]));
        } catch (final OutOfMemoryError functionsHaveTheHeap) {
            return false;
        }
        bytes += arrival.length;
        return true;
    }

    private void give(final Arrival arrival, final MutableDirectBuffer room) {
        arrival.bytes = room;
        shares.add(arrival.slot, room.capacity());
    }

    void keep(final Arrival arrival) {
        if (arrival.isLent()) {
            lent.add(arrival);
        } else if (arrival.bytes != null) {
            takeBack(arrival);
        }
    }

    /**
     * @return whether any lent buffer was reclaimed.
     */
    boolean collectLoans() {
        final int before = lent.size();
        for (int i = before - 1; i >= 0; i--) {
            if (!lent.get(i).isLent() || lent.get(i).isForsaken()) {
                takeBack(lent.remove(i));
            }
        }
        return lent.size() < before;
    }

    private void takeBack(final Arrival arrival) {
        shares.add(arrival.slot, -arrival.bytes.capacity());
        if (arrival.isLent()) {
            forget(arrival); // a late reader must not find another call's payload there
        } else {
            over.add(arrival);
        }
    }

    private void forget(final Arrival arrival) {
        bytes -= arrival.bytes.capacity();
        arrival.bytes = null;
    }

    void poll(final long nowNs) {
        while (!over.isEmpty() && nowNs - over.get(0).movedNs >= KEPT_NS) {
            forget(over.remove(0));
        }
    }
}
