package io.berth.wire;

/**
 * The steps of SplitMix64, Berth's seeded random generator: a seed gives the same numbers on every
 * JDK and in every language. Each step adds {@link #STEP} to the state, then mixes it.
 */
public final class SplitMix {
    public static final long STEP = 0x9E3779B97F4A7C15L;

    private SplitMix() {}

    /** Returns the random number for a state. */
    public static long mix(final long state) {
        long z = state;
        z = (z ^ (z >>> 30)) * 0xBF58476D1CE4E5B9L;
        z = (z ^ (z >>> 27)) * 0x94D049BB133111EBL;
        return z ^ (z >>> 31);
    }
}
