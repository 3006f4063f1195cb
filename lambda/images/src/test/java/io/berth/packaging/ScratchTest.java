package io.berth.packaging;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ScratchTest {
    @TempDir private Path directory;

    @Test
    void shouldUseTheDirectoryThatTmpdirNames() {
        assertEquals(directory, Scratch.directory(Map.of("TMPDIR", directory + "/")));
    }

    @Test
    void shouldUseTheDefaultIfTmpdirNamesNoDirectory() throws IOException {
        final Path usual = Path.of(System.getProperty("java.io.tmpdir"));
        final Path file = Files.createFile(directory.resolve("file"));

        assertEquals(usual, Scratch.directory(Map.of()));
        for (final Object value : List.of("", file, directory.resolve("missing"))) {
            assertEquals(usual, Scratch.directory(Map.of("TMPDIR", value.toString())));
        }
    }
}
