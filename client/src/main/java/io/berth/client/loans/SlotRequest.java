package io.berth.client.loans;

import io.berth.client.protocol.EndReason;
import io.berth.client.protocol.Rejection;

/**
 * A request's wish for a slot. If it has to wait, exactly one of its methods is called, unless it
 * is withdrawn first. They run on any thread and under a lock, so they may only hand over.
 */
public abstract class SlotRequest {
    /** The hash of its sticky key, or 0. */
    final long keyHash;

    final long waitNs;
    final boolean mayWait;

    /** Where it waits, or null. */
    Borrower borrower;

    long arrivedNs;

    /** The stamp of the first message that has counted it, or 0. */
    long stamp;

    /** The server that it waits for because of its key, or null if any will do. */
    LentServer home;

    /** How many of its key's homes it has given up. */
    int rank;

    int retries;

    /** When it asks its home again, or gives it up for lack of a response. */
    long retryAtNs;

    /**
     * @param waitNs how long it waits for a slot, unless the servers have a timeout for that.
     * @param mayWait whether it also waits at a limit, and while no server is healthy.
     */
    protected SlotRequest(final long keyHash, final long waitNs, final boolean mayWait) {
        this.keyHash = keyHash;
        this.waitNs = waitNs;
        this.mayWait = mayWait;
    }

    /** It has a slot of this server, which it must {@link Borrowing#release}. */
    protected abstract void onSlot(LentServer server);

    protected abstract void onRefusal(EndReason reason, Rejection details);

    /** The function's slots are not lent to this client, so a worker has to send the request. */
    protected abstract void onNotLent();
}
