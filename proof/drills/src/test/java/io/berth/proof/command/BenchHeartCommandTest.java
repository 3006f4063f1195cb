package io.berth.proof.command;

import static io.berth.testing.Berth.BERTH;
import static io.berth.testing.Texts.assertHas;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.StreamSupport;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("long")
@Tag("release")
class BenchHeartCommandTest {

    @TempDir private Path directory;

    @Test
    void shouldMeasureASmallFleet() throws IOException {
        final Path json = directory.resolve("heart.json");
        final Path markdown = directory.resolve("heart.md");

        final String text =
                BERTH.ok(
                        "bench heart --sizes=100 --only=warm-pair,state-size --warm-ups=0 --iterations=1",
                        "--iteration-ms=10",
                        "--no-huge-pages",
                        "--markdown=" + markdown,
                        "--json=" + json);

        final JsonNode report = new ObjectMapper().readTree(json.toFile());
        final JsonNode results = report.get("results");
        assertEquals(
                List.of("uniform", "zipf", "single"),
                StreamSupport.stream(results.spliterator(), false)
                        .map(result -> result.get("access").asText())
                        .toList());
        for (final JsonNode result : results) {
            assertEquals("warm-pair", result.get("name").asText());
            assertEquals(100, result.get("sandboxes").asInt());
            assertTrue(result.get("nsPerOp").asDouble() > 0, result::toString);
            assertTrue(result.get("bytesPerOp").isNumber(), result::toString);
        }
        assertTrue(report.get("stateSizes").get(0).get("bytesPerSandbox").asDouble() > 0);
        assertTrue(report.get("longestEntries").isEmpty());
        assertTrue(report.get("targets").get(0).get("met").isBoolean());
        assertTrue(Files.readString(markdown).contains("| warm-pair | zipf | "));

        assertHas(text, "machine: ", "JVM options: ");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '"',
            value = {
                "--sizes=99          | size 99 out of 100 to 1000000",
                "--sizes=2m          | size 2000000 out of 100 to 1000000",
                "--sizes=            | '' is not a size like 1000 or 10k",
                "--sizes=ten         | 'ten' is not a size like 1000 or 10k",
                "--only=warm         | no benchmark 'warm'; there are warm-pair",
                "--iterations=0      | iterations 0 out of 1 to 100",
                "--repetitions=0     | repetitions 0 out of 1 to 100",
                "--iteration-ms=0    | iteration time in ms 0 out of 1 to 60000",
                "--json=/no/such/dir | cannot write /no/such/dir: its directory is missing",
            })
    void shouldTellInOneLineWhatIsWrong(final String option, final String line) {
        final String err = BERTH.run("bench heart", option).failsInOneLine(2).err();
        assertTrue(err.startsWith("berth: " + line), err);
    }
}
