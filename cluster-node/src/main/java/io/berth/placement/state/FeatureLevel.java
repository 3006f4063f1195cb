package io.berth.placement.state;

/**
 * Which decisions a cell makes. A level comes into force with a term whose first entry names it, so
 * on every node at the same entry and again at each replay; it never goes back. A decision, a
 * digest or a snapshot that differs from what a released version makes of the same entries asks
 * {@link #isAtLeast}; below its level everything stays as it was.
 */
public final class FeatureLevel {
    /** What version 0.1 decides. */
    public static final int FIRST = 1;

    /** What this version decides where the cell lets it; new cells start with it. */
    public static final int NEWEST = 3;

    private int inForce = FIRST;

    FeatureLevel() {}

    /**
     * @return whether what came with this level is decided in the new way.
     */
    public boolean isAtLeast(final int level) {
        return inForce >= level;
    }

    public int inForce() {
        return inForce;
    }

    /** A lower one than before changes nothing. */
    void raise(final int level) {
        inForce = Math.max(inForce, level);
    }
}
