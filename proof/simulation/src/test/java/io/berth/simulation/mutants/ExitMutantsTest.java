package io.berth.simulation.mutants;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.berth.simulation.ExitSimulation;
import java.nio.file.Path;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The rule for a member's exit passes its simulation, and each check there catches a mistake. */
class ExitMutantsTest {
    private static final int SEEDS = 40;
    private static final Path SOURCE =
            Path.of("cluster-node/src/main/java/io/berth/node/group/ExitRule.java");
    private static final MutantCompiler COMPILER = new MutantCompiler();

    @Test
    void shouldPassWithoutAMistake() {
        assertTrue(LongStream.rangeClosed(1, SEEDS).map(ExitSimulation::run).sum() > SEEDS);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
            a living member is reported | end == End.REFUSED && | end != End.UNKNOWN &&
            a living member is reported | end == End.REFUSED && | end != End.CLOSED &&
            an exit is reported twice | End.REFUSED && attempts > 0; | End.REFUSED;
            an exit is not noticed | QUICK_ATTEMPTS = 3; | QUICK_ATTEMPTS = 1;
            a port is flooded | BRIEF_MS = 100; | BRIEF_MS = -1;
            """)
    void shouldBeCaughtByItsCheck(
            final String check, final String original, final String replacement) throws Exception {
        new Mutant("ExitRule", "exits", SOURCE, original, replacement, check, null)
                .requireCaught(COMPILER, ExitSimulation.class, SEEDS);
    }
}
