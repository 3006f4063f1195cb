package io.berth.front.http;

import java.util.concurrent.TimeUnit;

/**
 * Slows down the callers of a tenant that has a flood of 429 responses. A rejection costs the front
 * end almost as much as a call, so callers that retry at once would take the CPU from the calls
 * that it can serve. Thread-safe.
 */
final class RejectionPace {
    /** How many rejections of a burst are sent at once. */
    static final int BURST = 1_000;

    /** With fewer open requests, the tenant has no backlog that rejections could hold up. */
    static final int LONG_BACKLOG = 256;

    static final long DELAY_NS = TimeUnit.SECONDS.toNanos(1);

    /** The average interval below which rejections are a flood. */
    private static final long INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(2);

    private static final long BURST_NS = BURST * INTERVAL_NS;

    /** How far the rejections are ahead of one for each interval. */
    private long aheadNs;

    private long lastNs;

    RejectionPace(final long nowNs) {
        lastNs = nowNs;
    }

    /** Counts a rejection, and returns whether to delay it. */
    synchronized boolean delays(final long nowNs, final long openRequests) {
        // Delayed callers return together, so the memory of a flood must outlast one delay.
        aheadNs =
                Math.min(
                        BURST_NS + 2 * DELAY_NS,
                        Math.max(0, aheadNs - (nowNs - lastNs)) + INTERVAL_NS);
        lastNs = nowNs;
        return aheadNs > BURST_NS && openRequests >= LONG_BACKLOG;
    }
}
