package io.berth.ops.local;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class JavaCommandTest {
    private static final String CLASS_PATH = "tests:b.jar:classes:a.jar";

    @TempDir private Path directory;

    @Test
    void shouldPutJarsFirstForAnArchive() throws IOException {
        final Path file = Files.writeString(directory.resolve("classes.jsa"), "classes");

        final List<String> options =
                JavaCommand.classOptions(CLASS_PATH, Optional.of(new ClassArchive(file)));

        assertEquals("-XX:SharedArchiveFile=" + file, options.get(0));
        assertEquals("b.jar:a.jar:tests:classes", options.get(options.indexOf("-cp") + 1));
    }

    @ParameterizedTest
    @CsvSource({
        "always [madvise] never, 1",
        "[always] madvise never, 1",
        "always madvise [never], 0"
    })
    void shouldAskForHugePagesOnlyIfTheKernelOffersThem(final String modes, final int options)
            throws IOException {
        final Path file = directory.resolve("enabled");
        assertEquals(List.of(), JavaCommand.hugePageOptions(file));

        Files.writeString(file, modes + "\n");

        assertEquals(options, JavaCommand.hugePageOptions(file).size());
    }

    @Test
    void shouldKeepTheClassPathWithoutAnArchive() {
        assertEquals(
                List.of("-cp", CLASS_PATH), JavaCommand.classOptions(CLASS_PATH, Optional.empty()));
    }
}
