package io.berth.ops.output;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.berth.errors.UserError;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class JsonReportTest {
    @TempDir private Path directory;

    @Test
    void shouldWriteOneObjectAndReplaceTheFormerFile() throws IOException {
        final Path file = directory.resolve("report.json");
        JsonReport.write(file, Map.of("old", 1));

        JsonReport.write(file, Map.of("latencyUs", Map.of("p50", 12)));

        final JsonNode read = new ObjectMapper().readTree(file.toFile());
        assertEquals(12, read.get("latencyUs").get("p50").asInt());
        assertFalse(read.has("old"));
        assertFalse(Files.exists(directory.resolve("report.json.part")));
    }

    @Test
    void shouldSayWhyAFileCannotBeWritten() {
        final Path file = directory.resolve("none").resolve("report.json");

        final UserError failure =
                assertThrows(UserError.class, () -> JsonReport.write(file, Map.of()));

        assertEquals("cannot write " + file + ": no such file or directory", failure.getMessage());
    }

    @Test
    void shouldNotTakeThePlaceOfADevice() {
        final UserError error =
                assertThrows(UserError.class, () -> JsonReport.checkWritable(Path.of("/dev/null")));
        assertEquals("cannot write /dev/null: it is not a regular file", error.getMessage());
    }

    @Test
    void shouldWriteWholeNumbersWithoutAFraction() {
        assertEquals(
                "[ 30000, 0.5, 1.0E300, \"NaN\" ]",
                new String(
                                JsonReport.bytes(List.of(30000.0, 0.5, 1e300, Double.NaN)),
                                StandardCharsets.UTF_8)
                        .strip());
    }
}
