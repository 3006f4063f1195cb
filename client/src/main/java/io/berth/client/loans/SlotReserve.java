package io.berth.client.loans;

/**
 * Decides how many idle slots a borrower holds ahead of need, and returns the others. {@link
 * Borrowing}'s lock guards it.
 */
final class SlotReserve {
    private static final long PEAK_NS = 1_000_000_000L;

    private final Borrower borrower;
    private long trimAtNs = Borrower.NEVER;
    private long peakEndNs = Long.MIN_VALUE;

    /** The most requests at one server, in this period and in the previous one. */
    private int peak;

    private int previousPeak;

    SlotReserve(final Borrower borrower) {
        this.borrower = borrower;
    }

    void onUse(final LentServer server) {
        peak = Math.max(peak, server.busy);
    }

    boolean isInUse() {
        return peak + previousPeak > 0;
    }

    /** Returns the slots to hold ahead of need. Others stay free, should this client die. */
    int wanted(final LentServer server) {
        final int most = Math.max(peak, previousPeak);
        return borrower.keeps && most > 0 ? Math.min(server.slots / 2, 1 + most * 3 / 2) : 0;
    }

    private int surplus(final LentServer server) {
        return Math.min(server.idle(), server.held() - wanted(server));
    }

    /** Has the server's surplus slots returned if they stay idle for a turn. */
    void watch(final LentServer server, final long nowNs) {
        if (trimAtNs == Borrower.NEVER && surplus(server) > 0) {
            trimAtNs = nowNs + Borrower.TURN_NS;
            borrower.dueAt(trimAtNs);
            borrower.servers.forEach(each -> each.lowestIdle = each.idle());
        }
    }

    long dueNs() {
        return trimAtNs;
    }

    void poll(final long nowNs) {
        if (nowNs >= peakEndNs) {
            peakEndNs = nowNs + PEAK_NS;
            previousPeak = peak;
            peak = borrower.servers.stream().mapToInt(server -> server.busy).max().orElse(0);
            borrower.servers.forEach(server -> watch(server, nowNs));
        }
        if (nowNs >= trimAtNs) {
            trimAtNs = Borrower.NEVER;
            for (final LentServer server : borrower.servers) {
                borrower.giveBack(
                        server,
                        borrower.mayKeep(server, nowNs)
                                ? Math.min(server.lowestIdle, surplus(server))
                                : server.idle(),
                        nowNs);
            }
            borrower.servers.forEach(server -> watch(server, nowNs));
        }
    }
}
