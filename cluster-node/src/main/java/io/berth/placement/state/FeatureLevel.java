package io.berth.placement.state;

/**
 * The set of features that a cluster has enabled. The first entry of a term raises the level, so it
 * changes at the same entry on every node and in every replay; it never decreases. Any decision,
 * digest or snapshot that differs from a released version's must check {@link #isAtLeast}.
 */
public final class FeatureLevel {
    /** The feature level of release 0.1. */
    public static final int FIRST = 1;

    /** The level from which clients report their demand, and functions have handovers. */
    public static final int DEMAND = 4;

    /** The level from which the cluster has an outage policy and recognises mass silence. */
    public static final int OUTAGES = 4;

    /** The level from which the balancer prefers the worker in a client's process. */
    public static final int OWN_WORKERS = 5;

    /** The level from which a worker gets one start at a time for each core, instead of two. */
    public static final int FEWER_STARTS = 5;

    /** The highest level that this release supports; new clusters start with it. */
    public static final int NEWEST = 6;

    private int inForce = FIRST;

    FeatureLevel() {}

    /** Returns whether the features of this level are enabled. */
    public boolean isAtLeast(final int level) {
        return inForce >= level;
    }

    public int inForce() {
        return inForce;
    }

    /** Raises the level, ignoring a lower value. */
    void raise(final int level) {
        inForce = Math.max(inForce, level);
    }
}
