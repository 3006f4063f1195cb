package io.berth.client.protocol;

/**
 * Counts the waiting calls of one function and the open requests that may bring them a booking. A
 * call needs no request of its own while the open ones cover all calls, because a request outlives
 * a call that an existing booking has served.
 *
 * <p>Calls with {@code mayWait} and calls without are counted apart. Each of the latter is always
 * covered by a request that the balancer has admitted under the limits, so they count against
 * those.
 */
final class RequestCover {
    final boolean mayWait;

    private int waiting;
    private int held;
    private int asking;

    /** The least urgent priority of the open requests. */
    private int askedPriority;

    /** When there was last no request more than calls. */
    private long neededNs = Long.MIN_VALUE;

    /** Requests wait for long, so a single one asks for all calls that may wait. */
    private boolean isFull;

    RequestCover(final boolean mayWait) {
        this.mayWait = mayWait;
    }

    boolean hasWaiting() {
        return waiting > 0;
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
        asking++;
    }

    /** A request has a placement, or is over. Returns whether a held call needs its own now. */
    boolean requestClosed() {
        asking--;
        isFull &= asking > 0 || held > 0;
        return asking < needed();
    }

    /** A request was placed at once. Returns whether it is news that there is room. */
    boolean hasRoom() {
        final boolean wasFull = isFull;
        isFull = false;
        return wasFull;
    }

    /** Whether the balancer may serve an open request later than one of this priority. */
    boolean isUrgent(final int priority) {
        return priority < askedPriority;
    }

    /** Whether no waiting call needs another request. */
    boolean isCovered(final long nowNs) {
        if (asking <= waiting) {
            neededNs = nowNs;
        }
        return asking >= needed();
    }

    /**
     * Whether a request that has had neither placement nor call since then is still of use.
     *
     * @param isQueued whether the balancer has said that it waits.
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
