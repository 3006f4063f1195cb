package io.berth.simulation.workload;

import io.berth.simulation.BadStarts;
import io.berth.simulation.FunctionCatalog;
import io.berth.simulation.RunScript;
import io.berth.simulation.ShortRuns;
import io.berth.simulation.SimulationRandom;

/** What a simulation is mainly about. */
public enum Mix {
    /** Calls, faults and limits; nothing that operators do to workers. */
    PLAIN,
    /** Everything that operators can do, on small workers. */
    FULL,
    /** Workers with far more sandboxes than one entry looks at. */
    CROWDED,
    /** Tenants that want more room than there is, without faults. */
    SCARCE;

    /** Most seeds are FULL. */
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
