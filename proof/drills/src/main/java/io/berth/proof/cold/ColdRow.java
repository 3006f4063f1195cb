package io.berth.proof.cold;

import io.berth.bench.latency.PairedRatio;

/**
 * A measurement in milliseconds, with what it is compared to. Each figure is a median with its
 * confidence interval.
 *
 * @param against the name of the reference, or null if there is none. The fields after it are then
 *     null too.
 */
public record ColdRow(
        String name, PairedRatio ms, String against, PairedRatio referenceMs, PairedRatio ratio) {
    static ColdRow alone(final String name, final double[] ms) {
        return new ColdRow(name, PairedRatio.of(ms), null, null, null);
    }

    /** The arrays have one figure for each round. */
    static ColdRow compared(
            final String name,
            final double[] ms,
            final String against,
            final double[] referenceMs) {
        return new ColdRow(
                name,
                PairedRatio.of(ms),
                against,
                PairedRatio.of(referenceMs),
                PairedRatio.of(ms, referenceMs));
    }
}
