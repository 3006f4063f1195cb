package io.berth.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ProcessPropertiesTest {
    private static final String LEVEL = "berth.file.sync.level";

    @TempDir private Path directory;

    @ParameterizedTest
    @ValueSource(
            strings = {
                "berth.file.sync.level=1",
                "berth.file.sync.level: 1",
                "berth.file.sync.level 1",
                "  berth.file.sync.level = 1  ",
                "\tberth.file.sync.level\t=\t1\t",
                "berth.file.sync.level=1 # data",
                "berth.file.sync.level=1 // data",
                "berth.file.sync.level=\"1\"",
                "berth.file.sync.level='1' # data",
                "berth.file.sync.level=“1”",
                "berth.file.sync.level=\u00A01\u00A0",
                "\uFEFFberth.file.sync.level=1",
                "# first\r\nberth.file.sync.level=1\r\n",
                "# first\rberth.file.sync.level=1\r",
                "berth.node.dir=C:\\berth\\\r\nberth.file.sync.level=1",
                "berth.file.sync.level=\\\n  1"
            })
    void shouldReadOneValueHoweverItIsWritten(final String text) {
        assertEquals("1", properties(text, Map.of()).text(LEVEL));
    }

    @ParameterizedTest
    @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE"})
    void shouldReadEveryEncodingThatEditorsSave(final String name) throws IOException {
        final Charset charset = Charset.forName(name);
        final Path file = directory.resolve("node.properties");
        Files.write(file, ("\uFEFF# größer\r\n" + LEVEL + "=1\n").getBytes(charset));

        assertEquals("1", ProcessProperties.load(file, Map.of(), new Properties()).text(LEVEL));
    }

    @ParameterizedTest
    @ValueSource(strings = {"ISO-8859-1", "UTF-16LE", "UTF-16BE", "X-UTF-32LE-BOM"})
    void shouldRefuseWhatIsNoText(final String encoding) throws IOException {
        final Path file = directory.resolve("node.properties");
        Files.write(file, "berth.node.id=\u00FC".getBytes(encoding));

        assertEquals(
                "configuration file " + file + " is not a properties file in UTF-8",
                assertThrows(ConfigurationException.class, () -> ProcessProperties.load(file))
                        .getMessage());
    }

    @Test
    void shouldTakeAnEmptyVariableForNoneAndSaySo() {
        final ProcessProperties properties =
                properties(LEVEL + "=1", Map.of("BERTH_FILE_SYNC_LEVEL", ""));

        assertEquals(1, properties.number(LEVEL, 0, 0, 2));
        assertEquals(
                List.of(
                        "environment BERTH_FILE_SYNC_LEVEL: berth.file.sync.level is empty"
                                + " there, which counts as not set"),
                report(properties));
    }

    @Test
    void shouldSayWhereAValueIsFrom() {
        final ProcessProperties properties =
                properties(LEVEL + "=1\nberth.node.id=0", Map.of("BERTH_FILE_SYNC_LEVEL", "\"2\""));

        assertEquals(2, properties.number(LEVEL, 0, 0, 2));
        assertEquals("0", properties.text("berth.node.id"));
        assertEquals(
                "from environment BERTH_FILE_SYNC_LEVEL: berth.file.sync.level=2;"
                        + " from file: berth.node.id=0",
                properties.inForce());
    }

    @ParameterizedTest
    @CsvSource({
        "file.sync.level=1, 'file, line 1: ''file.sync.level'' is not a known setting and has no effect: did you mean berth.file.sync.level?'",
        "BERTH_FILE_SYNC_LEVEL=1, 'file, line 1: ''BERTH_FILE_SYNC_LEVEL'' is not a known setting and has no effect: did you mean berth.file.sync.level?'",
        "[node], 'file, line 1: ''[node]'' is not a known setting and has no effect'"
    })
    void shouldNameALineThatHasNoEffect(final String line, final String warning) {
        final ProcessProperties properties = properties(line, Map.of());

        assertNull(properties.text(LEVEL));
        properties.refuseUnknown("berth.");

        assertEquals(List.of(warning), report(properties));
    }

    @Test
    void shouldNameAVariableThatIsNearlyASetting() {
        final ProcessProperties properties =
                properties("", Map.of("BERTH_SYNC_LEVEL", "1", "BERTH_FILE_SYNCLEVEL", "1"));

        assertNull(properties.text(LEVEL));
        properties.refuseUnknown("berth.");

        assertEquals(
                List.of(
                        "environment BERTH_FILE_SYNCLEVEL has no effect:"
                                + " did you mean BERTH_FILE_SYNC_LEVEL?"),
                report(properties));
    }

    @Test
    void shouldSayWhichOfTwoLinesCounts() {
        final ProcessProperties properties = properties(LEVEL + "=1\n" + LEVEL + "=2\n", Map.of());

        assertEquals("2", properties.text(LEVEL));
        assertEquals(
                "line 2: berth.file.sync.level is set again; line 1 is ignored",
                report(properties).get(0));
    }

    @Test
    void shouldNameWhatWasWrittenForAMissingKey() {
        final ProcessProperties properties = properties("node.id=0", Map.of());

        assertEquals(
                "berth.node.id is missing: from 0; the file has 'node.id'",
                assertThrows(
                                ConfigurationException.class,
                                () -> properties.requiredText("berth.node.id", "from 0"))
                        .getMessage());
    }

    @Test
    void shouldFindAPathHoweverItIsWritten() {
        final String home = System.getProperty("user.home");

        assertEquals(Path.of(home, "a b"), path("~/a b # data"));
        assertEquals(Path.of("/no/where"), path("\"/no/where\""));
        assertEquals(Path.of("C:\\new\\temp"), path("C:\\new\\temp"));
    }

    @Test
    void shouldGoOnUsingADirectoryThatWasMadeToTheLetter() throws IOException {
        final Path literal = Files.createDirectories(directory.resolve("data # mine"));
        final ProcessProperties properties = properties("berth.node.dir=" + literal, Map.of());

        assertEquals(literal, properties.path("berth.node.dir"));
        assertTrue(report(properties).get(0).contains("is taken literally"));
    }

    private Path path(final String text) {
        return properties("berth.node.dir=" + text, Map.of()).path("berth.node.dir");
    }

    private ProcessProperties properties(final String text, final Map<String, String> environment) {
        try {
            final Path file = Files.writeString(directory.resolve("node.properties"), text);
            return ProcessProperties.load(file, environment, new Properties());
        } catch (final IOException ex) {
            throw new AssertionError(ex);
        }
    }

    private static List<String> report(final ProcessProperties properties) {
        return new ArrayList<>(properties.warnings());
    }
}
