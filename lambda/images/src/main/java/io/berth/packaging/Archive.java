package io.berth.packaging;

import io.berth.code.BadCode;
import io.berth.code.CodeStore;
import io.berth.code.FileTrees;
import io.berth.code.LocalFile;
import io.berth.manifest.FunctionRuntime;
import io.berth.manifest.Layer;
import io.berth.manifest.Manifest;
import io.berth.storage.Sha256;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import java.util.stream.Stream;
import java.util.zip.CRC32;
import java.util.zip.CheckedInputStream;
import org.apache.commons.compress.archivers.zip.ZipArchiveEntry;
import org.apache.commons.compress.archivers.zip.ZipFile;

/** A zip or jar that is within the size limits and safe to unpack. Its file must not change. */
public final class Archive {
    /** The maximum size of a zip in Lambda's API. */
    public static final long MAX_BYTES = 50L << 20;

    /** The maximum total size of the unpacked files. */
    public static final long MAX_UNPACKED_BYTES = 250L << 20;

    /** The maximum number of files, links and directories together. */
    public static final int MAX_ENTRIES = 100_000;

    /** The name of the executable that {@link FunctionRuntime#PROVIDED} runs. */
    public static final String BOOTSTRAP = "bootstrap";

    private static final Set<PosixFilePermission> EXECUTABLE =
            PosixFilePermissions.fromString("rwxr-xr-x");
    private static final Set<PosixFilePermission> PLAIN =
            PosixFilePermissions.fromString("rw-r--r--");
    private static final int ANY_EXECUTES = 0b001_001_001;

    private final Path file;
    private final String digest;
    private final long bytes;
    private final long unpackedBytes;
    private final List<String> names;

    /** Reserves disk space before anything is unpacked, or throws if there is too little. */
    public interface Room {
        void reserve(long diskBytes) throws IOException;
    }

    private Archive(final Path file, final ZipLayout layout) throws IOException {
        this.file = file;
        digest = Sha256.of(file);
        bytes = Files.size(file);
        unpackedBytes = layout.bytes();
        names =
                Stream.concat(layout.files.keySet().stream(), layout.links.keySet().stream())
                        .sorted()
                        .toList();
    }

    /**
     * Reads and validates the whole zip, so that an invalid one is rejected before workers get it.
     *
     * @throws BadCode if the file is not valid function code.
     */
    public static Archive of(final Path file) throws IOException {
        try (ZipFile zip = open(file)) {
            final ZipLayout layout = new ZipLayout(zip);
            for (final ZipArchiveEntry entry : layout.files.values()) {
                copy(zip, entry, OutputStream.nullOutputStream());
            }
            return new Archive(file, layout);
        } catch (final FileSystemException e) {
            throw e;
        } catch (final IOException e) {
            throw new BadCode("the code is not a valid zip or jar (" + e.getMessage() + ")");
        }
    }

    private Archive(final Path file, final Archive other) {
        this.file = file;
        digest = other.digest;
        bytes = other.bytes;
        unpackedBytes = other.unpackedBytes;
        names = other.names;
    }

    /** Returns this archive after its file has been renamed. */
    public Archive movedTo(final Path target) {
        return new Archive(target, this);
    }

    public Path file() {
        return file;
    }

    /** Returns the SHA-256 digest of the zip file. */
    public String digest() {
        return digest;
    }

    /** Returns the length of the zip file. */
    public long bytes() {
        return bytes;
    }

    /** Returns the total size of the unpacked files. */
    public long unpackedBytes() {
        return unpackedBytes;
    }

    /** Returns the sorted paths of the archive's files and links. */
    public List<String> names() {
        return names;
    }

    /** Passes the first 256 KiB of each file whose path matches to the reader. */
    public void read(final Predicate<String> isWanted, final BiConsumer<String, byte[]> reader)
            throws IOException {
        try (ZipFile zip = open(file)) {
            for (final Map.Entry<String, ZipArchiveEntry> entry :
                    new ZipLayout(zip).files.entrySet()) {
                if (isWanted.test(entry.getKey())) {
                    try (InputStream in = zip.getInputStream(entry.getValue())) {
                        reader.accept(entry.getKey(), in.readNBytes(256 << 10));
                    }
                }
            }
        }
    }

