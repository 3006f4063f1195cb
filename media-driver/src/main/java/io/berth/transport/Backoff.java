package io.berth.transport;

/**
 * Says whether to try what pays only at times. After each try in vain twice as many are left out.
 * Threads may share one: a count that is lost does no harm.
 */
public final class Backoff {
    /** Most tries that are left out in a row. */
    static final int MAX_SKIPS = 255;

    private int penalty;
    private int skips;

    /** Whether to try this time. */
    public boolean tries() {
        if (skips > 0) {
            skips--;
            return false;
        }
        return true;
    }

    public void paid() {
        penalty /= 2;
    }

    public void inVain() {
        penalty = Math.min(2 * penalty + 1, MAX_SKIPS);
        skips = penalty;
    }
}
