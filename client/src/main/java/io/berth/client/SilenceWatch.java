package io.berth.client;

/**
 * Detects that requests have gone unanswered for too long, which may mean that the session was
 * closed unnoticed. Silence counts only while a response is expected. Not thread-safe.
 */
final class SilenceWatch {
    private final long limitNs;
    private long askedNs;
    private boolean waiting;

    /** {@code limitNs} is the longest tolerated silence after a request. */
    SilenceWatch(final long limitNs) {
        this.limitNs = limitNs;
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

    boolean isTooLong(final long nowNs) {
        return waiting && nowNs - askedNs > limitNs;
    }
}
