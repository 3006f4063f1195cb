package io.berth.placement;

import io.berth.placement.state.CapacityIndex;

/**
 * Caches failed worker searches by labels and size, so that a long queue does not repeat them.
 * Results are valid until capacity grows, and only within one log entry: searches count against the
 * {@link StepBudget}, so a node that loaded a snapshot must do the same searches. The cache is
 * therefore not part of the state.
 */
final class NegativeCache {
    private static final int ENTRIES = 16;
    private static final int SHIFT = 60;
    private static final long SPREAD = 0x9E3779B97F4A7C15L;

    private final long[] labels = new long[ENTRIES];
    private final long[] closedZones = new long[ENTRIES];
    private final long[] growths = new long[ENTRIES];
    private final long[] eras = new long[ENTRIES];
    private final int[] memoryMb = new int[ENTRIES];
    private long era;

    NegativeCache() {
        java.util.Arrays.fill(growths, -1);
    }

    /** Clears the cache at the start of a log entry. */
    void forget() {
        era++;
    }

    private static int entryOf(final long ofLabels) {
        return (int) (ofLabels * SPREAD >>> SHIFT);
    }

    /** Records that no worker fits these labels and this size while the given zones are closed. */
    void add(final long ofLabels, final int ofMb, final long closed, final CapacityIndex capacity) {
        final int at = entryOf(ofLabels);
        labels[at] = ofLabels;
        closedZones[at] = closed;
        memoryMb[at] = ofMb;
        growths[at] = capacity.growths();
        eras[at] = era;
    }

    /** Returns true if no worker is known to fit, and false on a cache miss. */
    boolean contains(
            final long ofLabels, final int ofMb, final long closed, final CapacityIndex capacity) {
        final int at = entryOf(ofLabels);
        return eras[at] == era
                && growths[at] == capacity.growths()
                && labels[at] == ofLabels
                && closedZones[at] == closed
                && memoryMb[at] <= ofMb;
    }
}
