package io.berth.simulation;

import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import io.berth.simulation.model.Call;
import io.berth.simulation.model.CheckFailure;
import java.util.List;
import java.util.function.Supplier;
import java.util.regex.Pattern;

/** Runs seeds with something planted until the check that is meant finds it. */
public final class PlantedViolation {
    private static final int SEEDS = 60;
    private static final int ENTRIES = 2_000;

    private PlantedViolation() {}

    /** Some seed must fail, and for this reason; another check may be first in others. */
    public static void assertFound(final Supplier<Tampering> tampering, final String reason) {
        assertFound(tampering, reason, 1);
    }

    /** The same by the naive twin, which sees the entries as they were sent. */
    static void assertFoundByTwin(final Supplier<Tampering> tampering, final String reason) {
        assertFoundByTwin(tampering, reason, 1);
    }

    static void assertFoundByTwin(
            final Supplier<Tampering> tampering, final String reason, final long firstSeed) {
        assertFound(() -> besideTwin(tampering.get()), reason, firstSeed);
    }

    private static Tampering besideTwin(final Tampering planted) {
        return new Tampering() {
            @Override
            public List<Call> entry(final List<Call> entry) {
                return planted.entry(entry);
            }

            @Override
            public List<Call> outputs(final List<Call> outputs) {
                return planted.outputs(outputs);
            }

            @Override
            public boolean asksTheTwin() {
                return true;
            }
        };
    }

    /**
     * @param reason pattern in the text of the failure.
     * @param firstSeed where to begin: one that is known to find it soon.
     */
    static void assertFound(
            final Supplier<Tampering> tampering, final String reason, final long firstSeed) {
        final Pattern wanted = Pattern.compile(reason);
        String other = "nothing";
        for (long seed = firstSeed; seed < firstSeed + SEEDS; seed++) {
            final SimulationSettings settings =
                    SimulationSettings.withSeed(seed).withEntries(ENTRIES).withTraceLines(0);
            try {
                new Simulation(settings, tampering.get()).run();
            } catch (final SimulationFailure found) {
                assertTrue(found.getCause() instanceof CheckFailure, found.toString());
                if (wanted.matcher(found.getMessage()).find()) {
                    return;
                }
                other = found.getMessage();
            }
        }
        fail("none of " + SEEDS + " seeds finds " + reason + "; found was " + other);
    }
}
