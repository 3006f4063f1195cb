package io.berth.proof.simulate;

import java.util.List;

/**
 * The CPU-related results of one simulation run, excluding the warm-up.
 *
 * @param slowdown response time ÷ time on a free core of normal speed.
 * @param runSlowdown the slowdown of only the time on the worker, without waits and messages.
 * @param byClient the slowdown of each client's calls.
 * @param cpuUse the fraction of the fleet's available CPU that was used, weighted by core speed.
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