    /**
     * Unpacks a zip into a new, world-readable directory. Files keep their times, and the
     * executable bit of their modes. After a failure, the caller must delete the directory.
     *
     * @return the total size of the unpacked files.
     * @throws BadCode if the file is not valid function code.
     */
    public static long unpack(final Path file, final Path directory, final Room room)
            throws IOException {
        try (ZipFile zip = open(file)) {
            final ZipLayout layout = new ZipLayout(zip);
            room.reserve(layout.diskBytes());
            FileTrees.createReadable(directory);
            for (final String name : layout.directories) {
                FileTrees.createReadable(directory.resolve(Utf8Paths.of(name)));
            }
            for (final Map.Entry<String, ZipArchiveEntry> entry : layout.files.entrySet()) {
                final Path target = directory.resolve(Utf8Paths.of(entry.getKey()));
                try (OutputStream out = new LocalFile(target, StandardOpenOption.CREATE_NEW)) {
                    copy(zip, entry.getValue(), out);
                }
                Files.setPosixFilePermissions(
                        target,
                        isExecutable(entry.getKey(), entry.getValue().getUnixMode())
                                ? EXECUTABLE
                                : PLAIN);
                setTime(target, entry.getValue());
            }
            for (final Map.Entry<String, String> link : layout.links.entrySet()) {
                Files.createSymbolicLink(
                        directory.resolve(Utf8Paths.of(link.getKey())),
                        Utf8Paths.of(link.getValue()));
            }
            for (final Map.Entry<String, ZipArchiveEntry> entry :
                    layout.listedDirectories.entrySet()) {
                setTime(directory.resolve(Utf8Paths.of(entry.getKey())), entry.getValue());
            }
            Bytecode.restoreSourceTimes(layout.files, directory);
            return layout.bytes();
        }
    }

    private static void setTime(final Path file, final ZipArchiveEntry entry) throws IOException {
        final Optional<FileTime> time = ZipTimes.of(entry);
        if (time.isPresent()) {
            Files.setLastModifiedTime(file, time.get());
        }
    }

    /** Treats mode 0 as executable, because zips created on Windows have no file modes. */
    private static boolean isExecutable(final String name, final int mode) {
        return mode == 0 || (mode & ANY_EXECUTES) != 0 || name.equals(BOOTSTRAP);
    }

    private static ZipFile open(final Path file) throws IOException {
        final long bytes = Files.size(file);
        CodeStore.checkLength(bytes);
        if (bytes > MAX_BYTES) {
            return LargeZip.open(file);
        }
        // Count entries with the JDK, which creates no object per entry: a million objects would
        // fill the heap.
        try (java.util.zip.ZipFile counted =
                new java.util.zip.ZipFile(file.toFile(), StandardCharsets.ISO_8859_1)) {
            checkEntries(counted.size());
        }
        return ZipFile.builder().setPath(file).setIgnoreLocalFileHeader(true).get();
    }

    /** Copies at most the entry's declared size, and verifies its size and checksum. */
    private static void copy(final ZipFile zip, final ZipArchiveEntry entry, final OutputStream out)
            throws IOException {
        try (CheckedInputStream in =
                new CheckedInputStream(zip.getInputStream(entry), new CRC32())) {
            final byte[] buffer = new byte[8 << 10];
            long left = entry.getSize();
            int count = in.read(buffer);
            while (count >= 0 && count <= left) {
                out.write(buffer, 0, count);
                left -= count;
                count = in.read(buffer);
            }
            if (count >= 0 || left != 0 || in.getChecksum().getValue() != entry.getCrc()) {
                throw new BadCode(
                        "'" + entry.getName() + "' in the zip is damaged: create the zip again");
            }
        }
    }

    /**
     * Rejects code that is too large together with its layers.
     *
     * @param code null if the function keeps its zip, which then counts with its zipped size.
     * @throws BadCode if they exceed {@link #MAX_UNPACKED_BYTES}.
     */
    public static void checkSizeWithLayers(final Manifest manifest, final Archive code) {
        if (!manifest.options().layers().isEmpty()) {
            checkTotal(
                    manifest.options().layers(),
                    code == null ? manifest.archiveBytes() : code.unpackedBytes());
        }
    }

    /** Throws {@link BadCode} if the layers and the code are too large together, when unpacked. */
    public static void checkTotal(final List<Layer> layers, final long codeBytes) {
        final long total = codeBytes + layers.stream().mapToLong(Layer::unpackedBytes).sum();
        if (total > MAX_UNPACKED_BYTES) {
            throw new BadCode(
                    ("Function code combined with layers exceeds the maximum allowed size of %d bytes. "
                                    + "The actual size is at least %d bytes.")
                            .formatted(MAX_UNPACKED_BYTES, total));
        }
    }

    static void checkUnpacked(final long bytes) {
        if (bytes < 0 || bytes > MAX_UNPACKED_BYTES) {
            throw new BadCode.TooLarge((MAX_UNPACKED_BYTES >> 20) + " MB when unpacked");
        }
    }

    static void checkEntries(final int entries) {
        if (entries > MAX_ENTRIES) {
            throw new BadCode.TooLarge(MAX_ENTRIES + " files and directories");
        }
    }
}
