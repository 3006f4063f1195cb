package io.berth.simulation;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import java.util.Set;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class TenantScenariosTest {
    static Set<String> names() {
        return TenantScenarios.ALL.keySet();
    }

    @ParameterizedTest
    @MethodSource("names")
    void shouldKeepEveryPromise(final String name) {
        assertDoesNotThrow(() -> new TenantScenarios(Tampering.NONE).run(name));
    }
}
