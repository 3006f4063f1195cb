package io.berth.proof.simulate;

import java.util.List;

/**
 * What one run found about CPUs, after the warm-up.
 *
 * @param slowdown response time ÷ time on a free core of normal speed.
 * @param runSlowdown the same without waits and messages: only the time on the worker counts.
 * @param byClient the slowdown of each client's calls.
 * @param cpuUse the part of the fleet's available CPU that calls and starts used; a core counts by
 *     its speed.
 * @param cpuUseByWorker the same for each worker.
 */
public record LoadResult(
        Slowdown slowdown,
        Slowdown runSlowdown,
        List<Slowdown> byClient,
        double callsPerSecond,
        double cpuUse,
        List<Double> cpuUseByWorker) {
    /** The slowdowns of some calls; 0 if there were none. */
    public record Slowdown(long calls, double p50, double p99) {}
}
