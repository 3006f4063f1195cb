package io.berth.client.protocol;

/**
 * The request slots of the current client id. Free slots are reused in FIFO order, which delays
 * each slot's reuse as long as possible.
 */
final class SlotTable {
    private final RequestSlot[] slots;
    private final int[] freeRing;
    private int freeHead;
    private int freeCount;
    private int granted;

    SlotTable(final int capacity) {
        slots = new RequestSlot[capacity];
        freeRing = new int[capacity];
        for (int i = 0; i < capacity; i++) {
            slots[i] = new RequestSlot(i);
            slots[i].clearRequest();
        }
    }

    /** Resets all slots for a new client id, so that each starts again at sequence 1. */
    void reset() {
        granted = 0;
        freeCount = 0;
        freeHead = 0;
        for (final RequestSlot slot : slots) {
            slot.reset();
        }
    }

    /** Makes the first {@code count} slots usable. The number of granted slots never shrinks. */
    void grant(final int count) {
        final int usable = Math.min(count, slots.length);
        while (granted < usable) {
            addFree(slots[granted++]);
        }
    }

    /** Returns the number of granted slots: the exclusive bound for {@link #at}. */
    int granted() {
        return granted;
    }

    /** Returns the slot, or null if it was not granted. */
    RequestSlot find(final int index) {
        return index >= 0 && index < granted ? slots[index] : null;
    }

    RequestSlot at(final int index) {
        return slots[index];
    }

    boolean hasFree() {
        return freeCount > 0;
    }

    RequestSlot takeFree() {
        final RequestSlot slot = slots[freeRing[freeHead]];
        freeHead = freeHead + 1 == freeRing.length ? 0 : freeHead + 1;
        freeCount--;
        return slot;
    }

    /** Makes a slot without an open request available again, unless it is retired. */
    void addFree(final RequestSlot slot) {
        if (!slot.retired) {
            final int position = freeHead + freeCount;
            freeRing[position >= freeRing.length ? position - freeRing.length : position] =
                    slot.index;
            freeCount++;
        }
    }
}
