package io.berth.ops;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The command without {@code lib/proof}: this module does not depend on what is in there. */
class LeanInstallTest {
    private final ByteArrayOutputStream out = new ByteArrayOutputStream();
    private final ByteArrayOutputStream err = new ByteArrayOutputStream();

    @Test
    void shouldListWhatAnOperatorRuns() {
        assertEquals(
                List.of(
                        "run",
                        "cluster",
                        "functions",
                        "tenants",
                        "workers",
                        "zones",
                        "policy",
                        "keys",
                        "invocations",
                        "invoke",
                        "logs",
                        "audit",
                        "explain",
                        "top",
                        "node",
                        "worker",
                        "front-end",
                        "doctor",
                        "help"),
                List.copyOf(
                        BerthCommand.commandLine(System.out, System.err)
                                .getSubcommands()
                                .keySet()));
        assertEquals(0, run("--help"));
        assertFalse(out.toString(StandardCharsets.UTF_8).contains("demo"), out::toString);
    }

    @Test
    void shouldNotKnowWhatIsNotThere() {
        assertEquals(2, run("demo"));
        assertEquals(
                "Try 'berth --help'.",
                err.toString(StandardCharsets.UTF_8).lines().skip(1).findFirst().orElse(""));
    }

    private int run(final String... args) {
        return BerthCommand.execute(
                new PrintStream(out, true, StandardCharsets.UTF_8),
                new PrintStream(err, true, StandardCharsets.UTF_8),
                args);
    }
}
