package io.berth.transport;

/**
 * Exponential backoff for an optimisation that only sometimes pays off: each failure doubles the
 * number of skipped attempts. Threads may share an instance, as lost updates are harmless.
 */
public final class Backoff {
    /** The maximum number of consecutive skipped attempts. */
    static final int MAX_SKIPS = 255;

    private int penalty;
    private int skips;

    /** Returns true to make this attempt, or false to skip it. */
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
