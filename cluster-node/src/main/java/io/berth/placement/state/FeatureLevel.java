package io.berth.placement.state;

import io.berth.migration.LevelRule;

/**
 * The set of features that a cluster has enabled. The first entry of a term raises the level, so it
 * changes at the same entry on every node and in every replay; it never decreases. Any decision,
 * digest or snapshot that differs from a released version's must check {@link #isAtLeast}.
 */
public final class FeatureLevel {
    /** The level of a state before its first term. */
    public static final int FIRST = 1;

    /**
     * The lowest level at which a leader of this release serves. It is also the oldest schema
     * version that a peer may have, so every node supports it.
     */
    public static final int OLDEST_SERVED = 5;

    /** The highest level that this release supports; new clusters start with it. */
    public static final int NEWEST = 6;

    private int inForce = FIRST;

    FeatureLevel() {}

    /** Returns whether the features of this level are enabled. */
    public boolean isAtLeast(final int level) {
        return inForce >= level;
    }

    /** Returns whether the rule applies, which it does unless an old Raft log is replayed. */
    public boolean has(final LevelRule rule) {
        return rule.appliesAt(inForce);
    }

    public int inForce() {
        return inForce;
    }

    /** Raises the level, ignoring a lower value. */
    void raise(final int level) {
        inForce = Math.max(inForce, level);
    }
}
