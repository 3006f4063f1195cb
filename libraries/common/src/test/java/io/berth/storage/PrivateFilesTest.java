package io.berth.storage;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PrivateFilesTest {
    @TempDir private Path directory;

    @Test
    void shouldCreatePrivateDirectoriesAndLeaveExistingOnesUnchanged() throws IOException {
        Files.setAttribute(directory, "unix:mode", 0755);

        assertEquals(0700, mode(PrivateFiles.createDirectory(directory.resolve("a/b"))));
        assertEquals(0755, mode(PrivateFiles.createDirectory(directory)));
    }

    @Test
    void shouldKeepTheGroupsAccessWhenClosingADirectoryToOthers() throws IOException {
        Files.setAttribute(directory, "unix:mode", 0775);

        PrivateFiles.closeToOthers(directory);

        assertEquals(0770, mode(directory));
    }

    @Test
    void shouldNotCloseASharedDirectorySuchAsTmp() throws IOException {
        Files.setAttribute(directory, "unix:mode", 01777);

        assertThrows(IOException.class, () -> PrivateFiles.closeToOthers(directory));
        assertEquals(01777, mode(directory));
    }

    private static int mode(final Path path) throws IOException {
        return (int) Files.getAttribute(path, "unix:mode") & 01777;
    }
}
