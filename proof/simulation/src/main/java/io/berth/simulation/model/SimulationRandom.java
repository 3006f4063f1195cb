package io.berth.simulation.model;

import io.berth.wire.SplitMix;

/** A simulation's only source of randomness: SplitMix64, so that seeds match on every JDK. */
public final class SimulationRandom {
    private long state;

    public SimulationRandom(final long seed) {
        state = seed;
    }

    /**
     * Returns an independent generator for one item of a named stream, so that omitting an item
     * does not change the random values of the others.
     */
    public static SimulationRandom of(final long seed, final String stream, final long ordinal) {
        return of(seed(seed, stream), ordinal);
    }

    /** Returns the generator for one item of the stream with the given {@link #seed}. */
    public static SimulationRandom of(final long streamSeed, final long ordinal) {
        return new SimulationRandom(SplitMix.mix(streamSeed + ordinal * SplitMix.STEP));
    }

    /** Derives the seed of a named stream from the simulation's seed. */
    public static long seed(final long seed, final String stream) {
        return SplitMix.mix(seed)
                ^ SplitMix.mix(SplitMix.STEP * stream.hashCode() + stream.length());
    }

    public long nextLong() {
        state += SplitMix.STEP;
        return SplitMix.mix(state);
    }

    /** Returns a number from 0 to {@code bound − 1}. */
    public int below(final int bound) {
        return (int) Long.remainderUnsigned(nextLong(), bound);
    }

    /** Returns a number from {@code low} to {@code high}, inclusive. */
    public long between(final long low, final long high) {
        return low + Long.remainderUnsigned(nextLong(), high - low + 1);
    }

    /** Returns true with a probability of {@code times} in a thousand. */
    public boolean perMille(final int times) {
        return below(1_000) < times;
    }

    /** Returns a new generator whose use does not affect this generator's sequence. */
    public SimulationRandom fork() {
        return new SimulationRandom(nextLong());
    }
}
