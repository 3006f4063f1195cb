package io.berth.simulation.workload;

import io.berth.simulation.model.SimulationRandom;

/** Makes many starts fail or hang on at most one worker and for at most one function. */
public final class BadStarts extends RunScript {
    private final String worker;
    private final String function;
    private final int failsPerMille;
    private final int hangsPerMille;
    private boolean healed;

    public BadStarts(
            final SimulationRandom random, final int workers, final FunctionCatalog functions) {
        worker = random.perMille(400) ? "worker-" + random.below(workers) : "";
        function =
                random.perMille(300)
                        ? functions.names().get(random.below(functions.names().size()))
                        : "";
        hangsPerMille = random.perMille(300) ? (int) random.between(0, 600) : 20;
        failsPerMille = (int) random.between(300, 1_000 - hangsPerMille);
    }

    /** Makes all further starts succeed. */
    public void heal() {
        healed = true;
    }

    /** Starts need no CPU after {@link #heal}, or provisioning hundreds would take too long. */
    @Override
    public int startComputing(final SimulationRandom random) {
        return healed ? 0 : super.startComputing(random);
    }

    @Override
    public Start start(
            final SimulationRandom random, final String onWorker, final String ofFunction) {
        if (healed) {
            return Start.GOOD;
        }
        if (!worker.equals(onWorker) && !function.equals(ofFunction)) {
            return super.start(random, onWorker, ofFunction);
        }
        final int kind = random.below(1_000);
        if (kind < hangsPerMille) {
            return Start.HANGS;
        }
        return kind < hangsPerMille + failsPerMille ? Start.FAILS : Start.GOOD;
    }
}
