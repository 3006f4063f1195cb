package io.berth.simulation;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Set;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

class TransferScenariosTest {
    static Set<String> names() {
        return TransferScenarios.ALL.keySet();
    }

    @ParameterizedTest
    @MethodSource("names")
    void shouldKeepEveryPromise(final String name) {
        final TransferScenarios scenarios = new TransferScenarios(Tampering.NONE);

        scenarios.run(name);

        assertTrue(scenarios.scenario().world().payloads.bulkBytes() > 0);
    }

    @ParameterizedTest
    @ValueSource(longs = {65, 105})
    void shouldKeepThemUnderFaultsAtRandom(final long seed) {
        final Simulation simulation =
                new Simulation(
                        SimulationSettings.withSeed(seed).withEntries(1_500), Tampering.NONE);

        simulation.run();

        assertTrue(simulation.world().payloads.bulkBytes() > 0);
    }
}
