package io.berth.client.protocol;

/** A pool of call records, and the queue of calls that wait for a request slot. */
final class CallTable {
    private static final int INDEX_BITS = 21;

    private final Call[] calls;
    private final int[] free;
    private int freeCount;
    private int used;
    private Call head;
    private Call tail;
    private int waiting;

    CallTable(final int capacity) {
        calls = new Call[capacity];
        free = new int[capacity];
    }

    /** Returns a free record, or null if all are in use. */
    Call acquire() {
        final Call call;
        if (freeCount > 0) {
            call = calls[free[--freeCount]];
        } else if (used < calls.length) {
            call = new Call(used);
            calls[used++] = call;
        } else {
            return null;
        }
        call.generation++;
        call.callId = call.generation << INDEX_BITS | call.index;
        waiting++;
        return call;
    }

    /** Unlinks a finished call and frees its record. */
    void release(final Call call) {
        move(call, Call.State.FREE);
        call.slot = null;
        call.attachment = null;
        call.callId = 0;
        free[freeCount++] = call.index;
    }

    /** Changes the call's state and updates the queue and the counts to match. */
    void move(final Call call, final Call.State to) {
        if (call.state == Call.State.QUEUED) {
            unlink(call);
        }
        if (call.line != null) {
            call.line.onMove(call, to);
        }
        if (isWaiting(call.state) || call.state == Call.State.FREE) {
            waiting--;
        }
        call.state = to;
        if (isWaiting(to)) {
            waiting++;
        }
        if (to == Call.State.QUEUED) {
            link(call);
        }
    }

    /** Returns the open call with this id, or null. */
    Call find(final long callId) {
        final int index = (int) (callId & ((1L << INDEX_BITS) - 1));
        return index < used && callId > 0 && calls[index].callId == callId ? calls[index] : null;
    }

    /** Returns the call that has waited longest for a request slot, or null. */
    Call first() {
        return head;
    }

    /** Returns the number of calls that wait in this client, for any reason. */
    int waiting() {
        return waiting;
    }

    /** Returns the number of records allocated so far: the exclusive bound for {@link #at}. */
    int used() {
        return used;
    }

    Call at(final int index) {
        return calls[index];
    }

    static boolean isWaiting(final Call.State state) {
        return state == Call.State.RESOLVING
                || state == Call.State.QUEUED
                || state == Call.State.BACKOFF
                || state == Call.State.HELD;
    }

    private void link(final Call call) {
        call.previous = tail;
        call.next = null;
        if (tail == null) {
            head = call;
        } else {
            tail.next = call;
        }
        tail = call;
    }

    private void unlink(final Call call) {
        if (call.previous == null) {
            head = call.next;
        } else {
            call.previous.next = call.next;
        }
        if (call.next == null) {
            tail = call.previous;
        } else {
            call.next.previous = call.previous;
        }
        call.previous = null;
        call.next = null;
    }
}
