package io.berth.client.loans;

import io.berth.schemas.protocol.ServerReport;
import io.berth.wire.ServerAddress;
import io.berth.wire.ServerLimits;
import io.berth.wire.StickyKey;

/** A server, and the client's loan of its slots. {@link Borrowing}'s lock guards the fields. */
public final class LentServer {
    final Borrower borrower;
    final long id;

    /** What keys are hashed with. */
    long home;

    /** The server's slots, or 0 while it is out of service or lacks the borrower's model. */
    int slots;

    int weight = 1;

    long granted;
    long returned;
    long due;
    long requests;
    int busy;

    /** The slots of the current grant, which may be used once whatever the balancer recalls. */
    int fresh;

    /** The requests that wait for this server because of their keys. */
    int needed;

    /** The requests with a ticket that take only this server for now. */
    int awaited;

    /** The fewest idle slots since surplus ones were last returned. */
    int lowestIdle;

    long grantedNs = Long.MIN_VALUE;

    /** Orders equally busy servers by their weights, and then by their last requests. */
    long turn;

    long usedAt;

    /** The balancer knows all of the loan once it has acknowledged a higher stamp. */
    long changedAfter = -1;

    ServerReport report = ServerReport.NONE;

    /** Whether the last request could not connect, and whether a worker could afterwards. */
    boolean isUnreachable;

    boolean isReachedByWorker;

    private final SharedServer shared;

    LentServer(final Borrower borrower, final long id, final SharedServer shared) {
        this.borrower = borrower;
        this.id = id;
        this.shared = shared;
    }

    void describe(final String code) {
        final ServerAddress described = ServerAddress.ofCode(code);
        if (!described.equals(shared.address)) {
            shared.address = described;
        }
        home = StickyKey.hash(described.url());
    }

    int held() {
        return (int) (granted - returned);
    }

    int idle() {
        return held() - busy;
    }

    public SharedServer shared() {
        return shared;
    }

    /** Returns N of the name {@code server-N}, by which everybody may know the server. */
    public int number() {
        return ServerLimits.numberOf(id);
    }

    /** Returns whether the client holds any of its slots, which may be out of date at once. */
    public boolean isHeld() {
        return granted != returned;
    }

    /** Returns the function's timeout. */
    public long timeoutNs() {
        return borrower.timeoutNs;
    }

    /** Returns whether every request must be closed, because its slot is about to be lent again. */
    public boolean isOver(final long nowNs) {
        return nowNs >= borrower.fenceNs;
    }
}
