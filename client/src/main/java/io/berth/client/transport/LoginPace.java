package io.berth.client.transport;

import io.berth.wire.SplitMix;

/**
 * Decides how long a login may take, and when to try again. It has no clock. An abandoned login
 * costs the leader as much as a finished one, so a peer hurries only at first.
 */
final class LoginPace {
    static final long ATTEMPT_NS = 3_000_000_000L;

    /** How long a worker waits for its turn, because the leader admits few logins at a time. */
    static final long QUEUED_NS = 10_000_000_000L;

    private static final long FIRST_PAUSE_NS = 50_000_000L;
    private static final long LONGEST_PAUSE_NS = 1_000_000_000L;
    private static final long OVERLOAD_PAUSE_NS = 4_000_000_000L;

    /** After this many attempts, a worker's short grace period has passed or does not apply. */
    private static final int HASTY_ATTEMPTS = 3;

    private final long hastyNs;
    private long jitterState;
    private long pauseNs = FIRST_PAUSE_NS;
    private int unanswered;
    private int requests;

    /**
     * {@code hastyNs} limits a worker's first attempts. Other peers pass {@link Long#MAX_VALUE}.
     */
    LoginPace(final long hastyNs, final long seed) {
        this.hastyNs = hastyNs;
        jitterState = seed;
    }

    boolean isOfWorker() {
        return hastyNs != Long.MAX_VALUE;
    }

    private boolean hurries() {
        return isOfWorker() && unanswered < HASTY_ATTEMPTS;
    }

    /** Returns the number of consecutive attempts without a response. */
    int unanswered() {
        return unanswered;
    }

    /** Notes that an attempt has reached a node. Only the first such attempt hurries. */
    void onSent() {
        requests++;
    }

    /** Returns the timeout for reaching a node or, once the request is sent, for its response. */
    long limitNs(final boolean isSent) {
        if (hurries() && !(isSent && requests > 1)) {
            return hastyNs;
        }
        return isSent && isOfWorker() ? QUEUED_NS : ATTEMPT_NS;
    }

    /**
     * Returns the pause after a failed attempt.
     *
     * @param addsLoad whether it reached a node although the peer still has a session.
     */
    long onFailure(final boolean isAnswered, final boolean addsLoad) {
        final long nextNs =
                addsLoad && pauseNs > FIRST_PAUSE_NS && (isAnswered || !hurries())
                        ? OVERLOAD_PAUSE_NS
                        : pauseNs;
        unanswered += isAnswered ? 0 : 1;
        pauseNs = Math.min(2 * pauseNs, LONGEST_PAUSE_NS);
        return around(nextNs);
    }

    /** Returns the pause after the loss of a session. */
    long onDisconnected() {
        pauseNs = FIRST_PAUSE_NS;
        return around(pauseNs);
    }

    void onSuccess() {
        requests = 0;
        unanswered = 0;
        pauseNs = FIRST_PAUSE_NS;
    }

    /** Adds up to a quarter of jitter either way, because all peers lose a leader together. */
    private long around(final long durationNs) {
        jitterState += SplitMix.STEP;
        return durationNs
                - durationNs / 4
                + Long.remainderUnsigned(SplitMix.mix(jitterState), durationNs / 2 + 1);
    }
}
