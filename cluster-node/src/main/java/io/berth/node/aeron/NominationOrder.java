package io.berth.node.aeron;

import java.util.Random;

/**
 * Staggers nomination delays by each node's index in the member list, plus some jitter. This avoids
 * split votes when two nodes notice a dead leader at the same time.
 */
public final class NominationOrder extends Random {
    private static final double SHARE_OF_CHANCE = 0.25;

    private final int place;
    private final int members;

    /** {@code place} is this node's zero-based index among the members. */
    public NominationOrder(final int place, final int members) {
        this.place = place;
        this.members = members;
    }

    /** Returns this node's nomination delay as a fraction of the maximum, in [0, 1). */
    @Override
    public double nextDouble() {
        return (place + SHARE_OF_CHANCE * super.nextDouble()) / members;
    }
}
