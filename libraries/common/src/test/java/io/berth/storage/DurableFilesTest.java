package io.berth.storage;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DurableFilesTest {
    @TempDir Path directory;

    @Test
    void shouldReplaceAFileAndKeepItsPermissionsAndItsLink() throws IOException {
        final Path file = Files.writeString(directory.resolve("keys"), "a longer, older text\n");
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-r-----"));
        final Path link = Files.createSymbolicLink(directory.resolve("link"), file);
        final Path oldContent = Files.createLink(directory.resolve("old"), file);

        DurableFiles.write(link, List.of("new"));

        assertEquals("new\n", Files.readString(file));
        assertEquals("a longer, older text\n", Files.readString(oldContent));
        assertEquals(
                "rw-r-----", PosixFilePermissions.toString(Files.getPosixFilePermissions(file)));
        assertTrue(Files.isSymbolicLink(link));
        assertEquals(List.of("keys", "link", "old"), names());
    }

    @Test
    void shouldLeaveNoDraftAfterAFailure() throws IOException {
        final Path taken = DurableFiles.createDirectories(directory.resolve("taken/inner"));

        assertThrows(IOException.class, () -> DurableFiles.write(taken.getParent(), List.of("x")));

        assertEquals(List.of("taken"), names());
    }

    private List<String> names() throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return files.map(file -> file.getFileName().toString()).sorted().toList();
        }
    }

    @Test
    void shouldRewriteAPartOfAFileWithoutChangingIt() throws IOException {
        final byte[] content = new byte[200_000];
        new Random(1).nextBytes(content);
        final Path file = Files.write(directory.resolve("segment"), content);
        Files.setLastModifiedTime(file, FileTime.fromMillis(0));

        DurableFiles.rewrite(file, 100, Long.MAX_VALUE);

        assertArrayEquals(content, Files.readAllBytes(file));
        assertTrue(Files.getLastModifiedTime(file).toMillis() > 0);
    }
}
