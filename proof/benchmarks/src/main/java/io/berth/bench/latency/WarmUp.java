package io.berth.bench.latency;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Locale;

/** Decides that a subject is warmed up once its latency is stable and its compilers are quiet. */
final class WarmUp {
    private static final int TURNS = 4;
    private static final double STEADY = 1.10;

    /** The share of one core below which the compilers count as quiet. */
    private static final double QUIET = 0.05;

    private static final double NS_PER_S = 1e9;

    private final long longestNs;
    private final Deque<Double> p50s = new ArrayDeque<>();
    private final Deque<Double> throughputs = new ArrayDeque<>();
    private final Deque<Double> compilerShares = new ArrayDeque<>();
    private long spentNs;

    /** The warm-up ends after {@code longestNs} even if the latency is not stable. */
    WarmUp(final long longestNs) {
        this.longestNs = longestNs;
    }

    /** Records the result of a warm-up turn, and the CPU time of the compilers during it. */
    void add(final LoadResult result, final long compilerNs) {
        keep(compilerShares, (double) compilerNs / result.elapsedNs());
        spentNs += result.elapsedNs();
        keep(p50s, result.latencyNs().getValueAtPercentile(50));
        keep(throughputs, result.throughputPerS());
    }

    private static void keep(final Deque<Double> values, final double value) {
        values.addLast(value);
        if (values.size() > TURNS) {
            values.removeFirst();
        }
    }

    /**
     * Returns whether the last four median latencies are within 10 % of one another, and the
     * compilers were quiet in those turns.
     */
    boolean isSteady() {
        return p50s.size() == TURNS
                && compilerShares.stream().mapToDouble(share -> share).sum() <= QUIET * TURNS
                && p50s.stream().mapToDouble(p50 -> p50).max().orElseThrow()
                        <= STEADY * p50s.stream().mapToDouble(p50 -> p50).min().orElseThrow();
    }

    boolean isDone() {
        return isSteady() || spentNs >= longestNs;
    }

    /** Returns the median throughput of the last four turns. */
    double throughputPerS() {
        final double[] sorted = throughputs.stream().mapToDouble(value -> value).sorted().toArray();
        return sorted[sorted.length / 2];
    }

    /** Describes how long the warm-up took and whether the latency stabilised. */
    String describe() {
        return String.format(
                Locale.ROOT, "%.1f s%s", spentNs / NS_PER_S, isSteady() ? "" : " (not steady)");
    }
}
