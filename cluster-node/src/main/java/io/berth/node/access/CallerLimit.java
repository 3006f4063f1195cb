package io.berth.node.access;

import io.berth.cluster.SessionLimits;
import java.util.concurrent.TimeUnit;
import org.agrona.collections.Long2LongHashMap;

/**
 * Keeps callers and workers from taking each other's sessions. On the consensus module's thread.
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

    /** Returns whether a caller is turned away. A session of unknown use counts as a caller's. */
    boolean isReached(final long nowMs) {
        final int taken = taken(nowMs);
        return taken >= limits.forCallers() && taken - limits.workers() >= limits.reserved();
    }

    /** Returns whether a worker is turned away. A session of unknown use counts as a worker's. */
    boolean isReachedForWorkers(final long nowMs) {
        return taken(nowMs) - Math.min(limits.clients(), limits.reserved()) >= limits.most();
    }

    private int taken(final long nowMs) {
        forgetOpened(nowMs);
        return limits.open() + opening.size();
    }

    private void forgetOpened(final long nowMs) {
        opening.keySet().removeIf(id -> id <= limits.newest());
        opening.values().removeIf(sinceMs -> nowMs - sinceMs > OPENING_MS);
    }
}
