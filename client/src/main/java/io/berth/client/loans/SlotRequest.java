package io.berth.client.loans;

import io.berth.client.protocol.EndReason;
import io.berth.client.protocol.Rejection;
import io.berth.schemas.protocol.RejectReason;

/**
 * A request's wish for a slot. If it has to wait, exactly one of its methods is called, unless it
 * is withdrawn first. They run on any thread and under a lock, so they may only hand over.
 */
public abstract class SlotRequest {
    /** As the time to wait for a home: try up to three of them, and wait for none. */
    public static final long NO_HOME_WAIT = -1;

    /** The hash of its sticky key, or 0. */
    final long keyHash;

    final long homeWaitNs;
    final long waitNs;
    final boolean mayWait;

    /** Where it waits, or null. */
    Borrower borrower;

    long arrivedNs;

    /** The stamp of the first message that has counted it, or 0. */
    long stamp;

    /** The server that it waits for because of its key, or null if any will do. */
    LentServer home;

    /** The server that it prefers while it has a ticket, or null. */
    LentServer preferred;

    /** Whether it takes no other server than the preferred one yet. */
    boolean insists;

    /** The requests of its lane that this client had queued before it. */
    int ahead;

    RejectReason cause = RejectReason.NONE;

    /** How many of its key's homes it has given up. */
    int rank;

    int retries;

    /** When it asks its home again, or gives it up for lack of a response. */
    long retryAtNs;

    /**
     * @param homeWaitNs how long it waits for the first home of its key, which only a pool allows.
     * @param waitNs how long it waits for a slot, unless the servers have a timeout for that.
     * @param mayWait whether it also waits at a limit, and while no server is healthy.
     */
    protected SlotRequest(
            final long keyHash, final long homeWaitNs, final long waitNs, final boolean mayWait) {
        this.homeWaitNs = homeWaitNs;
        this.keyHash = keyHash;
        this.waitNs = waitNs;
        this.mayWait = mayWait;
    }

    protected final int ahead() {
        return ahead;
    }

    /** Returns what the request has waited for, or NONE if it had no ticket. */
    protected final RejectReason cause() {
        return cause;
    }

    /** Returns the home that the request has asked a pool for, or null. */
    protected final LentServer preferred() {
        return preferred;
    }

    /** It has a slot of this server, which it must {@link Borrowing#release}. */
    protected abstract void onSlot(LentServer server);

    protected abstract void onRefusal(EndReason reason, Rejection details);

    /** The function's slots are not lent to this client, so a worker has to send the request. */
    protected abstract void onNotLent();
}
