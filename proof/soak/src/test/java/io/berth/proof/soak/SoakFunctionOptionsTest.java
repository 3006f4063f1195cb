package io.berth.proof.soak;

import static io.berth.testing.Texts.assertHas;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.berth.errors.UserError;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

class SoakFunctionOptionsTest {
    @TempDir private Path directory;

    @ParameterizedTest
    @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE"})
    void shouldReadPayloadsAsWindowsSavesThem(final String encoding) throws IOException {
        final Path file =
                Files.writeString(
                        directory.resolve("payloads"),
                        "\uFEFF{\"n\": \"Zoë\"} \r\n\r\n[2]",
                        Charset.forName(encoding));

        assertEquals(List.of("{\"n\": \"Zoë\"}", "[2]"), payloadsOf(file));
    }

    @Test
    void shouldReadTheFilesOfADirectoryInTheOrderOfTheirNames() throws IOException {
        Files.writeString(directory.resolve("b.json"), "{\n}");
        Files.writeString(directory.resolve("a.json"), "1");
        Files.writeString(directory.resolve(".DS_Store"), "junk");

        assertEquals(List.of("1", "{\n}"), payloadsOf(directory));
    }

    @Test
    void shouldRefuseOneDocumentThatSpansLines() throws IOException {
        final Path file = Files.writeString(directory.resolve("event.json"), "{\n  \"n\": 1\n}\n");

        assertHas(
                assertThrows(UserError.class, () -> payloadsOf(file)).getMessage(),
                "one JSON document");
    }

    private static List<String> payloadsOf(final Path path) {
        return CommandLine.populateCommand(
                        new SoakFunctionOptions(), "--function", "f", "--payloads", path.toString())
                .own()
                .payloads()
                .stream()
                .map(payload -> new String(payload, UTF_8))
                .toList();
    }
}
