package io.berth.simulation;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class OutageScenariosTest {
    static Set<String> names() {
        return OutageScenarios.ALL.keySet();
    }

    @ParameterizedTest
    @MethodSource("names")
    void shouldKeepEveryPromise(final String name) {
        assertDoesNotThrow(() -> new OutageScenarios(Tampering.NONE).run(name));
    }

    @Test
    @Tag("long")
    void shouldPassRandomOutages() {
        for (long seed = 37; seed <= 37 * 24; seed += 37) {
            assertTrue(
                    new Simulation(SimulationSettings.withSeed(seed).withOutages(true))
                                    .run()
                                    .entries()
                            > 0);
        }
    }
}
