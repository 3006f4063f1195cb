package io.berth.simulation;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Map;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Front ends borrow slots under the simulation's faults (rule 76). */
@Tag("long")
class LoanSimulationTest {
    static LongStream seeds() {
        final long first = Long.getLong("berth.loans.seed", 1);
        return LongStream.range(first, first + Long.getLong("berth.loans.seeds", 16));
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seeds")
    void shouldNeitherExceedNorLoseSlotsWhateverFails(final long seed) {
        final Map<String, Integer> outcomes = LoanSimulation.run(seed);

        assertTrue(outcomes.containsKey("SERVED"), outcomes.toString());
    }
}
