package io.berth.simulation;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import java.util.Set;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class DemandScenariosTest {
    static Set<String> names() {
        return DemandScenarios.ALL.keySet();
    }

    @ParameterizedTest
    @MethodSource("names")
    void shouldPassEveryCheck(final String name) {
        assertDoesNotThrow(() -> new DemandScenarios(Tampering.NONE).run(name));
    }
}
