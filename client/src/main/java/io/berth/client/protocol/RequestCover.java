package io.berth.client.protocol;

/**
 * Counts one function's waiting calls and the open requests that may return bookings for them. A
 * request stays open when an existing booking serves its call, so it can cover a later call, which
 * then needs no request of its own.
 *
 * <p>Calls with and without {@code mayWait} are counted separately. Each call without it is always
 * covered by a request that the cluster has admitted, so it counts against the limits.
 */
final class RequestCover {
    final boolean mayWait;

    /** The calls that wait at their workers, and so need no request. */
    int pipelined;

    private int waiting;
    private int held;
    private int asking;

    /** The least urgent priority of the open requests. */
    private int askedPriority;

    /** The most urgent priority of the open requests. */
    private int highestPriority;

    /** The last time at which every open request was needed by a waiting call. */
    private long neededNs = Long.MIN_VALUE;

    /** The function has no free capacity, so one request covers all calls that may wait. */
    private boolean isFull;

    RequestCover(final boolean mayWait) {
        this.mayWait = mayWait;
    }

    boolean hasWaiting() {
        return waiting > 0;
    }

    int backlog() {
        return waiting + pipelined;
    }

    boolean isAsking() {
        return asking > 0;
    }

    boolean outranksAll(final int priority) {
        return asking > 0 && priority < highestPriority;
    }

    boolean lacksRequests() {
        return asking < needed();
    }

    boolean hasHeld() {
        return held > 0;
    }

    void waitingChanged(final int by) {
        waiting += by;
    }

    void heldChanged(final int by) {
        held += by;
    }

    void requestOpened(final int priority) {
        askedPriority = asking == 0 ? priority : Math.max(askedPriority, priority);
        highestPriority = asking == 0 ? priority : Math.min(highestPriority, priority);
        asking++;
    }

    /** Counts a request as placed or finished. Returns whether a held call needs a request now. */
    boolean requestClosed() {
        asking--;
        isFull &= asking > 0 || held > 0;
        return lacksRequests();
    }

    /** Records an immediate placement. Returns whether the function was considered full before. */
    boolean hasRoom() {
        final boolean wasFull = isFull;
        isFull = false;
        return wasFull;
    }

    /** Whether a call of this priority outranks an open request, and so needs its own request. */
    boolean isUrgent(final int priority) {
        return priority < askedPriority;
    }

    /** Whether the open requests are enough for all waiting calls. */
    boolean isCovered(final long nowNs) {
        if (asking <= waiting) {
            neededNs = nowNs;
        }
        return asking >= needed();
    }

    /**
     * Whether to keep a request that has had neither a placement nor a call since {@code sinceNs}.
     * {@code isQueued} is whether the cluster has reported it as queued.
     */
    boolean isOfUse(final long sinceNs, final boolean isQueued) {
        final boolean wereAllNeeded = asking <= waiting || neededNs > sinceNs;
        isFull |= mayWait && wereAllNeeded && isQueued;
        return wereAllNeeded && (!mayWait || asking <= Math.max(1, needed()));
    }

    private int needed() {
        return isFull ? 1 : waiting;
    }
}
