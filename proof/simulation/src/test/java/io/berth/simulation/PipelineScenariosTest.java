package io.berth.simulation;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import java.util.Set;
import java.util.stream.LongStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class PipelineScenariosTest {
    static Set<String> names() {
        return PipelineScenarios.ALL.keySet();
    }

    @ParameterizedTest
    @MethodSource("names")
    void shouldPassEveryCheck(final String name) {
        assertDoesNotThrow(() -> new PipelineScenarios(Tampering.NONE, Scenario.SEED).run(name));
    }

    static LongStream seeds() {
        return LongStream.range(0, Long.getLong("berth.seeds", 12));
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void shouldReportTrueOutcomesUnderRandomFaults(final long seed) {
        assertDoesNotThrow(
                () ->
                        new PipelineScenarios(Tampering.NONE, seed)
                                .run(
                                        "a pipeline with random faults"
                                                + (seed % 3 == 0 ? "" : PipelineScenarios.AHEAD)));
    }
}
