package io.berth.bench.latency;

/**
 * The per-round ratios of subject {@code of} to subject {@code to} under one load.
 *
 * @param p50 the ratio of the median latencies.
 * @param p99 the ratio of the 99th percentile latencies.
 */
public record ModeRatio(
        String of, String to, Load load, PairedRatio p50, PairedRatio p99, PairedRatio throughput) {
    static ModeRatio of(final ModeResults of, final ModeResults to) {
        return new ModeRatio(
                of.subject(),
                to.subject(),
                of.load(),
                PairedRatio.of(of.p50s(), to.p50s()),
                PairedRatio.of(of.p99s(), to.p99s()),
                PairedRatio.of(of.throughputs(), to.throughputs()));
    }
}
