package io.berth.placement;

import io.berth.placement.message.ClientMessages.Placed;
import io.berth.placement.message.EgressMessage;
import io.berth.placement.message.WorkerMessages.StartSandbox;
import io.berth.placement.message.WorkerMessages.StopSandbox;

/** Remembers what a worker is to do next, oldest first, and allocates nothing. */
final class MessageRing extends LastToken {
    static final int START = 1;
    static final int STOP = 2;
    static final int RUN = 3;
    private static final int LENGTH = 1 << 10;

    private final int[] kinds = new int[LENGTH];
    private final long[] sandboxes = new long[LENGTH];
    private final long[] tokens = new long[LENGTH];
    private final int[] slots = new int[LENGTH];
    private int first;
    private int size;
    long starts;
    long stops;
    long runs;

    boolean isEmpty() {
        return size == 0;
    }

    int kind() {
        return kinds[first];
    }

    long sandboxId() {
        return sandboxes[first];
    }

    long runToken() {
        return tokens[first];
    }

    int requestSlot() {
        return slots[first];
    }

    void drop() {
        first = (first + 1) % LENGTH;
        size--;
    }

    private void add(final int kind, final long sandbox, final long ofToken, final int slot) {
        final int at = (first + size) % LENGTH;
        kinds[at] = kind;
        sandboxes[at] = sandbox;
        tokens[at] = ofToken;
        slots[at] = slot;
        size++;
    }

    @Override
    public void send(final EgressMessage message) {
        if (message instanceof Placed placed) {
            runs++;
            add(RUN, placed.sandboxId, placed.token, placed.requestSlot);
        } else if (message instanceof StartSandbox start) {
            starts++;
            add(START, start.sandboxId, 0, 0);
        } else if (message instanceof StopSandbox stop) {
            stops++;
            add(STOP, stop.sandboxId, 0, 0);
        }
    }
}
