package io.berth.ops.local;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class JavaCommandTest {
    private static final String CLASS_PATH = "tests:b.jar:classes:a.jar";

    @TempDir private Path directory;

    @Test
    void shouldPutJarsFirstForAnArchive() throws IOException {
        final String archive = Files.createFile(directory.resolve("classes.jsa")).toString();
        assertEquals(
                List.of("-XX:SharedArchiveFile=" + archive, "-cp", "b.jar:a.jar:tests:classes"),
                JavaCommand.classOptions(CLASS_PATH, archive));
    }

    @Test
    void shouldKeepTheClassPathWithoutAnArchive() {
        final List<String> unchanged = List.of("-cp", CLASS_PATH);
        assertEquals(unchanged, JavaCommand.classOptions(CLASS_PATH, ""));
        assertEquals(
                unchanged,
                JavaCommand.classOptions(CLASS_PATH, directory.resolve("absent").toString()));
    }
}
