package io.berth.client.loans;

import io.berth.wire.StickyKey;
import java.util.ArrayList;
import java.util.List;

/** The requests of one borrower that wait for the home of their sticky key (rule 73). */
final class KeyedRequests {
    private static final int HOMES = 3;
    private static final int RETRIES = 4;
    private static final long FIRST_RETRY_NS = 1_000_000L;

    /** Without a response in this time, there is no leader to ask for any home. */
    private static final long RESPONSE_NS = 250_000_000L;

    final List<SlotRequest> waiting = new ArrayList<>();
    private final Borrower borrower;

    KeyedRequests(final Borrower borrower) {
        this.borrower = borrower;
    }

    /**
     * Returns the request's next home that has a slot at hand. Otherwise the request waits for a
     * home, or in the queue, and this returns null.
     */
    LentServer place(final SlotRequest request, final long nowNs) {
        if (!borrower.knowsServers) {
            await(request, null, nowNs);
            return null;
        }
        if (request.homeWaitNs != SlotRequest.NO_HOME_WAIT) {
            request.preferred = borrower.homes.homeOf(request.keyHash);
            return borrower.takeAny(request, nowNs);
        }
        for (; request.rank < HOMES && borrower.waiting.isEmpty(); request.rank++) {
            final LentServer home = homeOf(request);
            if (home != null && home.needed == 0 && borrower.mayUse(home, nowNs)) {
                return home;
            }
            if (home != null && home.busy + home.needed < home.slots) {
                request.retries = 0;
                // The balancer would take an idle slot whose turn is over for the one that is
                // needed.
                borrower.returnSpent(home, nowNs);
                await(request, home, nowNs);
                return null;
            }
        }
        return borrower.takeAny(request, nowNs);
    }

    /** Returns the server in service that has the request's rank for its key, or null. */
    private LentServer homeOf(final SlotRequest request) {
        LentServer best = null;
        long bestScore = Long.MAX_VALUE;
        for (int round = 0; round <= request.rank; round++) {
            final long below = bestScore;
            best = null;
            bestScore = Long.MIN_VALUE;
            for (final LentServer server : borrower.servers) {
                final long score = StickyKey.score(request.keyHash, server.home);
                if (server.slots > 0 && score < below && score >= bestScore) {
                    best = server;
                    bestScore = score;
                }
            }
        }
        return best;
    }

    private void await(final SlotRequest request, final LentServer home, final long nowNs) {
        request.borrower = borrower;
        request.home = home;
        waiting.add(request);
        if (home != null) {
            home.needed++;
        }
        ask(request, nowNs);
    }

    private void ask(final SlotRequest request, final long nowNs) {
        request.stamp = borrower.nextStamp();
        request.retryAtNs = nowNs + RESPONSE_NS;
        borrower.dueAt(request.retryAtNs);
        borrower.sendAt(nowNs);
    }

    boolean remove(final SlotRequest request) {
        final boolean waited = waiting.remove(request);
        if (waited && request.home != null) {
            request.home.needed--;
        }
        request.home = null;
        return waited;
    }

    /** Gives the server's idle slots to those who wait for it. */
    void serve(final LentServer server, final long nowNs) {
        for (int i = 0; server.needed > 0 && borrower.mayUse(server, nowNs); ) {
            final SlotRequest request = waiting.get(i);
            if (request.home == server) {
                remove(request);
                borrower.hand(request, server, nowNs);
            } else {
                i++;
            }
        }
    }

    /** Applies the balancer's word on a server, or on all of them if {@code server} is null. */
    void onResponse(
            final LentServer server, final long stamp, final boolean mayRetry, final long nowNs) {
        for (final SlotRequest request : waiting.isEmpty() ? waiting : List.copyOf(waiting)) {
            if (request.home != server || request.stamp == 0 || request.stamp > stamp) {
                continue;
            }
            if (mayRetry && request.retries < RETRIES) {
                request.stamp = 0;
                request.retryAtNs = nowNs + (FIRST_RETRY_NS << request.retries++);
                borrower.dueAt(request.retryAtNs);
            } else {
                moveOn(request, server == null ? 0 : 1, nowNs);
            }
        }
    }

    void poll(final long nowNs) {
        for (final SlotRequest request : waiting.isEmpty() ? waiting : List.copyOf(waiting)) {
            if (nowNs < request.retryAtNs) {
                borrower.dueAt(request.retryAtNs);
            } else if (request.stamp == 0) {
                ask(request, nowNs);
            } else {
                remove(request);
                handIfAny(request, borrower.takeAny(request, nowNs), nowNs);
            }
        }
    }

    private void moveOn(final SlotRequest request, final int ranks, final long nowNs) {
        remove(request);
        request.rank += ranks;
        handIfAny(request, place(request, nowNs), nowNs);
    }

    private void handIfAny(final SlotRequest request, final LentServer server, final long nowNs) {
        if (server != null) {
            borrower.hand(request, server, nowNs);
        }
    }
}
