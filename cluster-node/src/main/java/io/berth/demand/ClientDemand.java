package io.berth.demand;

import io.berth.schemas.protocol.DemandDecoder;

/** One client's latest report on one function. */
final class ClientDemand {
    private static final long NS_PER_US = 1_000;
    private static final long MAX_CALLS = 1 << 24;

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

    /** The slots that this client's work needs. */
    double wanted;

    /** The slots that it was advised to hold. */
    long advised;

    ClientDemand(final long sessionId) {
        this.sessionId = sessionId;
    }

    void read(final long nowNs, final DemandDecoder.FunctionsDecoder report) {
        reportedNs = nowNs;
        callsPerSecond = Math.min(MAX_CALLS, report.callsPerSecond());
        running = Math.min(MAX_CALLS, report.running());
        backlog = Math.min(MAX_CALLS, report.backlog());
        backlogWithoutMayWait = Math.min(backlog, report.backlogWithoutMayWait());
        meanRunNs = report.meanRunUs() * NS_PER_US;
        shortestRunNs = report.shortestRunUs() * NS_PER_US;
        transitNs = report.transitUs() * NS_PER_US;
        stalledNs = running == 0 ? 0 : report.stalledUs() * NS_PER_US;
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
