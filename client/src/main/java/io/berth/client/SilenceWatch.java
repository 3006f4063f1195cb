package io.berth.client;

/**
 * Detects that requests have gone unanswered for too long, which may mean that the session was
 * closed unnoticed. Silence counts only while a response is expected. Not thread-safe.
 */
final class SilenceWatch {
    private final long limitNs;
    private final long seekNs;
    private long askedNs;
    private boolean waiting;

    /**
     * Adds up to a quarter of jitter to the context's limit, so that clients do not reconnect
     * together.
     */
    SilenceWatch(final InvokeClientContext context) {
        final long baseNs = context.silenceLimitNs();
        final long jitteredNs =
                baseNs + Long.remainderUnsigned(context.entropy().getAsLong(), baseNs / 4 + 1);
        limitNs = context.pausesNs() + jitteredNs;
        // A restart of all nodes closes every session without notice. A client with standing
        // bookings refuses calls after five missed pulses, so it needs a new session before that.
        seekNs =
                context.settings().standingBookings()
                        ? context.pausesNs() + jitteredNs / 5 * 2
                        : limitNs;
    }

    /** Records a request that needs a response. The oldest unanswered one starts the timer. */
    void asked(final long nowNs) {
        if (!waiting) {
            waiting = true;
            askedNs = nowNs;
        }
    }

    /** Stops the timer, because a message arrived or the session is gone. */
    void heard() {
        waiting = false;
    }

    /** Whether it is time to open a second session. */
    boolean callsForNewSession(final long nowNs) {
        return waiting && nowNs - askedNs > seekNs;
    }

    /** Whether the leader counts as silent. */
    boolean isTooLong(final long nowNs) {
        return waiting && nowNs - askedNs > limitNs;
    }
}
