package io.berth.demand;

import io.berth.placement.PlacementCore;
import io.berth.placement.state.PlacementState;
import io.berth.placement.state.WorkerTable;
import io.berth.wire.CpuLoad;
import java.util.HashMap;
import java.util.Map;

/**
 * The CPU of the workers that may run a function, in cores.
 *
 * @param cores 0 if no such worker reports its load.
 * @param demand what the calls and starts of all functions need there.
 * @param idle what they have measured as unused.
 * @param ofHosts all their cores, where only the largest worker at each IP address counts.
 * @param roundedUp the cores if a worker with less than one counts as having one.
 */
record EligibleCpu(double cores, double demand, double idle, double ofHosts, double roundedUp) {
    static EligibleCpu of(final PlacementCore core, final long labels) {
        final PlacementState state = core.state;
        double cores = 0;
        double demand = 0;
        long idle = 0;
        long missing = 0;
        final Map<String, Long> byHost = new HashMap<>();
        for (int i = 0; i < state.candidates.size(); i++) {
            final int worker = state.candidates.get(i);
            if (state.isInUse(worker)
                    && (labels & ~state.workers.get(worker, WorkerTable.LABELS)) == 0) {
                // On a saturated host, a worker that uses more CPU also has more available.
                cores +=
                        core.loads.reports(worker)
                                ? Math.max(
                                        state.workers.get(worker, WorkerTable.AVAILABLE_CPU),
                                        state.workers.get(worker, WorkerTable.CORES) / 2)
                                : state.cpu.meanAvailable();

                final long own =
                        core.loads.reports(worker)
                                ? state.workers.get(worker, WorkerTable.CORES)
                                : state.cpu.meanAvailable();
                final String endpoint = state.workers.get(worker, WorkerTable.ENDPOINT);
                byHost.merge(
                        endpoint.substring(0, endpoint.lastIndexOf(':') + 1),
                        Math.max(CpuLoad.ONE, own),
                        Math::max);
                missing += Math.max(0, CpuLoad.ONE - own);
                demand += core.loads.demand(worker);
                idle += state.workers.get(worker, WorkerTable.IDLE_CPU);
            }
        }
        final double ofHosts = byHost.values().stream().mapToLong(Long::longValue).sum();
        return new EligibleCpu(
                cores / CpuLoad.ONE,
                demand / CpuLoad.ONE,
                (double) idle / CpuLoad.ONE,
                ofHosts / CpuLoad.ONE,
                (cores + missing) / CpuLoad.ONE);
    }

    /**
     * Converts a share of the cores into calls that keep it busy, since a call cannot span workers.
     */
    double callsFor(final double share) {
        return cores == 0 ? share : share * roundedUp / cores;
    }

    double load() {
        return demand / cores;
    }

    boolean hasIdle() {
        return CpuLoad.hasIdleCpu((long) (idle * CpuLoad.ONE), (long) (cores * CpuLoad.ONE));
    }
}
