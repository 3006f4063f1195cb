package io.berth.node.access;

import org.agrona.collections.Long2LongHashMap;

/**
 * Limits the logins that a leader has begun and not finished. Each opens streams on the driver that
 * also carries the heartbeats. Consensus thread only.
 */
final class LoginWindow {
    static final int MOST = 16;

    /** After this time, a login counts as abandoned. */
    static final long UNFINISHED_NS = 2_000_000_000L;

    private final Long2LongHashMap begunNs = new Long2LongHashMap(Long.MIN_VALUE);
    private long sweepNs;

    boolean isFull(final long nowNs) {
        // Every waiting request asks in every duty cycle.
        if (begunNs.size() >= MOST && nowNs - sweepNs >= 0) {
            begunNs.values().removeIfLong(sinceNs -> nowNs - sinceNs >= UNFINISHED_NS);
            sweepNs = nowNs + UNFINISHED_NS / MOST;
        }
        return begunNs.size() >= MOST;
    }

    void begin(final long sessionId, final long nowNs) {
        begunNs.put(sessionId, nowNs);
        sweepNs = nowNs;
    }

    void finish(final long sessionId) {
        if (!begunNs.isEmpty()) {
            begunNs.remove(sessionId);
        }
    }
}
