package io.berth.proof.command;

import static io.berth.testing.Berth.BERTH;
import static io.berth.testing.Texts.assertHas;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.berth.ops.cli.Output;
import io.berth.schemas.protocol.WorkerEventKind;
import io.berth.simulation.Tampering;
import io.berth.simulation.model.Call;
import io.berth.testing.Program;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

@Tag("long")
@Tag("release")
@Tag("concurrent")
class ExploreCommandTest {
    @TempDir private Path directory;

    private final ByteArrayOutputStream out = new ByteArrayOutputStream();
    private final ByteArrayOutputStream err = new ByteArrayOutputStream();

    @Test
    void shouldExploreAScenarioAndCountItsStates() throws IOException {
        final Path json = directory.resolve("explore.json");

        final String text = explore("--scenario one-slot --depth 4 --json", json);

        final JsonNode result = new ObjectMapper().readTree(json.toFile()).get("results").get(0);
        assertEquals("one-slot", result.get("scenario").asText());
        assertEquals(4, result.get("depth").asInt());
        assertEquals(5, result.get("newStatesPerDepth").size());
        assertTrue(result.get("distinctStates").asLong() > 50);
        assertHas(text, "one-slot: depth 4", "all to depth 4");
    }

    @Test
    void shouldPrintTheShortestPathToAViolationAndReplayIt() throws IOException {
        final Path json = directory.resolve("explore.json");

        assertEquals(1, runPlanted("--scenario one-slot --depth 6 --run-out 1 --json", json));

        final JsonNode result = new ObjectMapper().readTree(json.toFile()).get("results").get(0);
        final String path = result.get("path").asText();
        assertHas(text(out), "--scenario one-slot --path " + path);
        assertHas(text(err), "violation found in one-slot");

        out.reset();
        err.reset();
        assertEquals(1, runPlanted("--scenario one-slot --path", path));
        assertHas(text(out), "begins t1");
        assertHas(text(err), result.get("violation").asText());

        assertHas(explore("--scenario one-slot --path", path), "all checks passed");
    }

    @Test
    void shouldWalkAtRandomAndCutDownWhatFails() throws IOException {
        final Path json = directory.resolve("walks.json");

        explore("--scenario soup --walks 20 --json", json);
        final JsonNode result = new ObjectMapper().readTree(json.toFile()).get("results").get(0);
        assertEquals(20, result.get("walks").asLong());
        assertTrue(result.get("choicesTaken").asLong() > 100);

        assertEquals(1, runPlanted("--scenario one-slot --walks 50 --json", json));
        final JsonNode failed = new ObjectMapper().readTree(json.toFile()).get("results").get(0);
        final String path = failed.get("path").asText();
        assertTrue(path.split(",").length < 5, path);
        assertEquals(1, runPlanted("--scenario one-slot --path", path));
    }

    @Test
    void shouldListTheScenarios() {
        assertHas(explore("--list"), "two-workers");
    }

    @Test
    void shouldSayWhatIsWrongWithTheCommandLine() {
        assertWrong("no scenario 'none'", "--scenario none");
        assertWrong("--path needs --scenario", "--path call.0.0");
        assertWrong("not a choice: 'fly'", "--scenario cancel --path fly");
        assertWrong("run.0.0 is not possible here", "--scenario cancel --path run.0.0");
        assertWrong("--depth is 1 to 1000", "--depth 0");
        assertWrong("--walks is 1 to", "--walks 0");
        assertWrong("--threads is 1 to 256", "--threads 0");
        assertWrong("the format is kind.a.b", "--scenario cancel --path call.0");
        assertWrong("--walks cannot be combined with --depth", "--walks 3 --depth 4");
        assertWrong("--max-time is more than 0", "--max-time 0s");
    }

    private static void assertWrong(final String message, final String options) {
        assertHas(BERTH.run("explore " + options).exits(2).err(), message);
    }

    private static String explore(final String words, final Object... arguments) {
        return BERTH.ok("explore " + words, arguments);
    }

    /** The state machine never hears that a run has ended. */
    private int runPlanted(final String words, final Object... arguments) {
        final Tampering deaf =
                new Tampering() {
                    @Override
                    public List<Call> entry(final List<Call> entry) {
                        return entry.stream().map(ExploreCommandTest::withoutToken).toList();
                    }
                };
        return new CommandLine(new ExploreCommand(new Output(stream(out), stream(err)), () -> deaf))
                .setExecutionExceptionHandler(
                        (failure, command, parsed) -> {
                            stream(err).println(failure.getMessage());
                            return 1;
                        })
                .execute(Program.line(words, arguments).toArray(String[]::new));
    }

    private static Call withoutToken(final Call call) {
        return call.name().equals("workerEvent")
                        && call.argument("kind") == WorkerEventKind.COMPLETED
                ? call.with("token", 0L)
                : call;
    }

    private static PrintStream stream(final ByteArrayOutputStream bytes) {
        return new PrintStream(bytes, true, StandardCharsets.UTF_8);
    }

    private static String text(final ByteArrayOutputStream bytes) {
        return bytes.toString(StandardCharsets.UTF_8);
    }
}
