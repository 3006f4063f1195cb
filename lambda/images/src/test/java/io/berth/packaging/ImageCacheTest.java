package io.berth.packaging;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.berth.code.CodeStore;
import io.berth.code.FileTrees;
import io.berth.storage.Sha256;
import io.berth.testing.Program;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ImageCacheTest {
    private final MemoryImages nodes = new MemoryImages();
    @TempDir private Path dir;
    private CodeCache cache;

    @BeforeEach
    void open() {
        cache = new CodeCache(dir.resolve("code"), 0, 1 << 30, nodes);
    }

    private CodeCache.Code acquire(final byte[]... layers) throws IOException {
        return nodes.acquire(cache, "shop", nodes.upload(layers));
    }

    private static void assertFails(final String reason, final Executable load) {
        final String message = assertThrows(IOException.class, load).getMessage();
        assertTrue(message.contains(reason), message);
    }

    private void assertNothingIsHeld() throws IOException {
        cache.evictUnused();
        assertEquals(List.of(), FileTrees.list(dir.resolve("code-images")));
        assertEquals(0, cache.images().trees.bytes());
    }

    @Test
    void shouldFetchALayerOnceForEachTenant() throws IOException {
        final String large = "x".repeat(CodeStore.PART_BYTES);
        final byte[] base = Tars.of("large 644 " + large, "app 644 old");
        final byte[] top = Tars.of("app 644 new");
        final Path first = acquire(base).directory();
        assertEquals(2, nodes.downloads.size());
        nodes.downloads.clear();

        final Path second = acquire(base, top).directory();

        assertEquals(List.of(Sha256.of(top)), nodes.downloads);
        assertEquals(large, Files.readString(second.resolve("large")));
        assertTrue(Files.isSameFile(first.resolve("large"), second.resolve("large")));
        assertEquals("old", Files.readString(first.resolve("app")));
        assertEquals("new", Files.readString(second.resolve("app")));
        assertFalse(
                Files.isSameFile(
                        second.resolve("app"),
                        nodes.acquire(cache, "other", nodes.upload(top))
                                .directory()
                                .resolve("app")));
    }

    @Test
    void shouldStayInsideTheRoot() throws IOException {
        final Path outside = Files.createDirectory(dir.resolve("outside"));
        final Path kept = Files.writeString(outside.resolve("kept"), "kept");
        final byte[] links =
                Tars.of("absolute -> " + outside, "up -> ../../outside", "file -> " + kept);

        final Path root =
                acquire(
                                links,
                                Tars.of(
                                        "absolute/.wh.kept",
                                        "up/.wh..wh..opq",
                                        "absolute/a",
                                        "up/b",
                                        "../../outside/c",
                                        outside + "/d",
                                        "copy => file",
                                        "file"))
                        .directory();

        for (final String name : List.of("/outside/b", "/outside/c", "/file")) {
            assertEquals("x", Files.readString(Path.of(root + name)));
        }
        assertTrue(Files.isSymbolicLink(root.resolve("copy")));
        for (final String entry :
                List.of(
                        "h => " + kept,
                        "h => up/kept",
                        "h => ../../outside/kept",
                        ".wh...",
                        ".wh..",
                        ".wh.")) {
            assertFails("names no file", () -> acquire(links, Tars.of(entry)));
        }
        assertEquals(List.of(kept), FileTrees.list(outside));
        assertEquals("kept", Files.readString(kept));
    }

    @Test
    void shouldDropPrivilegesAndReplaceMountPoints() throws IOException {
        final Path root =
                acquire(
                                Tars.of(
                                        "su 6777 x",
                                        "private 600 x",
                                        "disk device",
                                        "tmp -> " + dir,
                                        ".berth/busybox",
                                        "etc/hosts -> " + dir,
                                        "etc/busybox.conf"))
                        .directory();

        assertEquals(
                "100755",
                Integer.toOctalString((int) Files.getAttribute(root.resolve("su"), "unix:mode")));
        assertEquals(
                "100644",
                Integer.toOctalString(
                        (int) Files.getAttribute(root.resolve("private"), "unix:mode")));
        assertTrue(Files.isDirectory(root.resolve("tmp"), NOFOLLOW_LINKS));
        assertTrue(Files.isRegularFile(root.resolve("etc/hosts"), NOFOLLOW_LINKS));
        for (final String name : List.of("disk", ".berth/busybox", "etc/busybox.conf")) {
            assertFalse(Files.exists(root.resolve(name)), name);
        }
        assertTrue(
                Files.isDirectory(
                        acquire(Tars.of("etc -> " + dir)).directory().resolve("etc"),
                        NOFOLLOW_LINKS));
    }

    @Test
    void shouldLimitTheWorkThatLinksCause() throws IOException {
        assertFails("form a loop", () -> acquire(Tars.of("a -> b", "b -> a", "a/c")));
        final byte[] detour = Tars.of("a -> " + "./".repeat(120));
        final String[] files =
                Collections.nCopies(100, "a/".repeat(30) + "f").toArray(String[]::new);
        assertFails("nested too deeply", () -> acquire(detour, Tars.of(files)));
        assertNothingIsHeld();
    }

    @ParameterizedTest
    @CsvSource({"1, 2", "2, 1", "2, 3"})
    void shouldEnforceTheSizesOfTheDescription(final long bytes, final int entries)
            throws IOException {
        final ImageLayer real = nodes.upload(Tars.of("a", "b")).layers().get(0);
        final ImageLayer forged =
                new ImageLayer(real.digest(), real.bytes(), bytes, entries, real.parts());
        assertFails(
                "differs from its description",
                () -> nodes.acquire(cache, "shop", MemoryImages.imageOf(List.of(forged))));
        assertNothingIsHeld();
    }

    @Test
    void shouldEvictOnlyImagesThatNoSandboxUses() throws IOException {
        cache = new CodeCache(dir.resolve("code"), 0, 150_000, nodes);
        final byte[] other = Tars.of("b 644 " + "x".repeat(100_000));
        final CodeCache.Code used = acquire(Tars.of("a 644 " + "x".repeat(100_000)));
        assertFails("raise berth.worker.image.cache", () -> acquire(other));

        used.close();

        assertTrue(Files.exists(acquire(other).directory().resolve("b")));
        assertFalse(Files.exists(used.directory()));
    }

    @Test
    void shouldReportAMissingPartAndLoadTheImageOnceItIsBack() throws IOException {
        final byte[] layer = Tars.of("a");
        final StoredImage image = nodes.upload(layer);
        nodes.stored.clear();
        assertFails("no node has it", () -> nodes.acquire(cache, "shop", image));
        assertNothingIsHeld();
        assertTrue(Files.exists(acquire(layer).directory().resolve("a")));
    }

    @Test
    void shouldLeaveAFullDiskAsItWas() throws Exception {
        final Path disk = Files.createDirectory(dir.resolve("disk"));
        assumeTrue(
                Program.of("mount -t tmpfs -o size=1m,nr_inodes=100 tmpfs", disk).run().code() == 0,
                "mounting needs root");
        try {
            cache = new CodeCache(disk.resolve("code"), 0, 1 << 30, nodes);
            final Path running = acquire(Tars.of("a")).directory();
            final long free = disk.toFile().getUsableSpace();

            assertFails("disk is too full", () -> acquire(Tars.of("b 644 " + "x".repeat(1 << 20))));
            assertFails(
                    "No space left on device",
                    () -> acquire(Tars.of(Collections.nCopies(100, "c").toArray(String[]::new))));

            assertEquals(free, disk.toFile().getUsableSpace());
            assertEquals("x", Files.readString(running.resolve("a")));
        } finally {
            Program.of("umount", disk).run();
        }
    }
}
