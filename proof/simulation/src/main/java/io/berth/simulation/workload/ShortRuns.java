package io.berth.simulation.workload;

import static io.berth.simulation.model.VirtualTime.MS;

import io.berth.simulation.model.SimulationRandom;

/** A script in which every start succeeds and every run is short. */
public final class ShortRuns extends RunScript {
    @Override
    public Start start(final SimulationRandom random, final String worker, final String function) {
        return Start.GOOD;
    }

    @Override
    public long runNs(final SimulationRandom random, final long timeoutNs) {
        return random.between(20 * MS, 400 * MS);
    }
}
