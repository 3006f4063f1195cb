package io.berth.simulation.mutants;

import io.berth.simulation.MutantHistory;

/**
 * What is simulated.
 *
 * @param scenario name of a directed history; empty: at random from the seed.
 * @param seed of the run.
 * @param entries of a run at random.
 * @param asksTwin whether the naive twin judges, too.
 */
record History(String scenario, long seed, int entries, boolean asksTwin) {
    static History random(final long seed, final int entries) {
        return new History("", seed, entries, false);
    }

    /** The state machine alone, beside its naive twin, upon commands at random. */
    static History besideTwin(final long seed) {
        return new History(MutantHistory.TWIN, seed, 3_000, true);
    }

    static History scenario(final String name) {
        return new History(name, 7, 0, false);
    }

    /** A directed history that the reference model judges as well as the checkers. */
    static History judged(final String name) {
        return scenario(name).withTwin();
    }

    /** The same, and the naive twin is asked beside the checkers. */
    History withTwin() {
        return new History(scenario, seed, entries, true);
    }

    /** The same, judged by whoever judges the other. */
    History like(final History other) {
        return new History(scenario, seed, entries, other.asksTwin);
    }

    @Override
    public String toString() {
        return scenario.isEmpty() || scenario.equals(MutantHistory.TWIN)
                ? scenario + " seed " + seed + ", " + entries + " entries"
                : scenario;
    }
}
