package io.berth.proof.command;

import static io.berth.testing.Berth.BERTH;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.berth.proof.partition.RandomLoss;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class BenchLinksCommandTest {
    @TempDir private Path directory;

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "speed | there is no part 'speed'; choose decision, fail-over, calls or loss",
                "loss --rounds 5 | --rounds does not apply to loss, which takes --duration",
                "calls --rate 500 | --rate does not apply to calls, which takes --rounds, --turn, --warm-up",
                "fail-over --rounds 4 | --rounds is 5 to 1000",
                "decision --rate 200 | --rate is 201 to 10000",
                "loss --duration 2h | --duration in seconds is 1 to 3600"
            })
    void shouldRefuseInOneLineBeforeItStartsAnything(final String arguments, final String line) {
        assertEquals(
                "berth: " + line, BERTH.run("bench links " + arguments).exits(2).text().strip());
    }

    @Test
    @Tag("long")
    @Tag("release")
    @Timeout(300)
    void shouldJudgeTheMedianDecisionAtBothRates() throws IOException {
        final Map<String, JsonNode> rows =
                rowsOf("decision --rounds=5 --turn=1s --warm-up=1s --rate=300");

        for (final String name : new String[] {"200 calls/s: p50 us, ", "300 calls/s: p50 us, "}) {
            assertTrue(
                    figure(rows.get(name + "UDP")) > 0 && figure(rows.get(name + "links")) > 0,
                    rows::toString);
            assertEquals("at most 1.25", rows.get(name + "links to UDP").get("bound").asText());
        }
    }

    @Test
    @Tag("long")
    @Tag("release")
    @Timeout(400)
    void shouldDropTheStatedShareOfPacketsAndBoundTheElectionsByThoseOverUdp() throws IOException {
        final Optional<String> obstacle = RandomLoss.unavailable();
        assumeTrue(obstacle.isEmpty(), obstacle::get);

        final Map<String, JsonNode> rows = rowsOf("loss --duration=20s");

        for (final int percent : new int[] {1, 5}) {
            final String prefix = percent + " % loss: ";
            assertEquals(percent, figure(rows.get(prefix + "packets dropped, UDP")), 0.7 * percent);
            assertEquals(
                    percent, figure(rows.get(prefix + "packets dropped, links")), 0.7 * percent);
            assertEquals(
                    "at most " + rows.get(prefix + "elections, UDP").get("measured").asText(),
                    rows.get(prefix + "elections, links").get("bound").asText());
        }
    }

    private Map<String, JsonNode> rowsOf(final String arguments) throws IOException {
        final Path json = directory.resolve("links.json");
        BERTH.ok("bench links " + arguments, "--json=" + json);
        final Map<String, JsonNode> rows = new HashMap<>();
        new ObjectMapper()
                .readTree(json.toFile())
                .get("targets")
                .forEach(row -> rows.put(row.get("name").asText(), row));
        return rows;
    }

    private static double figure(final JsonNode row) {
        return Double.parseDouble(row.get("measured").asText().split(" ")[0]);
    }
}
