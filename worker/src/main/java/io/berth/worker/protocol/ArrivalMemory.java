package io.berth.worker.protocol;

import io.berth.wire.PayloadLimits;
import java.util.ArrayList;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * The memory in which payloads are put together, within its budget (rule 42). That of a transfer
 * that is over stays for a while unless it is needed: one that was cut goes on from it, and that of
 * a whole one serves the next.
 */
final class ArrivalMemory {
    private static final long KEPT_NS = 30_000_000_000L;

    private final ArrayList<Arrival> over = new ArrayList<>();
    private long bytes;

    long bytes() {
        return bytes;
    }

    /** Gives it what has come of the same payload under an earlier placement, if that is here. */
    void resume(final Arrival arrival) {
        for (int i = 0; i < over.size(); i++) {
            if (over.get(i).isBeginningOf(arrival)) {
                final Arrival cut = over.remove(i);
                arrival.bytes = cut.bytes;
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
            if (over.get(i).isSpent() && spare >= 0 && spare <= arrival.length / 2) {
                arrival.bytes = over.remove(i).bytes;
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
            arrival.bytes = new UnsafeBuffer(new byte[arrival.length]);
        } catch (final OutOfMemoryError functionsHaveTheHeap) {
            return false;
        }
        bytes += arrival.length;
        return true;
    }

    void keep(final Arrival arrival) {
        if (arrival.bytes != null) {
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
