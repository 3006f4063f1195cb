package io.berth.packaging;

import io.berth.code.FileTrees;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.commons.compress.archivers.zip.ZipArchiveEntry;

/**
 * Python's cached bytecode (PEP 552). Python uses a file only if its header matches the source: by
 * time and size, or by a hash. Only headers are read here.
 */
final class Bytecode {
    static final String DIRECTORY = "__pycache__";

    private static final Pattern NAME =
            Pattern.compile("(.*/)?__pycache__/([^/]+?)\\.[a-z]+-?\\d+(\\.opt-\\d)?\\.pyc");
    private static final int HEADER_BYTES = 16;
    private static final int FLAGS = 4;
    private static final int SOURCE_TIME = 8;
    private static final int SOURCE_SIZE = 12;
    private static final int BY_TIME = 0;
    private static final int BY_CHECKED_HASH = 3;

    private static final long ZONE_STEP_S = TimeUnit.MINUTES.toSeconds(15);
    private static final long MAX_ZONE_S = TimeUnit.HOURS.toSeconds(14);

    private Bytecode() {}

    /** Whether the file is bytecode that Python checks against the content of its source. */
    static boolean isCheckedByHash(final Path file) throws IOException {
        return Files.isRegularFile(file, LinkOption.NOFOLLOW_LINKS)
                && header(file).getInt(FLAGS) == BY_CHECKED_HASH;
    }

    /**
     * Gives unpacked sources the exact times that their bytecode has recorded, where the zip's
     * times differ only by rounding and a time zone. A source that is newer than its bytecode, or
     * has another size, may have been edited and keeps the zip's time.
     */
    static void restoreSourceTimes(final Map<String, ZipArchiveEntry> files, final Path directory)
            throws IOException {
        for (final Map.Entry<String, ZipArchiveEntry> compiled : files.entrySet()) {
            final String name = sourceOf(compiled.getKey());
            final ZipArchiveEntry source = name == null ? null : files.get(name);
            if (source == null
                    || ZipTimes.isExact(source)
                    || source.getTime() > compiled.getValue().getTime()) {
                continue;
            }
            final ByteBuffer header = header(directory.resolve(Utf8Paths.of(compiled.getKey())));
            final long recordedS = Integer.toUnsignedLong(header.getInt(SOURCE_TIME));
            if (header.getInt(FLAGS) == BY_TIME
                    && header.getInt(SOURCE_SIZE) == source.getSize()
                    && ZipTimes.of(source)
                            .filter(time -> isRounded(time.to(TimeUnit.SECONDS) - recordedS))
                            .isPresent()) {
                Files.setLastModifiedTime(
                        directory.resolve(Utf8Paths.of(name)),
                        FileTime.from(recordedS, TimeUnit.SECONDS));
            }
        }
    }

    /** Tools round down by up to one second, or up by up to two. */
    private static boolean isRounded(final long differenceS) {
        return Math.abs(differenceS) <= MAX_ZONE_S + 2
                && Math.floorMod(differenceS + 1, ZONE_STEP_S) <= 3;
    }

    /**
     * Returns the file for new bytecode, after creating its directory. Returns null unless the name
     * is that of bytecode for an existing source, and leads through no symbolic link.
     *
     * @param name untrusted, and relative to the root.
     */
    static Path prepareFile(final Path root, final String name) throws IOException {
        final String source = sourceOf(name);
        if (source == null || name.startsWith("/") || name.contains("//") || name.contains("\0")) {
            return null;
        }
        final Path real = root.toRealPath();
        final Path sourceFile = real.resolve(Utf8Paths.of(source));
        if (!Files.isRegularFile(sourceFile) || !sourceFile.toRealPath().equals(sourceFile)) {
            return null;
        }
        final Path file = real.resolve(Utf8Paths.of(name));
        if (!Files.exists(file.getParent(), LinkOption.NOFOLLOW_LINKS)) {
            FileTrees.createReadable(file.getParent());
        }
        return Files.isDirectory(file.getParent(), LinkOption.NOFOLLOW_LINKS)
                        && !Files.isDirectory(file, LinkOption.NOFOLLOW_LINKS)
                ? file
                : null;
    }

    /** Returns the path of a bytecode file's source, or null for any other file. */
    private static String sourceOf(final String name) {
        final Matcher parts = NAME.matcher(name);
        return name.endsWith(".pyc") && parts.matches()
                ? (parts.group(1) == null ? "" : parts.group(1)) + parts.group(2) + ".py"
                : null;
    }

    /** Returns the header, filled with zeros if the file is too short. */
    private static ByteBuffer header(final Path file) throws IOException {
        final byte[] header = new byte[HEADER_BYTES];
        try (InputStream in = Files.newInputStream(file)) {
            in.readNBytes(header, 0, HEADER_BYTES);
        }
        return ByteBuffer.wrap(header).order(ByteOrder.LITTLE_ENDIAN);
    }
}
