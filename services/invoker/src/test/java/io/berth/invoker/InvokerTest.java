package io.berth.invoker;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.berth.client.ClusterHandle;
import io.berth.client.protocol.ClientSettings;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class InvokerTest {
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void shouldPassPipeliningToAClientWhoseRunsOutliveIt(final boolean pipelining) {
        final ClientSettings settings =
                Invoker.contextOf(ClusterHandle.of("0=127.0.0.1:9"), pipelining, line -> {})
                        .settings();
        assertEquals(pipelining, settings.pipelining());
        assertTrue(settings.runsOutlive());
    }
}
