package io.berth.testing;

import static io.berth.testing.Texts.assertHas;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.opentest4j.TestAbortedException;

class ProgramTest {
    @Test
    void shouldSplitOnlyTheWordsAndExpandCollectionsAndArrays() {
        assertEquals(
                "[a][b c][1][d][][e]",
                Program.of("printf  [%s] a", "b c", List.of(1, new String[] {"d", ""}), "e").ok());
    }

    @Test
    void shouldKeepTheStreamsApartUnlessTheyAreMerged() {
        final String script = "echo $FIRST >&2; cat; exit 3";
        final Program program = Program.of("sh -c", script).variable("FIRST", 1).input("2\n");

        assertEquals(new Output("sh -c " + script, 3, "2\n", "1\n", "2\n1\n"), program.run());
        assertEquals("1\n2\n", program.mergingStreams().run().out());
        assertHas(
                assertThrows(AssertionError.class, program::ok).getMessage(),
                "exited with 3",
                "1\n2\n");
    }

    @Test
    void shouldKillTheProcessAndItsDescendantsAfterTheTimeout() {
        final Program program =
                Program.of("sh -c", "sleep 600 & echo pids $$ $!; wait")
                        .within(Duration.ofSeconds(1));

        final String message = assertThrows(AssertionError.class, program::run).getMessage();

        assertHas(message, "did not exit in time");
        for (final String pid : Texts.find(message, "(?<=pids )\\d+ \\d+").split(" ")) {
            // A process that only waits to be reaped has no command.
            Eventually.await(
                    Duration.ofSeconds(30),
                    () -> "the exit of " + pid,
                    () ->
                            ProcessHandle.of(Long.parseLong(pid))
                                    .flatMap(process -> process.info().command())
                                    .isEmpty());
        }
    }

    @Test
    void shouldSkipTheTestAndNameAMissingProgram() {
        assertFalse(Program.isInstalled("sh", "absent-program"));
        assertEquals(
                "absent-program is not installed",
                assertThrows(
                                TestAbortedException.class,
                                () -> Program.requireAll("sh", "absent-program"))
                        .getMessage());
    }
}
