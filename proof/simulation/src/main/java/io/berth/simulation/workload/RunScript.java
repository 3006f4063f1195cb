package io.berth.simulation.workload;

import static io.berth.simulation.model.VirtualTime.MS;
import static io.berth.simulation.model.VirtualTime.SECOND;

import io.berth.simulation.model.SimulationRandom;

/** Decides the duration and outcome of starts and runs: at random, unless overridden. */
public class RunScript {
    /** The duration of a run that never ends by itself. */
    public static final long ENDLESS = Long.MAX_VALUE;

    /** The outcome of a sandbox start. */
    public enum Start {
        GOOD,
        FAILS,
        /** The sandbox reports neither success nor failure. */
        HANGS
    }

    public Start start(final SimulationRandom random, final String worker, final String function) {
        if (random.perMille(10)) {
            return Start.HANGS;
        }
        return random.perMille(80) ? Start.FAILS : Start.GOOD;
    }

    public long startUpNs(final SimulationRandom random, final long expectedNs) {
        return expectedNs / 2 + random.between(0, expectedNs);
    }

    /** Returns the share of a start's duration, per mille, that needs a CPU. */
    public int startComputing(final SimulationRandom random) {
        return random.perMille(750) ? 1_000 : 100;
    }

    /** Returns the duration of one run of a function that usually takes {@code usualNs}. */
    public long usualRunNs(
            final SimulationRandom random, final long usualNs, final long timeoutNs) {
        return random.perMille(10)
                ? runNs(random, timeoutNs)
                : usualNs / 2 + random.between(0, usualNs);
    }

    public long runNs(final SimulationRandom random, final long timeoutNs) {
        final int kind = random.below(1_000);
        if (kind < 600) {
            return random.between(0, 60 * MS);
        }
        if (kind < 850) {
            return random.between(50 * MS, 800 * MS);
        }
        if (kind < 950) {
            return random.between(0, 2 * timeoutNs);
        }
        return timeoutNs + random.between(0, 4 * SECOND);
    }

    /** Returns the duration of a booked run. Most are short, so that a booking has many runs. */
    public long bookedRunNs(final SimulationRandom random, final long timeoutNs) {
        return random.perMille(700) ? random.between(0, 5 * MS) : runNs(random, timeoutNs);
    }

    public boolean fails(final SimulationRandom random) {
        return random.perMille(100);
    }

    /** Returns how long a run continues after it is interrupted. */
    public long interruptNs(final SimulationRandom random) {
        final int kind = random.below(1_000);
        if (kind < 940) {
            return random.between(0, 80 * MS);
        }
        return kind < 990 ? random.between(SECOND, 6 * SECOND) : ENDLESS;
    }
}
