package io.berth.proof.trace;

import io.berth.wire.SplitMix;

/** A SplitMix64 generator, so that a seed gives the same numbers on every JVM. Not thread safe. */
public final class TraceRandom {
    private long state;

    public TraceRandom(final long seed) {
        state = seed;
    }

    /** Returns an independent generator for one purpose, whose draws do not affect any other. */
    public static TraceRandom of(final long seed, final long part, final long subPart) {
        final TraceRandom mixer = new TraceRandom(seed);
        final long first = mixer.nextLong() ^ part * 0xD1B54A32D192ED03L;
        return new TraceRandom(new TraceRandom(first).nextLong() ^ subPart * 0xABC98388FB8FAC03L);
    }

    public long nextLong() {
        state += SplitMix.STEP;
        return SplitMix.mix(state);
    }

    /** Uniform in [0, 1). */
    public double nextDouble() {
        return (nextLong() >>> 11) * 0x1.0p-53;
    }
}
