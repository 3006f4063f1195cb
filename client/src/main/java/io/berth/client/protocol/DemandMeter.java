package io.berth.client.protocol;

import io.berth.schemas.protocol.DemandEncoder;

/** Measures the calls of one function between two Demand reports. */
final class DemandMeter {
    private static final long NS_PER_US = 1_000;
    private static final long NS_PER_SECOND = 1_000_000_000L;

    /** A burst counts as spread over at least this time, since it is no lasting rate. */
    private static final long SHORTEST_PERIOD_NS = 100_000_000L;

    int throttled;

    private long sinceNs;
    private long calls;
    private long callsPerSecond;
    private long progressNs;
    private long results;
    private long runNs;
    private long transitNs;
    private long shortestNs;
    private boolean isReported;

    DemandMeter(final long nowNs) {
        sinceNs = nowNs;
    }

    void onCall() {
        calls++;
    }

    void onRunSent(final long nowNs) {
        progressNs = nowNs;
    }

    void onResult(final long nowNs, final long sentNs, final long durationNs) {
        if (isReported) {
            isReported = false;
            results = 0;
            runNs = 0;
            transitNs = 0;
        }
        progressNs = nowNs;
        shortestNs = results++ == 0 ? durationNs : Math.min(shortestNs, durationNs);
        runNs += durationNs;
        transitNs += nowNs - sentNs - durationNs;
    }

    boolean hasResults() {
        return results > 0;
    }

    /** Returns how long recent calls have held a slot. */
    long slotNs() {
        return (runNs + transitNs) / Math.max(1, results);
    }

    /** Writes the measurements. The durations of a report are repeated until there are new ones. */
    void writeTo(final long nowNs, final DemandEncoder.FunctionsEncoder entry) {
        if (nowNs - sinceNs >= SHORTEST_PERIOD_NS) {
            callsPerSecond = calls * NS_PER_SECOND / (nowNs - sinceNs);
            calls = 0;
            sinceNs = nowNs;
        }
        entry.callsPerSecond(callsPerSecond)
                .throttled(throttled)
                .meanRunUs(results == 0 ? 0 : Math.max(1, micros(runNs / results)))
                .shortestRunUs(micros(shortestNs))
                .transitUs(results == 0 ? 0 : micros(transitNs / results))
                .stalledUs(micros(nowNs - progressNs));
        throttled = 0;
        isReported = true;
    }

    private static long micros(final long ns) {
        return Math.max(0, Math.min(Integer.MAX_VALUE, ns / NS_PER_US));
    }
}
