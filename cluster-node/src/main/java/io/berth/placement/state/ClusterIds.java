package io.berth.placement.state;

/**
 * The bit layout of IDs and tokens. An ID (rule 1) is cluster epoch (bits 56 to 62), generation
 * (bits 20 to 55, from 1) and index. A token (rule 2) is cluster epoch and counter, and compares as
 * a plain {@code long}. 0 means none.
 */
public final class ClusterIds {
    /** An index whose generation reaches this value is never reused. */
    static final long MAX_GENERATION = (1L << 36) - 1;

    /** Maximum size of any table, set by the 20 index bits. */
    public static final int MAX_INDICES = 1 << 20;

    private static final int EPOCH_SHIFT = 56;
    private static final int GENERATION_SHIFT = 20;
    private static final long INDEX_MASK = MAX_INDICES - 1;
    private static final long COUNTER_MASK = (1L << EPOCH_SHIFT) - 1;

    private ClusterIds() {}

    public static long of(final int cellEpoch, final long generation, final int index) {
        return ((long) cellEpoch << EPOCH_SHIFT) | (generation << GENERATION_SHIFT) | index;
    }

    public static int index(final long id) {
        return (int) (id & INDEX_MASK);
    }

    public static long token(final int cellEpoch, final long counter) {
        return ((long) cellEpoch << EPOCH_SHIFT) | (counter & COUNTER_MASK);
    }
}
