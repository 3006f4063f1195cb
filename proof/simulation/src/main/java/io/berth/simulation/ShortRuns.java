package io.berth.simulation;

import static io.berth.simulation.VirtualTime.MS;

/** A script in which every start succeeds and every run is short. */
public final class ShortRuns extends RunScript {
    @Override
    Start start(final SimulationRandom random, final String worker, final String function) {
        return Start.GOOD;
    }

    @Override
    long runNs(final SimulationRandom random, final long timeoutNs) {
        return random.between(20 * MS, 400 * MS);
    }
}
