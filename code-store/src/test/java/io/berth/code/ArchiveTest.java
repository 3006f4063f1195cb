package io.berth.code;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.TimeZone;
import java.util.stream.IntStream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ArchiveTest {
    @TempDir private Path dir;

    private Path unpack(final Path zip) throws IOException {
        Archive.unpack(zip, dir.resolve("out"), bytes -> {});
        return dir.resolve("out");
    }

    private Path tree(final String name, final String... files) throws IOException {
        for (final String file : files) {
            final Path path = dir.resolve(name).resolve(Utf8Paths.of(file));
            Files.createDirectories(path.getParent());
            Files.writeString(path, file);
        }
        return dir.resolve(name);
    }

    private Archive pack(final Path tree) throws IOException {
        return new SourceTree(tree).pack(Files.createTempFile(dir, "packed", ".zip"));
    }

    private static String mode(final Path file) throws IOException {
        return PosixFilePermissions.toString(Files.getPosixFilePermissions(file));
    }

    @Test
    void shouldPackTheSameContentToTheSameBytes() throws IOException {
        final String digest = pack(tree("one", "a.py", "lib/b.py")).digest();
        final Path other =
                tree(
                        "two",
                        "lib/b.py",
                        "a.py",
                        ".git/HEAD",
                        ".berth/keys/k",
                        "lib/__pycache__/b.pyc",
                        ".a.py.swp",
                        "env/pyvenv.cfg",
                        "cell/cluster.properties",
                        "cell/node-0/key");
        final Path file = other.resolve("a.py");
        Files.setLastModifiedTime(file, FileTime.fromMillis(0));
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-------"));
        final TimeZone zone = TimeZone.getDefault();
        try {
            TimeZone.setDefault(TimeZone.getTimeZone("Asia/Kathmandu"));
            assertEquals(digest, pack(other).digest());
        } finally {
            TimeZone.setDefault(zone);
        }
        Files.writeString(file, "A.py");
        assertNotEquals(digest, pack(other).digest());
    }

    @Test
    void shouldCarryLinksModesAndAnyName() throws IOException {
        final String odd = "d\u00e4t a/\u65e5+%20.txt";
        final Path tree = tree("in", "lib/tool", "bin/plain", odd);
        assertTrue(tree.resolve("lib/tool").toFile().setExecutable(true));
        Files.createSymbolicLink(tree.resolve("bin/tool"), tree.resolve("lib/tool"));
        final Archive archive = pack(tree);

        final Path out = unpack(archive.file());

        assertEquals(List.of("bin/plain", "bin/tool", odd, "lib/tool"), archive.names());
        assertEquals(Path.of("../lib/tool"), Files.readSymbolicLink(out.resolve("bin/tool")));
        assertEquals("rwxr-xr-x", mode(out.resolve("bin/tool")));
        assertEquals("rw-r--r--", mode(out.resolve("bin/plain")));
        assertEquals(odd, Files.readString(out.resolve(Utf8Paths.of(odd))));
        Files.createSymbolicLink(tree.resolve("beside"), out);
        assertThrows(BadCode.class, () -> new SourceTree(tree));
    }

    @Test
    void shouldKeepOnlyWhetherAFileIsExecutable() throws IOException {
        final Path out = unpack(Zips.of(dir, "bootstrap 644", "private 600", "setuid 6777"));

        assertEquals("rwxr-xr-x", mode(out.resolve("bootstrap")));
        assertEquals("rw-r--r--", mode(out.resolve("private")));
        assertEquals(
                Files.getAttribute(out.resolve("bootstrap"), "unix:mode"),
                Files.getAttribute(out.resolve("setuid"), "unix:mode"));
    }

    @Test
    void shouldReadZipsOfWindowsAndMacOs() throws IOException {
        final Path zip = dir.resolve("explorer.zip");
        try (ZipOutputStream out =
                new ZipOutputStream(Files.newOutputStream(zip), Charset.forName("IBM437"))) {
            for (final String name :
                    List.of("lib\\", "lib\\\u00fc.py", "./a.py", "__MACOSX/._a.py", ".DS_Store")) {
                out.putNextEntry(new ZipEntry(name));
            }
        }
        assertEquals(List.of("a.py", "lib/\u00fc.py"), Archive.of(zip).names());
        assertEquals("rwxr-xr-x", mode(unpack(zip).resolve("a.py")));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "../a",
                "a/../../b",
                "..\\a",
                "DIR/a",
                "f,l -> ..",
                "f,l -> DIR",
                "f,d/up -> ..,l -> d/up/..",
                "l -> .,l/a",
                "l -> f,l",
                "a,a/b",
                "a\0b",
                "d/"
            })
    void shouldWriteNothingOfAZipThatCouldLeadOut(final String entries) throws IOException {
        final Path zip = Zips.of(dir, entries.replace("DIR", dir.toString()).split(","));

        assertThrows(BadCode.class, () -> Archive.of(zip));
        assertThrows(BadCode.class, () -> unpack(zip));
        assertEquals(List.of(zip), FileTrees.list(dir));
    }

    /** A zip of one byte whose central directory has another value at an offset. */
    private Path claiming(final int offset, final int value) throws IOException {
        final Path zip = Zips.of(dir, "a");
        final byte[] bytes = Files.readAllBytes(zip);
        final int entry = new String(bytes, StandardCharsets.ISO_8859_1).indexOf("PK\1\2");
        ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN).putInt(entry + offset, value);
        return Files.write(zip, bytes);
    }

    @Test
    void shouldHoldAZipToTheLengthsAndSumsThatItAnnounces() throws IOException {
        final int checksum = 16;
        final int length = 24;
        assertThrows(BadCode.class, () -> Archive.of(claiming(checksum, 7)));
        assertThrows(BadCode.class, () -> Archive.of(claiming(length, 2)));
        assertThrows(BadCode.TooLarge.class, () -> unpack(claiming(length, (250 << 20) + 1)));
        assertThrows(BadCode.class, () -> unpack(claiming(length, 0)));
        assertEquals(0, Files.size(dir.resolve("out/a")));
    }

    @Test
    void shouldRefuseWhatIsTooLargeWithoutReadingIt() throws IOException {
        final Path sparse = dir.resolve("sparse");
        try (RandomAccessFile file = new RandomAccessFile(sparse.toFile(), "rw")) {
            assertEquals(
                    BadCode.class,
                    assertThrows(BadCode.class, () -> Archive.of(sparse)).getClass());
            file.setLength(Archive.MAX_BYTES + 1);
            assertThrows(BadCode.TooLarge.class, () -> Archive.of(sparse));
            file.setLength(Archive.MAX_UNPACKED_BYTES + 1);
            assertThrows(BadCode.TooLarge.class, () -> new SourceTree(dir));
        }
        final Path deep =
                Zips.of(
                        dir,
                        IntStream.range(0, 2_100)
                                .mapToObj(i -> i + "/d".repeat(50))
                                .toArray(String[]::new));
        assertThrows(BadCode.TooLarge.class, () -> Archive.of(deep));
    }

    @Test
    void shouldRefuseASmallZipWhosePathsWouldFillTheHeap() throws IOException {
        final String below = ("/" + "n".repeat(200)).repeat(4) + "/d".repeat(100);
        final Path zip =
                Zips.of(
                        dir,
                        IntStream.range(0, 200).mapToObj(i -> i + below).toArray(String[]::new));

        assertThrows(BadCode.TooLarge.class, () -> Archive.of(zip));
    }
}
