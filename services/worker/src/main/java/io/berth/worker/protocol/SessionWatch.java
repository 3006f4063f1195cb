package io.berth.worker.protocol;

/**
 * Seeks another cluster session while the current one is silent, and keeps the current one
 * meanwhile. It usually survives an election, and a login costs the leader far more than a
 * registration.
 */
final class SessionWatch {
    /** A new leader may need this long for its first responses to a large fleet. */
    private static final long NEW_LEADER_NS = 5_000_000_000L;

    /** A leader that has responded is slow rather than gone, even if the lease has expired. */
    private static final long RESPONDED_NS = 2_500_000_000L;

    private final WorkerOutput output;
    private boolean isSeeking;
    private long sinceNs;
    private long patienceNs;

    SessionWatch(final WorkerOutput output) {
        this.output = output;
    }

    boolean isSeeking() {
        return isSeeking;
    }

    void onSilence(final long nowNs) {
        if (!isSeeking && (patienceNs == 0 || nowNs - sinceNs >= patienceNs)) {
            isSeeking = true;
            sinceNs = nowNs;
            output.seekSession();
        }
    }

    /** A response to a message from before the search may have been delayed, and proves nothing. */
    void onResponse(final long nowNs, final long sentNs) {
        if (!isSeeking || sentNs - sinceNs >= 0) {
            trust(nowNs, RESPONDED_NS);
        }
    }

    void onNewLeader(final long nowNs) {
        trust(nowNs, NEW_LEADER_NS);
    }

    void onNewSession() {
        isSeeking = false;
    }

    private void trust(final long nowNs, final long forNs) {
        if (isSeeking) {
            isSeeking = false;
            output.keepSession();
        }
        sinceNs = nowNs;
        patienceNs = forNs;
    }
}
