package io.berth.demand;

import io.berth.placement.state.FunctionTable;
import io.berth.wire.CpuLoad;

/**
 * What one call of a function needs.
 *
 * @param runNs its duration if it never waits for a CPU, or 0 if that is unknown.
 * @param cpuNs its CPU time.
 */
record CallCost(long runNs, long cpuNs) {
    static final CallCost UNKNOWN = new CallCost(0, 0);

    /** A worker does not count a wait this short, since it may be a wait for its own threads. */
    private static final long UNMEASURED_WAIT_NS = 1_500_000;

    /** How many times its time in transit a run may wait for the threads of a starved worker. */
    private static final int STARVED_TRANSITS = 3;

    /** Returns what the workers have measured for the function's current deployment. */
    static CallCost measured(final FunctionTable functions, final int function) {
        final long runNs = functions.get(function, FunctionTable.SOLO_RUN_NS);
        return runNs == 0
                ? UNKNOWN
                : new CallCost(
                        runNs,
                        (runNs + CpuLoad.HANDOVER_NS)
                                / CpuLoad.ONE
                                * functions.get(function, FunctionTable.CPU_SHARE));
    }

    /**
     * Returns a guess from the first results, between a function that computes and one that waits.
     */
    static CallCost guessed(final ClientDemand client) {
        return new CallCost(client.shortestRunNs, client.shortestRunNs / 3);
    }

    CallCost atMost(final long longestNs) {
        return new CallCost(Math.min(runNs, longestNs), Math.min(cpuNs, longestNs));
    }

    boolean isKnown() {
        return runNs > 0;
    }

    /**
     * Corrects a measurement by what a client has seen. A worker mistakes the delays of its own
     * threads for a function's I/O, which would add sandboxes just when CPU is short.
     */
    CallCost correctedBy(final ClientDemand client, final boolean hasIdleCpu) {
        final long transitNs = hasIdleCpu ? client.transitNs : client.recentLongestTransitNs;
        final long withoutDelays =
                Math.max(Math.min(cpuNs, runNs), runNs - STARVED_TRANSITS * transitNs);
        final long atLeast =
                hasIdleCpu
                        ? Math.min(client.confirmedRunNs, runNs + UNMEASURED_WAIT_NS)
                        : Math.min(client.recentShortestRunNs, runNs);
        return new CallCost(Math.max(1, Math.max(withoutDelays, atLeast)), cpuNs);
    }
}
