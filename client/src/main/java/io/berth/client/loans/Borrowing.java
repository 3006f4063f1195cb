package io.berth.client.loans;

import io.berth.client.protocol.EndReason;
import io.berth.client.protocol.LoanProtocol;
import io.berth.schemas.protocol.LoanDecoder;
import io.berth.schemas.protocol.ServerReport;
import io.berth.wire.ServerLimits;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.agrona.collections.Long2ObjectHashMap;

/**
 * The slots of servers that one client borrows, for all functions (rule 76). It has no I/O, clock
 * or thread. Any thread may take and release slots, and the client's thread exchanges the messages.
 */
public final class Borrowing implements LoanProtocol {
    private final Runnable wake;
    private final BorrowWriter writer = new BorrowWriter();

    /** The borrowers that take new requests. */
    private final Map<PoolLane, Borrower> current = new HashMap<>();

    /** These and the former ones, which still have requests to end and slots to return. */
    private final Long2ObjectHashMap<Borrower> byHandle = new Long2ObjectHashMap<>();

    private final List<Borrower> all = new ArrayList<>();
    private final Long2ObjectHashMap<SharedServer> servers = new Long2ObjectHashMap<>();

    /** The functions that are called through workers, with the time at which to ask again. */
    private final Map<String, Long> unlent = new ConcurrentHashMap<>();

    private long handles;
    private boolean isClosed;
    private volatile boolean isLevelTooLow;
    private volatile long dueNs = Long.MAX_VALUE;

    /** {@code wake} makes the client's thread call {@link #poll}. */
    public Borrowing(final Runnable wake) {
        this.wake = wake;
    }

    /** Returns false if the function's requests are known to need a worker. */
    public boolean mayBorrow(final String function, final long nowNs) {
        final Long untilNs = unlent.isEmpty() ? null : unlent.get(function);
        if (untilNs != null && nowNs >= untilNs) {
            unlent.remove(function, untilNs);
        }
        return !isLevelTooLow && (untilNs == null || nowNs >= untilNs);
    }

    /**
     * Takes a slot for a request.
     *
     * @return the server, or null if the request is told later.
     */
    public LentServer take(final PoolLane lane, final SlotRequest request, final long nowNs) {
        final LentServer server;
        final boolean isDue;
        synchronized (this) {
            request.arrivedNs = nowNs;
            if (isClosed) {
                Borrower.refuse(request, EndReason.CLIENT_CLOSED);
                return null;
            }
            final Borrower borrower = borrowerOf(lane);
            server = borrower.take(request, nowNs);
            isDue = advance(borrower);
        }
        wakeIf(isDue);
        return server;
    }

    /** Ends a request's wait. Returns false if it has been told its outcome already. */
    public boolean withdraw(final SlotRequest request, final long nowNs) {
        final boolean isDue;
        synchronized (this) {
            final Borrower borrower = request.borrower;
            if (borrower == null) {
                return false;
            }
            borrower.withdraw(request, nowNs);
            isDue = advance(borrower);
        }
        wakeIf(isDue);
        return true;
    }

    /**
     * Frees a slot, once its server is done with the request.
     *
     * @param tookNs how long the server had the request, or -1 if it never got it.
     * @param isWhole whether the server has sent a whole response.
     */
    public void release(
            final LentServer server,
            final long tookNs,
            final boolean isWhole,
            final ServerReport report,
            final long nowNs) {
        final boolean isDue;
        synchronized (this) {
            server.borrower.release(server, tookNs, isWhole, report, nowNs);
            isDue = advance(server.borrower);
        }
        wakeIf(isDue);
    }

    /** Has workers send the function's requests for a while, because they reach its servers. */
    public synchronized void leaveToWorkers(
            final String function, final long forNs, final long nowNs) {
        unlent.put(function, nowNs + forNs);
        for (final Borrower borrower : current.values()) {
            if (borrower.lane.function().equals(function)) {
                borrower.takeWaiting(nowNs).forEach(SlotRequest::onNotLent);
            }
        }
    }

    /** Returns whether the slot's server has failed to connect although a worker has reached it. */
    public synchronized boolean isOnlyUnreachableHere(final LentServer server) {
        return server.isUnreachable && server.isReachedByWorker;
    }

    SharedServer share(final long serverId) {
        final SharedServer shared =
                servers.computeIfAbsent(serverId, (long id) -> new SharedServer());
        shared.loans++;
        return shared;
    }

    void unshare(final LentServer server) {
        if (--server.shared().loans == 0) {
            servers.remove(server.id);
        }
    }

    private Borrower borrowerOf(final PoolLane lane) {
        Borrower borrower = current.get(lane);
        if (borrower == null) {
            borrower = new Borrower(this, lane, ++handles);
            current.put(lane, borrower);
            byHandle.put(borrower.handle, borrower);
            all.add(borrower);
        }
        return borrower;
    }

    /** Has a new borrower take the function's requests, including those that wait. */
    void replace(final Borrower borrower, final long nowNs) {
        current.remove(borrower.lane, borrower);
        for (final SlotRequest request : borrower.takeWaiting(nowNs)) {
            final Borrower next = borrowerOf(borrower.lane);
            next.enqueue(request, nowNs);
            advance(next);
        }
    }

    /** Returns whether the borrower is due before the client's thread would wake. */
    private boolean advance(final Borrower borrower) {
        final boolean isEarlier = borrower.dueNs < dueNs;
        if (isEarlier) {
            dueNs = borrower.dueNs;
        }
        return isEarlier;
    }

    private void wakeIf(final boolean isDue) {
        if (isDue) {
            wake.run();
        }
    }

    // ---- on the client's thread

    @Override
    public long nextWakeNs() {
        return dueNs;
    }

    @Override
    public int poll(final long nowNs, final Session session) {
        final boolean isTooLow =
                session.featureLevel() != 0 && session.featureLevel() < ServerLimits.POOL_LEVEL;
        if (isLevelTooLow != isTooLow) {
            isLevelTooLow = isTooLow;
        }
        return nowNs < dueNs ? 0 : pollAll(nowNs, session);
    }

    private synchronized int pollAll(final long nowNs, final Session session) {
        int work = 0;
        dueNs = Long.MAX_VALUE;
        for (int i = all.size() - 1; i >= 0; i--) {
            final Borrower borrower = all.get(i);
            if (isLevelTooLow) {
                borrower.takeWaiting(nowNs).forEach(SlotRequest::onNotLent);
            }
            work += nowNs < borrower.dueNs ? 0 : borrower.poll(nowNs, session, writer);
            if (borrower.isSpent(nowNs)) {
                current.remove(borrower.lane, borrower);
                byHandle.remove(all.remove(i).handle);
                borrower.servers.forEach(this::unshare);
            } else {
                advance(borrower);
            }
        }
        return work;
    }

    @Override
    public synchronized void onLoan(final long nowNs, final LoanDecoder message) {
        final Borrower borrower = byHandle.get(message.handle());
        if (borrower != null) {
            borrower.onLoan(message, nowNs);
            advance(borrower);
        }
    }

    @Override
    public synchronized void resync(final long nowNs) {
        for (final Borrower borrower : all) {
            borrower.resync(nowNs);
            advance(borrower);
        }
    }

    @Override
    public synchronized void close(final long nowNs, final Session session) {
        isClosed = true;
        all.forEach(borrower -> borrower.close(nowNs, session, writer));
        all.clear();
        byHandle.clear();
    }
}
