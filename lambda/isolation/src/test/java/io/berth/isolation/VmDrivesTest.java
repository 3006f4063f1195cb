package io.berth.isolation;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.berth.kernel.KernelFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class VmDrivesTest {
    @TempDir Path directory;
    private Path cache;
    private Path code;
    @AutoClose private VmDrives drives;
    private int links;

    @BeforeEach
    void open() throws IOException {
        cache = Files.createDirectory(directory.resolve("cache"));
        code = Scripts.writable(directory.resolve("code/file"), "public-text").getParent();
        drives = new VmDrives(cache);
        Scripts.assumePrograms("mkfs.erofs");
    }

    private Path drive(final Path... hidden) throws IOException {
        final Path link = directory.resolve("link-" + links++);
        drives.provide(new VmDrives.Source(code, List.of(hidden)), link);
        return link;
    }

    @Test
    void shouldKeepADriveAsLongAsItsDirectory() throws IOException {
        final Path first = drive();
        drives.sweep();
        assertTrue(Files.isSameFile(first, drive()));

        final Object changed = Files.getAttribute(code, "unix:ctime");
        Programs.await(
                "the next tick of the file system's clock",
                () -> {
                    Scripts.writable(code.resolve("derived"), "added-text");
                    return !changed.equals(Files.getAttribute(code, "unix:ctime"));
                });
        assertTrue(Files.readString(drive(), ISO_8859_1).contains("added-text"));
        assertFalse(Files.readString(first, ISO_8859_1).contains("added-text"));

        Workspace.remove(code);
        drives.sweep();
        Programs.await("an empty cache", () -> KernelFiles.list(cache).isEmpty());
        assertEquals(
                "no drive can be made of " + code + ": it does not exist",
                assertThrows(IOException.class, this::drive).getMessage());
    }

    @Test
    void shouldCopyNoSecretAndFollowNoLink() throws IOException {
        Scripts.writable(code.resolve("the keys/key"), "secret-text");
        VmDrives.permit(Scripts.writable(code.resolve("lib/private"), "secret-text"), "rw-------");
        Files.createSymbolicLink(
                code.resolve("link"),
                Scripts.writable(directory.resolve("outside/key"), "secret-text"));

        final String content = Files.readString(drive(Path.of("the keys")), ISO_8859_1);

        assertTrue(content.contains("public-text"));
        assertFalse(content.contains("secret-text"));
    }

    @Test
    void shouldTryAgainAfterAFailedWrite() throws IOException {
        Files.delete(cache);
        assertThrows(IOException.class, this::drive);
        Files.createDirectory(cache);
        assertTrue(Files.size(drive()) > 0);
    }
}
