package io.berth.node.aeron;

import java.util.Random;
import java.util.concurrent.TimeUnit;

/**
 * Staggers nomination delays by each node's index in the member list, plus some jitter. This avoids
 * split votes when two nodes notice a dead leader at the same time.
 */
public final class NominationOrder extends Random {
    private static final double SHARE_OF_CHANCE = 0.25;
    private static final long EXIT_COUNTS_NS = TimeUnit.SECONDS.toNanos(1);

    private final int place;
    private final int members;
    private volatile long advancedUntilNs = System.nanoTime();

    /** {@code place} is this node's zero-based index among the members. */
    public NominationOrder(final int place, final int members) {
        this.place = place;
        this.members = members;
    }

    /**
     * Lets this node move up for the next election if a member before it has ended. Thread-safe.
     */
    public void onExit(final int otherPlace) {
        if (otherPlace < place) {
            advancedUntilNs = System.nanoTime() + EXIT_COUNTS_NS;
        }
    }

    /** Returns this node's nomination delay as a fraction of the maximum, in [0, 1). */
    @Override
    public double nextDouble() {
        final int before = System.nanoTime() - advancedUntilNs < 0 ? place - 1 : place;
        return (before + SHARE_OF_CHANCE * super.nextDouble()) / members;
    }
}
