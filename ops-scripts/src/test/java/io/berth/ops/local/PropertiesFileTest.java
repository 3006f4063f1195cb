package io.berth.ops.local;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class PropertiesFileTest {
    @ParameterizedTest
    @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE"})
    void shouldReadAndUpdateSettingsAsAnEditorSavedThem(
            final String encoding, @TempDir final Path dir) throws IOException {
        final String text = "\uFEFFberth.node.id=0\r\nberth.profile=dev \r\n";
        final Path file = Files.write(dir.resolve("node.properties"), text.getBytes(encoding));

        assertEquals(
                Map.of("berth.node.id", "0", "berth.profile", "dev"), PropertiesFile.read(file));
        PropertiesFile.update(file, Map.of("berth.node.id", "1"));

        assertEquals(List.of("berth.profile=dev ", "berth.node.id=1"), Files.readAllLines(file));
    }
}
