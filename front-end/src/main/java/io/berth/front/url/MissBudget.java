package io.berth.front.url;

import java.util.concurrent.TimeUnit;

/** Limits the rate of look-ups that find no function URL: each is an entry in the cluster's log. */
final class MissBudget {
    static final int BURST = 50;
    static final int PER_SECOND = 5;

    private static final long COST_NS = TimeUnit.SECONDS.toNanos(1) / PER_SECOND;

    /** When the budget will be whole again. */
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
