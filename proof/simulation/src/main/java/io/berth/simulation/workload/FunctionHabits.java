package io.berth.simulation.workload;

import static io.berth.simulation.model.VirtualTime.MS;

import io.berth.simulation.model.SimulationRandom;
import java.util.HashMap;
import java.util.Map;

/** How the calls of each function divide their time between computing and waiting. */
public final class FunctionHabits {
    /**
     * A function's CPU profile.
     *
     * @param computing the share of a call, per mille, that needs a CPU.
     * @param runNs the usual duration of a call on a free core; 0 if the {@link RunScript} decides.
     */
    public record Habit(int computing, long runNs) {}

    private static final int[] COMPUTING = {0, 50, 500, 1_000, 1_000, 1_000};

    private final Map<String, Habit> habits = new HashMap<>();
    private final boolean isSaturated;

    public FunctionHabits(
            final boolean isSaturated,
            final SimulationRandom random,
            final FunctionCatalog functions) {
        this.isSaturated = isSaturated;
        functions.names().forEach(name -> change(name, random));
    }

    /** Returns the function's CPU profile, which all its versions share. */
    public Habit of(final String function) {
        return habits.get(function.split(":")[0]);
    }

    public void set(final String function, final Habit habit) {
        habits.put(function, habit);
    }

    public void change(final String function, final SimulationRandom random) {
        final long longestNs = random.perMille(850) ? 120 * MS : 900 * MS;
        set(
                function,
                new Habit(
                        COMPUTING[random.below(COMPUTING.length)],
                        isSaturated ? random.between(10 * MS, longestNs) : 0));
    }
}
