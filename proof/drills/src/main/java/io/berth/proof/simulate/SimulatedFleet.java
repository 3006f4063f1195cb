package io.berth.proof.simulate;

import java.util.List;

/**
 * What a run has whichever {@link CallTarget} it uses.
 *
 * @param cpus those of each worker.
 */
record SimulatedFleet(DaySettings settings, Timeline time, List<SharedCpus> cpus, DayMeter meter) {}
