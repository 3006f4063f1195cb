package io.berth.client.loans;

import io.berth.wire.StickyKey;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * The queued requests of one borrower that prefer the home of their key (rule 77). Each insists on
 * it for a while, and may later overtake others by as much. {@link Borrowing}'s lock guards it.
 */
final class HomeWaits {
    private final Borrower borrower;

    /** The oldest first. */
    private final Set<SlotRequest> insisting = new LinkedHashSet<>();

    private int preferring;

    /** By how much a request may overtake another. */
    private long reachNs;

    HomeWaits(final Borrower borrower) {
        this.borrower = borrower;
    }

    boolean isEmpty() {
        return preferring == 0;
    }

    /** Returns the key's home, or null if no server is in service. Larger servers get more keys. */
    LentServer homeOf(final long keyHash) {
        LentServer best = null;
        double bestScore = 0;
        for (int i = 0; i < borrower.servers.size(); i++) {
            final LentServer server = borrower.servers.get(i);
            final double uniform =
                    ((StickyKey.score(keyHash, server.home) >>> 12) + 0.5) / (1L << 52);
            final double score = server.slots * server.weight / -Math.log(uniform);
            if (score > bestScore) {
                best = server;
                bestScore = score;
            }
        }
        return best;
    }

    /** Follows a request into the queue. No more wait for a home than it has slots. */
    void add(final SlotRequest request, final long nowNs) {
        if (request.preferred != null) {
            preferring++;
            reachNs = Math.max(reachNs, request.homeWaitNs);
            request.insists = request.preferred.awaited < request.preferred.slots;
            if (request.insists) {
                insisting.add(request);
                count(request.preferred, 1, nowNs);
            }
        }
    }

    void remove(final SlotRequest request, final long nowNs) {
        if (request.preferred != null) {
            reachNs = --preferring == 0 ? 0 : reachNs;
            relent(request, nowNs);
        }
    }

    private void relent(final SlotRequest request, final long nowNs) {
        if (request.insists) {
            request.insists = false;
            insisting.remove(request);
            count(request.preferred, -1, nowNs);
        }
    }

    private void count(final LentServer home, final int by, final long nowNs) {
        home.awaited += by;
        borrower.change(home, nowNs);
        borrower.sendAt(nowNs);
    }

    /**
     * Lets those take any server whose wait is over, once the balancer has been asked for their
     * home.
     */
    void poll(final long nowNs) {
        for (final SlotRequest request : insisting.isEmpty() ? insisting : List.copyOf(insisting)) {
            // Another server is better than a refusal.
            final long untilNs =
                    request.arrivedNs
                            + Math.min(
                                    request.homeWaitNs,
                                    (borrower.deadlineNs(request) - request.arrivedNs) / 2);
            if (nowNs < untilNs) {
                borrower.dueAt(untilNs);
            } else if (request.stamp <= borrower.sentStamp) {
                relent(request, nowNs);
            }
        }
    }

    /** Returns the request for a slot of this server, or null if all insist on others. */
    SlotRequest pick(final LentServer server) {
        SlotRequest oldest = null;
        for (final SlotRequest request : borrower.waiting) {
            if (oldest != null && request.arrivedNs - oldest.arrivedNs > reachNs) {
                break;
            }
            if (request.preferred == server) {
                return request;
            }
            oldest = oldest == null && !request.insists ? request : oldest;
        }
        return oldest;
    }
}
