package io.berth.client.protocol;

import java.util.BitSet;

/**
 * The request slots of the current client id. Free slots are reused in FIFO order, which delays
 * each slot's reuse as long as possible.
 */
final class SlotTable {
    private final RequestSlot[] slots;
    private final int[] freeRing;

    /** The slots that may have a timer or an unsent message. A front end has 4,096, mostly free. */
    private final BitSet watched;

    private int freeHead;
    private int freeCount;
    private int granted;

    SlotTable(final int capacity) {
        slots = new RequestSlot[capacity];
        freeRing = new int[capacity];
        watched = new BitSet(capacity);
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
        watched.clear();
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

    /** Whether a slot may be used without a call. A quarter of the slots is left for calls. */
    boolean hasSurplus() {
        return freeCount > granted / 4;
    }

    int free() {
        return freeCount;
    }

    RequestSlot takeFree() {
        final RequestSlot slot = slots[freeRing[freeHead]];
        freeHead = freeHead + 1 == freeRing.length ? 0 : freeHead + 1;
        freeCount--;
        watch(slot);
        return slot;
    }

    /** Includes the slot in {@link #nextWatched} until it is at rest. */
    void watch(final RequestSlot slot) {
        watched.set(slot.index);
    }

    /** Returns the first slot from this index on that is not at rest, or null if there is none. */
    RequestSlot nextWatched(final int from) {
        for (int i = watched.nextSetBit(from); i >= 0; i = watched.nextSetBit(i + 1)) {
            if (!slots[i].isAtRest()) {
                return slots[i];
            }
            watched.clear(i);
        }
        assert missesNone();
        return null;
    }

    private boolean missesNone() {
        for (int i = 0; i < granted; i++) {
            if (!watched.get(i) && !slots[i].isAtRest()) {
                return false;
            }
        }
        return true;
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
