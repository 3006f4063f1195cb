package io.berth.ops.command;

import static io.berth.ops.command.RotateCommand.OfAuthority.failureIn;
import static io.berth.testing.Texts.assertHas;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

class RotateCommandTest {
    @Test
    void shouldFailWhileAKeyThatItWasToReplaceIsValid() {
        final Map<String, ?> report = Map.of("keptKeys", Set.of("worker-10.0.0.4"));

        assertHas(
                failureIn(report, false).orElseThrow().getMessage(),
                "worker-10.0.0.4",
                "berth keys withdraw");
        assertEquals(Optional.empty(), failureIn(report, true));
        assertEquals(Optional.empty(), failureIn(Map.of("keptKeys", Set.of()), false));
        assertEquals(Optional.empty(), failureIn(Map.of(), false));
    }
}
