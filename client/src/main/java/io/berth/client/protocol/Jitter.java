package io.berth.client.protocol;

import io.berth.wire.SplitMix;

/**
 * A small deterministic generator (SplitMix64) that randomises delays, so that clients do not all
 * retry at the same instant.
 */
final class Jitter {
    private long state;

    Jitter(final long seed) {
        state = seed;
    }

    /** Returns the duration, plus or minus up to a quarter. */
    long around(final long durationNs) {
        return durationNs - durationNs / 4 + upTo(durationNs / 2);
    }

    /** Returns a value from 0 to the bound, inclusive. */
    long upTo(final long boundNs) {
        return boundNs <= 0 ? 0 : Long.remainderUnsigned(next(), boundNs + 1);
    }

    private long next() {
        state += SplitMix.STEP;
        return SplitMix.mix(state);
    }
}
