package io.berth.front.lookup;

import java.util.concurrent.TimeUnit;

/**
 * Rate-limits lookups that find no function URL or host, because each one adds a Raft log entry.
 */
public final class MissBudget {
    public static final int BURST = 50;
    public static final int PER_SECOND = 5;

    private static final long COST_NS = TimeUnit.SECONDS.toNanos(1) / PER_SECOND;

    /** The time at which the budget will be fully replenished. */
    private long wholeAtNs;

    MissBudget(final long nowNs) {
        wholeAtNs = nowNs;
    }

    boolean isSpent(final long nowNs) {
        return wholeAtNs - nowNs > (BURST - 1) * COST_NS;
    }

    void spend(final long nowNs) {
        wholeAtNs = nowNs + Math.max(0, wholeAtNs - nowNs) + COST_NS;
    }
}
