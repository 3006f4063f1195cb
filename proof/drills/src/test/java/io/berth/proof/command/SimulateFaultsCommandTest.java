package io.berth.proof.command;

import static io.berth.testing.Berth.BERTH;
import static io.berth.testing.Texts.assertHas;
import static io.berth.testing.Texts.assertLacks;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.berth.ops.cli.Output;
import io.berth.proof.faults.FailureFile;
import io.berth.simulation.Tampering;
import io.berth.simulation.model.Call;
import io.berth.testing.Program;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

@Tag("long")
@Tag("concurrent")
class SimulateFaultsCommandTest {
    @TempDir private Path directory;

    private final ByteArrayOutputStream out = new ByteArrayOutputStream();
    private final ByteArrayOutputStream err = new ByteArrayOutputStream();

    @Test
    void shouldRunSeedsAndSayWhatTheyCameTo() throws IOException {
        final Path json = directory.resolve("sweep.json");

        final String output = simulate("--seeds 3 --entries 300 --threads 2 --json", json);

        final JsonNode report = new ObjectMapper().readTree(json.toFile());
        assertEquals(3, report.get("seeds").asLong());
        assertEquals(0, report.get("failedSeeds").asLong());
        assertTrue(report.get("entries").asLong() >= 900);
        assertTrue(report.get("calls").asLong() > 0);
        assertTrue(report.get("faults").get("PAYLOADS_CUT").isNumber());
        assertEquals(0, report.get("failures").size());
        assertHas(output, "3, of which 0 failed", "leader changes");
    }

    @Test
    void shouldWriteAHistoryThatFailsAgain() throws IOException {
        final Path history = directory.resolve("history.json");
        final Path json = directory.resolve("sweep.json");

        assertEquals(1, runPlanted("--seeds 1 --history", history, "--no-shrink", "--json", json));

        assertHas(text(), "--replay " + history);
        assertHas(text(), "--seeds 1 --seed 1");
        final JsonNode failure = new ObjectMapper().readTree(json.toFile()).get("failures").get(0);
        assertEquals(1, failure.get("seed").asLong());
        assertEquals(history.toString(), failure.get("history").asText());

        out.reset();
        assertEquals(1, runPlanted("--replay", history));
        assertHas(text(), "fails at entry " + failure.get("entry").asLong());
        assertHas(text(), failure.get("reason").asText());
        assertEquals("the history reproduces the failure", reason);
    }

    @Test
    void shouldBookInEverySeedAndSayWhatWasLeftOut() throws IOException {
        final Path json = directory.resolve("sweep.json");

        final String output = simulate("--seeds 2 --entries 1000 --bookings --json", json);

        final JsonNode report = new ObjectMapper().readTree(json.toFile());
        for (final String count : List.of("granted", "runs", "recalls")) {
            assertTrue(report.get("bookings").get(count).asLong() > 0, output);
        }
        assertTrue(report.get("commands").get("createFunction").asLong() > 0, output);
        assertTrue(report.get("leftOut").toString().contains("raiseCellEpoch"), output);
        assertHas(output, "booked runs;", "CELL_RESTORES");
    }

    @Test
    void shouldFailAgainWithTheOptionsOfTheSweep() {
        final String history = directory.resolve("history.json").toString();
        runPlanted("--seeds 1 --bookings --restores --history", history, "--no-shrink");

        assertHas(text(), "--seed 1 --entries 3000 --bookings --restores");
        assertTrue(FailureFile.read(Path.of(history)).settings().bookings());
        assertEquals(1, runPlanted("--replay", history));
        assertEquals("the history reproduces the failure", reason);
    }

    @Test
    void shouldSayThatAHistoryDoesNotFailAnyMore() {
        final Path history = directory.resolve("history.json");
        runPlanted("--seeds 1 --history", history, "--no-shrink");

        assertHas(simulate("--replay", history), "does not fail any more");
    }

    @Test
    void shouldSayInOneLineWhatIsWrong() throws IOException {
        final Path text = Files.writeString(directory.resolve("text"), "no history");
        final Path list = Files.writeString(directory.resolve("list"), "[]");
        final Path empty = Files.writeString(directory.resolve("empty"), "{}");

        assertWrong("--seeds N or --replay FILE is needed", "");
        assertWrong("--seeds is 1 or more", "--seeds 0");
        assertWrong("--entries is 1 to 100000000", "--seeds 1 --entries 0");
        assertWrong("--threads is 1 to 256", "--seeds 1 --threads 257");
        assertWrong("cannot read", "--replay", directory.resolve("none"));
        assertWrong("is not a history: ", "--replay", text);
        assertWrong("is not a history: it is not a JSON object", "--replay", list);
        assertWrong("is not a history: seed is missing", "--replay", empty);
        assertWrong("--replay cannot be combined", "--replay", empty, "--seeds", "1");
        assertWrong("cannot write", "--seeds 1 --history", directory);
    }

    private static void assertWrong(
            final String text, final String words, final Object... arguments) {
        assertLacks(
                BERTH.run("simulate-faults " + words, arguments).failsInOneLine(2, text).err(),
                "Exception");
    }

    private static String simulate(final String words, final Object... arguments) {
        return BERTH.ok("simulate-faults " + words, arguments);
    }

    private String reason;

    /** The command with a heart that is told of no completed run. */
    private int runPlanted(final String words, final Object... arguments) {
        final CommandLine command =
                new CommandLine(
                        new SimulateFaultsCommand(
                                new Output(new PrintStream(out), new PrintStream(err)),
                                () -> new DelayedDeadlines()));
        command.setExecutionExceptionHandler(
                (failure, line, parsed) -> {
                    reason = failure.getMessage();
                    return 1;
                });
        return command.execute(Program.line(words, arguments).toArray(String[]::new));
    }

    /** The second copy is given other deadlines than the first. */
    private static final class DelayedDeadlines implements Tampering {
        @Override
        public List<Call> copiedEntry(final List<Call> entry) {
            final Call first = entry.get(0);
            return first.name().equals("invoke")
                    ? List.of(first.with("deadlineNs", first.number("deadlineNs") + 1_000_000_000L))
                    : entry;
        }
    }

    private String text() {
        return out.toString(StandardCharsets.UTF_8);
    }
}
