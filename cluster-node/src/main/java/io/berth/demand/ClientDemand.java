package io.berth.demand;

import io.berth.schemas.protocol.BooleanType;
import io.berth.schemas.protocol.DemandDecoder;

/** One client's latest report on one function. */
final class ClientDemand {
    private static final long NS_PER_US = 1_000;
    private static final long MAX_CALLS = 1 << 24;

    /** A longer transit was a pause or a first connection, which says nothing about later runs. */
    private static final long LONGEST_DELAY_NS = 15_000_000;

    /** An extreme loses half of its weight in this time. */
    private static final double HALF_LIFE_NS = 3e9;

    /** The shortest runs of two reports are alike if they differ by less than this share. */
    private static final double ALIKE = 0.125;

    final long sessionId;
    long reportedNs;
    long callsPerSecond;
    long running;
    long backlog;
    long backlogWithoutMayWait;
    long meanRunNs;
    long shortestRunNs;
    long transitNs;
    long stalledNs;

    /**
     * Whether its calls wait behind each slot's run, so that a slot never idles under a backlog.
     */
    boolean queues;

    /** When the client first reported a result. */
    private long firstResultNs;

    /**
     * The shortest run of the last two reports, or 0. The first call after a pause is always slow.
     */
    long confirmedRunNs;

    /** How many successive reports on new calls had a shortest run like that of the one before. */
    int steadyReports;

    /** The extremes of recent reports. A single report may cover only one or two runs. */
    long recentShortestRunNs;

    long recentLongestTransitNs;

    private long backlogSinceNs;

    /** The slots that this client's work needs. */
    double wanted;

    /** The slots that it was advised to hold. */
    long advised;

    ClientDemand(final long sessionId) {
        this.sessionId = sessionId;
    }

    /** Returns for how long every report has had a backlog. */
    long backlogForNs() {
        return backlog == 0 ? 0 : reportedNs - backlogSinceNs;
    }

    void read(final long nowNs, final DemandDecoder.FunctionsDecoder report) {
        final double fade = StrictMath.pow(2, (nowNs - reportedNs) / HALF_LIFE_NS);
        final boolean hasProgressed = report.stalledUs() * NS_PER_US < nowNs - reportedNs;
        reportedNs = nowNs;
        callsPerSecond = Math.min(MAX_CALLS, report.callsPerSecond());
        running = Math.min(MAX_CALLS, report.running());
        if (backlog == 0) {
            backlogSinceNs = nowNs;
        }
        backlog = Math.min(MAX_CALLS, report.backlog());
        backlogWithoutMayWait = Math.min(backlog, report.backlogWithoutMayWait());
        if (meanRunNs == 0) {
            firstResultNs = nowNs;
        }
        meanRunNs = report.meanRunUs() * NS_PER_US;
        final long previousShortestRunNs = shortestRunNs;
        shortestRunNs = report.shortestRunUs() * NS_PER_US;
        confirmedRunNs = Math.min(shortestRunNs, previousShortestRunNs);
        if (hasProgressed) {
            final boolean isAlike =
                    Math.abs(shortestRunNs - previousShortestRunNs) < confirmedRunNs * ALIKE;
            steadyReports = isAlike ? steadyReports + 1 : 0;
        }
        transitNs = report.transitUs() * NS_PER_US;
        queues = report.queues() == BooleanType.TRUE;
        stalledNs = running == 0 ? 0 : report.stalledUs() * NS_PER_US;
        recentShortestRunNs =
                recentShortestRunNs == 0
                        ? shortestRunNs
                        : (long) Math.min(shortestRunNs, recentShortestRunNs * fade);
        recentLongestTransitNs =
                (long)
                        Math.max(
                                transitNs,
                                Math.min(LONGEST_DELAY_NS, recentLongestTransitNs / fade));
    }

    /** Returns for how long the client has reported results, or 0 if it has none. */
    long resultsForNs() {
        return meanRunNs == 0 ? 0 : reportedNs - firstResultNs;
    }

    long held() {
        return Math.max(0, backlog - Math.max(0, advised - running));
    }

    /** Returns the slots that the arriving calls occupy at the latest durations. */
    double occupiedSlots() {
        return callsPerSecond * ((meanRunNs + transitNs) / 1e9);
    }

    /** Returns the time that one slot would take for the backlog. */
    double backlogNs() {
        return (double) backlog * (meanRunNs + transitNs);
    }
}
