package io.berth.proof.simulate;

import java.util.List;

/** The parts of a simulation that every {@link CallTarget} uses, with the CPUs of each worker. */
record SimulatedFleet(
        DaySettings settings,
        Timeline time,
        List<SharedCpus> cpus,
        DayMeter meter,
        Overheads overheads) {}
