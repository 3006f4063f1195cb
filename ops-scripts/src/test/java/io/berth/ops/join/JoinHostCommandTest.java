package io.berth.ops.join;

import static io.berth.testing.Texts.assertHas;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.berth.errors.Failure;
import io.berth.ops.cli.DurationConverter;
import io.berth.testing.Program;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;

class JoinHostCommandTest {
    private static void finish(final String... arguments) {
        final JoinHostCommand command = new JoinHostCommand();
        new CommandLine(command)
                .registerConverter(Duration.class, new DurationConverter())
                .parseArgs(arguments);
        command.requireNothingLeftBehind();
    }

    @Test
    void shouldFailAfterAReplacementUnlessTheOldDiskIsErased() {
        assertHas(
                assertThrows(Failure.class, () -> finish("--replace", "10.0.0.1")).getMessage(),
                "berth cluster rotate-ca",
                "berth cluster rotate-master-key");
        assertDoesNotThrow(() -> finish("--replace", "10.0.0.1", "--keep-certificates"));
        assertDoesNotThrow(() -> finish());
    }

    @Test
    void shouldPrintACommandThatHasNoTokenAmongItsArguments() {
        final String berth = "berth() { echo \"arguments: $*, input: $(cat)\"; }; ";

        assertEquals(
                "arguments: join --token-file -, input: secret",
                Program.of("sh -ec", berth + JoinHostCommand.commandFor("secret")).ok().strip());
    }
}
