package io.berth.node.access;

import io.berth.cluster.SessionLimits;
import java.util.concurrent.TimeUnit;
import org.agrona.collections.Long2LongHashMap;

/** Keeps callers and workers from using up each other's sessions. Consensus thread only. */
final class CallerLimit {
    /** How long an admitted session counts as opening before it is presumed abandoned. */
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

    /** Returns whether to reject a caller. Unclassified sessions count as callers. */
    boolean isReached(final long nowMs) {
        final int taken = taken(nowMs);
        return taken >= limits.forCallers() && taken - limits.workers() >= limits.reserved();
    }

    /** Returns whether to reject a worker. Unclassified sessions count as workers. */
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
