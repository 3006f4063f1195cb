package io.berth.packaging;

import static io.berth.testing.Texts.assertHas;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.berth.code.BadCode;
import io.berth.code.CodeStore;
import io.berth.code.FileTrees;
import io.berth.manifest.Layer;
import io.berth.manifest.Manifest;
import io.berth.manifest.SandboxOptions;
import java.io.BufferedOutputStream;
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
import java.time.LocalDateTime;
import java.time.ZoneOffset;
import java.util.List;
import java.util.TimeZone;
import java.util.stream.IntStream;
import java.util.zip.Deflater;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ArchiveTest {
    private static final long TIME = 1_700_000_000;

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
            file.setLength(CodeStore.MAX_FILE_BYTES + 1);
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

    /** Writes a zip of uncompressed zeros, followed by empty files with a comment each. */
    private Path large(final int files, final String comment) throws IOException {
        final Path zip = dir.resolve("large.zip");
        try (ZipOutputStream out =
                new ZipOutputStream(new BufferedOutputStream(Files.newOutputStream(zip)))) {
            out.setLevel(Deflater.NO_COMPRESSION);
            out.putNextEntry(new ZipEntry("model"));
            for (int i = 0; i < Archive.MAX_BYTES >> 20; i++) {
                out.write(new byte[1 << 20]);
            }
            for (int i = 0; i < files; i++) {
                // Ignored names are not counted when the zip is laid out.
                final ZipEntry entry = new ZipEntry("__MACOSX/" + i);
                entry.setComment(comment);
                out.putNextEntry(entry);
            }
        }
        return zip;
    }

    @Test
    void shouldTakeAZipAboveLambdasLimitUnlessItsListWouldFillTheHeap() throws IOException {
        assertEquals(Archive.MAX_BYTES, Archive.of(large(1, "")).unpackedBytes());
        assertTooLarge("50 MB in its list of files", large(900, "c".repeat(60_000)));
        assertTooLarge("100000 files", large(Archive.MAX_ENTRIES, ""));
    }

    private static void assertTooLarge(final String reason, final Path zip) {
        assertHas(assertThrows(BadCode.TooLarge.class, () -> Archive.of(zip)).getMessage(), reason);
    }

    private static byte[] bytecode(final int flags, final long sourceTime, final int sourceSize) {
        return ByteBuffer.allocate(16)
                .order(ByteOrder.LITTLE_ENDIAN)
                .putInt(0)
                .putInt(flags)
                .putInt((int) sourceTime)
                .putInt(sourceSize)
                .array();
    }

    private static ZipEntry dated(final String name, final long seconds) {
        final ZipEntry entry = new ZipEntry(name);
        entry.setTimeLocal(LocalDateTime.ofEpochSecond(seconds, 0, ZoneOffset.UTC));
        return entry;
    }

    private static long timeOf(final Path file) throws IOException {
        return Files.getLastModifiedTime(file).toInstant().getEpochSecond();
    }

    @Test
    void shouldKeepTheTimesOfAZipInAnyTimeZone() throws IOException {
        final Path zip = dir.resolve("dated.zip");
        try (ZipOutputStream out = new ZipOutputStream(Files.newOutputStream(zip))) {
            out.putNextEntry(dated("lib/", TIME - 2));
            out.putNextEntry(dated("lib/basic", TIME));
            out.putNextEntry(
                    new ZipEntry("exact")
                            .setLastModifiedTime(FileTime.fromMillis((TIME + 1) * 1_000)));
        }
        final TimeZone zone = TimeZone.getDefault();
        try {
            TimeZone.setDefault(TimeZone.getTimeZone("Asia/Kathmandu"));
            unpack(zip);
        } finally {
            TimeZone.setDefault(zone);
        }

        assertEquals(TIME - 2, timeOf(dir.resolve("out/lib")));
        assertEquals(TIME, timeOf(dir.resolve("out/lib/basic")));
        assertEquals(TIME + 1, timeOf(dir.resolve("out/exact")));
        final Archive again = new SourceTree(dir.resolve("out/lib")).packWithTimes(zip);
        Archive.unpack(again.file(), dir.resolve("again"), bytes -> {});
        assertEquals(TIME, timeOf(dir.resolve("again/basic")));
    }

    /** Times are relative to the source's time in the zip. The source has one byte. */
    @ParameterizedTest
    @CsvSource({
        "rounded down,        0,      1, 1,  0,      1",
        "rounded up,          0,     -2, 1,  0,     -2",
        "zipped in Kathmandu, 0, -20699, 1,  4, -20699",
        "zipped in Denver,    0,  25200, 1,  0,  25200",
        "another time,        0,    -60, 1,  0,      0",
        "another day,         0, -86400, 1,  0,      0",
        "another size,        0,      1, 2,  0,      0",
        "edited since,        0,   -900, 1, -2,      0",
        "checked by hash,     3,      1, 1,  0,      0"
    })
    void shouldRestoreASourcesTimeOnlyIfItsBytecodeIsCurrent(
            final String why,
            final int flags,
            final long recorded,
            final int size,
            final long compiled,
            final long expected)
            throws IOException {
        final Path zip = dir.resolve("python.zip");
        try (ZipOutputStream out = new ZipOutputStream(Files.newOutputStream(zip))) {
            out.putNextEntry(dated("lib/a.py", TIME));
            out.write('1');
            out.putNextEntry(dated("lib/__pycache__/a.cpython-312.pyc", TIME + compiled));
            out.write(bytecode(flags, TIME + recorded, size));
        }

        assertEquals(expected, timeOf(unpack(zip).resolve("lib/a.py")) - TIME, why);
    }

    @Test
    void shouldPackOnlyBytecodeThatIsCheckedByHashAndNoTimes() throws IOException {
        final Path tree = tree("in", "a.py", "__pycache__/notes");
        for (final int flags : List.of(0, 1, 3)) {
            Files.write(
                    tree.resolve("__pycache__/a.cpython-31" + flags + ".pyc"),
                    bytecode(flags, TIME, 4));
        }

        final Archive archive = pack(tree);

        assertEquals(List.of("__pycache__/a.cpython-313.pyc", "a.py"), archive.names());
        assertTrue(timeOf(unpack(archive.file()).resolve("a.py")) >= timeOf(archive.file()));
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

    @Test
    void shouldRefuseCodeThatIsTooLargeWithItsLayers() throws IOException {
        final Layer layer = new Layer("a", 1, "0".repeat(64), 1, Archive.MAX_UNPACKED_BYTES - 1);
        final Manifest manifest =
                Zips.manifest("shop", "0".repeat(64))
                        .with(SandboxOptions.DEFAULTS.with(draft -> draft.layers = List.of(layer)));
        final Archive twoBytes = Archive.of(Zips.of(dir, "a", "b"));

        Archive.checkSizeWithLayers(manifest, Archive.of(Zips.of(dir, "a")));
        assertThrows(BadCode.class, () -> Archive.checkSizeWithLayers(manifest, twoBytes));
    }
}
