package io.berth.node;

import io.berth.cluster.SessionLimits;
import java.util.concurrent.TimeUnit;
import org.agrona.collections.Long2LongHashMap;

/**
 * Gives callers no session that is kept for workers and operators. On the consensus module's
 * thread.
 */
final class CallerLimit {
    /** A session is in the log after this, or its peer has gone. */
    static final long OPENING_MS = TimeUnit.SECONDS.toMillis(10);

    private final SessionLimits limits;
    private final Long2LongHashMap opening = new Long2LongHashMap(Long.MIN_VALUE);

    CallerLimit(final SessionLimits limits) {
        this.limits = limits;
    }

    void onAdmitted(final long sessionId, final long nowMs) {
        forgetOpened(nowMs);
        opening.put(sessionId, nowMs);
    }

    boolean isReached(final long nowMs) {
        forgetOpened(nowMs);
        return limits.open() + opening.size() >= limits.forCallers();
    }

    private void forgetOpened(final long nowMs) {
        opening.keySet().removeIf(id -> id <= limits.newest());
        opening.values().removeIf(sinceMs -> nowMs - sinceMs > OPENING_MS);
    }
}
