package io.berth.simulation;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.berth.simulation.model.LoadEvent;
import java.util.Set;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class LoadScenariosTest {
    static Set<String> names() {
        return LoadScenarios.ALL.keySet();
    }

    @ParameterizedTest
    @MethodSource("names")
    void shouldKeepEveryPromise(final String name) {
        final LoadScenarios scenarios = new LoadScenarios(Tampering.NONE);
        scenarios.run(name);
        assertTrue(scenarios.scenario().world().coverage.load().get(LoadEvent.REPORTS) > 0);
    }
}
