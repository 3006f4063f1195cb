package io.berth.placement.state;

import java.util.Arrays;

/**
 * All deadlines in (deadline, kind, index) order (rule 9). Each kind has its own heap, so that the
 * many deadlines of idle sandboxes do not slow down the short-lived ones of invocations.
 */
public final class DeadlineQueue {
    /** Deadline kinds, in the order of the constructor's arguments. */
    public static final int INVOCATION = 1;

    public static final int SANDBOX = 2;
    public static final int FUNCTION = 3;
    public static final int WORKER = 4;
    public static final int RESEND = 5;
    public static final int CLIENT = 6;
    public static final int SUSPECT = 7;
    public static final int DRAIN = 8;

    /** Result of {@link #takeDue} when nothing is due. */
    public static final long NONE = RecordTable.NONE;

    /** Result of {@link #takeDue} when it only re-sorted a postponed deadline: call it again. */
    public static final long PUT_RIGHT = -2;

    private static final int KIND_SHIFT = 32;

    /** The heaps, indexed by kind, from 1. */
    private final DeadlineHeap[] heaps;

    private final long[] firstKeys;

    /** The smallest key of all heaps, and the first kind that has it. */
    private long earliest = Long.MAX_VALUE;

    private int earliestKind;

    public DeadlineQueue(final DeadlineHeap... ofKinds) {
        heaps = new DeadlineHeap[ofKinds.length + 1];
        System.arraycopy(ofKinds, 0, heaps, 1, ofKinds.length);
        firstKeys = new long[heaps.length];
        Arrays.fill(firstKeys, Long.MAX_VALUE);
    }

    /** Returns an exclusive upper bound on the kinds. */
    public int kinds() {
        return heaps.length;
    }

    public DeadlineHeap ofKind(final int kind) {
        return heaps[kind];
    }

    /** Returns a lower bound on the earliest deadline, or {@link Long#MAX_VALUE} if none is set. */
    public long earliest() {
        return earliest;
    }

    /** Updates the cached minimum after this kind's heap has changed. */
    private void firstChanged(final int kind) {
        final long key = heaps[kind].firstKey();
        if (key == firstKeys[kind]) {
            return;
        }
        firstKeys[kind] = key;
        if (key < earliest || (key == earliest && kind < earliestKind)) {
            earliest = key;
            earliestKind = kind;
        } else if (kind == earliestKind) {
            findEarliest();
        }
    }

    private void findEarliest() {
        int first = 0;
        for (int kind = 1; kind < firstKeys.length; kind++) {
            if (firstKeys[kind] < firstKeys[first]) {
                first = kind;
            }
        }
        earliest = firstKeys[first];
        earliestKind = first;
    }

    /** Sets or moves the record's deadline of this kind. */
    public void set(final int kind, final int owner, final long atNs) {
        heaps[kind].set(owner, atNs);
        firstChanged(kind);
    }

    /** Cancels the record's deadline of this kind, if it has one. */
    public void cancel(final int kind, final int owner) {
        heaps[kind].cancel(owner);
        firstChanged(kind);
    }

    public boolean isSet(final int kind, final int owner) {
        return heaps[kind].deadlineNs(owner) != DeadlineHeap.NEVER;
    }

    /** Returns the record's deadline, which must be set. */
    public long deadlineNs(final int kind, final int owner) {
        return heaps[kind].deadlineNs(owner);
    }

    /**
     * Removes the earliest deadline if it is due.
     *
     * @return a value for {@link #kindOf} and {@link #ownerOf}, {@link #NONE} or {@link
     *     #PUT_RIGHT}.
     */
    public long takeDue(final long nowNs) {
        if (earliest > nowNs) {
            return NONE;
        }
        final int kind = earliestKind;
        final DeadlineHeap heap = heaps[kind];
        final int owner = heap.firstOwner();
        final boolean isTaken = heap.takeFirst();
        firstChanged(kind);
        return isTaken ? (long) kind << KIND_SHIFT | owner : PUT_RIGHT;
    }

    public static int kindOf(final long due) {
        return (int) (due >>> KIND_SHIFT);
    }

    public static int ownerOf(final long due) {
        return (int) due;
    }

    // ---- snapshot

    /** Appends a deadline from a snapshot to its heap. Returns false if it is invalid. */
    boolean restore(final int kind, final int owner, final long key, final long deadlineNs) {
        if (kind < 1 || kind >= heaps.length || !heaps[kind].restore(owner, key, deadlineNs)) {
            return false;
        }
        firstChanged(kind);
        return true;
    }

    void digest(final StateDigest digest) {
        for (int kind = 1; kind < heaps.length; kind++) {
            digest.add(heaps[kind].digest());
        }
    }
}
