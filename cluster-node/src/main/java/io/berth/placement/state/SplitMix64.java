package io.berth.placement.state;

import io.berth.wire.SplitMix;

/**
 * The state machine's only random generator (rule 35), with its state in the cluster record. Each
 * step adds 0x9E3779B97F4A7C15 to the state and mixes it: {@code z ^= z >>> 30; z *=
 * 0xBF58476D1CE4E5B9; z ^= z >>> 27; z *= 0x94D049BB133111EB; z ^= z >>> 31}.
 */
public final class SplitMix64 {
    private final ClusterTable cell;

    public SplitMix64(final ClusterTable cell) {
        this.cell = cell;
    }

    /** Returns the next 64 random bits. */
    public long next() {
        final long state = cell.get(ClusterTable.RANDOM_STATE) + SplitMix.STEP;
        cell.set(ClusterTable.RANDOM_STATE, state);
        return SplitMix.mix(state);
    }

    /** Returns a number from 0 to {@code bound - 1}. The bound must be positive. */
    public int nextBelow(final int bound) {
        return (int) (((next() >>> 32) * bound) >>> 32);
    }
}
