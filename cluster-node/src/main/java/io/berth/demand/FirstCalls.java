package io.berth.demand;

/**
 * Tells whether a new function's figures still come from its first calls. Those load code, so a
 * brief function that is sized by them would get sandboxes that it does not need.
 */
final class FirstCalls {
    /** A brief function completes its second call within this time after its first. */
    private static final long SECOND_CALL_NS = 8_000_000L;

    /** A longer time in transit shows that the host is busy, or that Berth is not yet compiled. */
    private static final long SLOW_TRANSIT_NS = 500_000;

    /** Even on such a host, the first calls of a brief function take less than this. */
    private static final long SLOWEST_CALL_NS = 50_000_000L;

    /** Even on such a host, a brief function shows its real duration within this time. */
    private static final long LONGEST_WAIT_NS = 500_000_000L;

    /** One steady report proves nothing, because the first calls of two sandboxes are alike too. */
    private static final int STEADY_REPORTS = 2;

    /** For this long, the first calls dominate the workers' measurement. */
    private static final long MEASURED_FOR_NS = 2_000_000_000L;

    private final boolean isNew;

    /** This stays true, because the starts that follow the wait make calls slow again. */
    private boolean areOver;

    /** {@code isNew} says that no worker has measured the function yet. */
    FirstCalls(final boolean isNew) {
        this.isNew = isNew;
        areOver = !isNew;
    }

    void onReport(final ClientDemand client) {
        final boolean maySpeedUp =
                client.recentShortestRunNs < SLOWEST_CALL_NS
                        && client.recentLongestTransitNs > SLOW_TRANSIT_NS
                        && client.steadyReports < STEADY_REPORTS;
        areOver |= client.resultsForNs() >= (maySpeedUp ? LONGEST_WAIT_NS : SECOND_CALL_NS);
    }

    /** Whether the client has results, but only of first calls, so that growth should wait. */
    boolean areOnlyResultsOf(final ClientDemand client) {
        return !areOver && client.meanRunNs > 0;
    }

    /** Limits the workers' measurement to the client's mean, which forgets first calls sooner. */
    CallCost discount(final CallCost measured, final ClientDemand client) {
        return isNew && client.meanRunNs > 0 && client.resultsForNs() < MEASURED_FOR_NS
                ? measured.atMost(client.meanRunNs)
                : measured;
    }
}
