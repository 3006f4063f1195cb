package io.berth.simulation.workload;

import io.berth.simulation.model.SimulationRandom;

/** The type of workload that a simulation runs. */
public enum Mix {
    /** Calls, faults and limits, without operator commands that affect workers. */
    PLAIN,
    /** All operator commands, on small workers. */
    FULL,
    /** Workers with far more sandboxes than the state machine processes in one entry. */
    CROWDED,
    /** Tenants that compete for too little capacity, without faults. */
    SCARCE;

    /** Returns the mix for a seed. Most seeds use FULL. */
    public static Mix of(final long seed) {
        return switch ((int) Long.remainderUnsigned(seed, 8)) {
            case 3 -> CROWDED;
            case 6 -> SCARCE;
            default -> FULL;
        };
    }

    public Workload workload(final SimulationRandom random) {
        return switch (this) {
            case PLAIN -> new Workload(random);
            case FULL -> new FullWorkload(random);
            case CROWDED -> new CrowdedWorkload(random);
            case SCARCE -> new ScarceWorkload(random);
        };
    }

    public RunScript script(
            final SimulationRandom random, final int workers, final FunctionCatalog functions) {
        return switch (this) {
            case PLAIN -> new RunScript();
            case SCARCE -> new ShortRuns();
            default -> new BadStarts(random, workers, functions);
        };
    }
}
