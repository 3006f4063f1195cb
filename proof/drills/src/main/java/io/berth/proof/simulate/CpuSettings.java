package io.berth.proof.simulate;

import static io.berth.proof.simulate.DaySettings.check;

import io.berth.wire.CpuLoad;
import java.util.List;

/**
 * The CPUs of a simulated fleet.
 *
 * @param cores core counts, assigned to the workers round-robin.
 * @param crowdedWorkers how many of the first workers lose CPU time to other programs.
 * @param crowdedByPercent the share of their cores that those workers lose.
 * @param slowWorkers how many of the last workers have slower cores.
 * @param slowSpeedPercent the speed of those cores.
 */
public record CpuSettings(
        List<Integer> cores,
        int crowdedWorkers,
        int crowdedByPercent,
        int slowWorkers,
        int slowSpeedPercent) {
    private static final int MAX_CORES = CpuLoad.MAX_CORES / CpuLoad.ONE;
    private static final double HUNDRED = 100;

    public CpuSettings {
        check(
                !cores.isEmpty()
                        && cores.stream().allMatch(n -> n != null && n >= 1 && n <= MAX_CORES),
                "--cores is a list of numbers from 1 to " + MAX_CORES);
        check(crowdedWorkers >= 0, "--crowded-workers is at least 0");
        check(crowdedByPercent >= 1 && crowdedByPercent <= 95, "--crowded-by is 1 to 95");
        check(slowWorkers >= 0, "--slow-workers is at least 0");
        check(slowSpeedPercent >= 5 && slowSpeedPercent <= 99, "--slow-speed is 5 to 99");
        cores = List.copyOf(cores);
    }

    int coresOf(final int worker) {
        return cores.get(worker % cores.size());
    }

    /** The cores that other programs leave to the worker. */
    double availableOf(final int worker) {
        return coresOf(worker) * (worker < crowdedWorkers ? 1 - crowdedByPercent / HUNDRED : 1);
    }

    /** The speed of the worker's cores, where 1 is that at which run times are stated. */
    double speedOf(final int worker, final int workers) {
        return worker >= workers - slowWorkers ? slowSpeedPercent / HUNDRED : 1;
    }
}
