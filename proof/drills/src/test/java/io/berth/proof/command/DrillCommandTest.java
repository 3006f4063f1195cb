package io.berth.proof.command;

import static io.berth.testing.Berth.BERTH;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class DrillCommandTest {
    @ParameterizedTest
    @ValueSource(strings = {"loss", "sessions", "deaf-client"})
    void shouldSkipADrillThatNeedsUdpWhenLinksAreRequired(final String drill) {
        final String text = BERTH.run("drill --links " + drill).exits(0).text();

        assertTrue(text.contains("so it needs UDP: omit --links"), text);
    }
}
