package io.berth.worker.protocol;

import io.berth.wire.PayloadLimits;
import java.util.ArrayList;
import org.agrona.MutableDirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * The memory in which payloads are put together and wait for their sandboxes, within its budget
 * (rule 42). That of a transfer that is over stays for a while unless it is needed: one that was
 * cut goes on from it, and that of a whole one serves the next.
 */
final class ArrivalMemory {
    private static final long KEPT_NS = 30_000_000_000L;

    private final ArrayList<Arrival> over = new ArrayList<>();
    private final ArrayList<Arrival> lent = new ArrayList<>();

    /** Of what is under way or lent. */
    private final Shares shares = new Shares();

    private long bytes;

    long bytes() {
        return bytes;
    }

    /** Whatever its length, so that short payloads of a function do not pass its long ones. */
    boolean isWithinShare(final Arrival arrival) {
        return shares.holdsNothing(arrival.slot)
                || shares.allowsMore(arrival.slot, PayloadLimits.REASSEMBLY - PayloadLimits.WHOLE);
    }

    /** Gives it what has come of the same payload under an earlier placement, if that is here. */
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
     * @return whether it has room for all its payload now.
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
     * @return whether memory that was lent is free again.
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
