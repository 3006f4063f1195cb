package io.berth.packaging;

import io.berth.code.BadCode;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import org.apache.commons.compress.archivers.zip.ZipArchiveEntry;
import org.apache.commons.compress.archivers.zip.ZipFile;

/** The unpacked layout of a zip, validated so that no entry escapes the target directory. */
final class ZipLayout {
    /** The space that is counted for each file, link and directory, besides its content. */
    static final int BLOCK = 4_096;

    private static final int MAX_PATH_BYTES = 1_024;
    private static final int MAX_NAME_BYTES = 255;

    /** Limits the heap used by all paths together: one entry can imply hundreds of directories. */
    private static final int MAX_TEXT_BYTES = 16 << 20;

    final SortedMap<String, ZipArchiveEntry> files = new TreeMap<>();

    /** The targets of symbolic links, by link name. */
    final SortedMap<String, String> links = new TreeMap<>();

    /** The directories, sorted so that each follows its parent. */
    final SortedSet<String> directories = new TreeSet<>();

    /** The directories that have an entry of their own. */
    final SortedMap<String, ZipArchiveEntry> listedDirectories = new TreeMap<>();

    private long bytes;
    private int textBytes;

    ZipLayout(final ZipFile zip) throws IOException {
        for (final ZipArchiveEntry entry : Collections.list(zip.getEntries())) {
            add(zip, entry);
            Archive.checkEntries(entries());
        }
        for (final String name :
                Stream.concat(files.keySet().stream(), links.keySet().stream()).toList()) {
            if (directories.contains(name) || files.containsKey(name) && links.containsKey(name)) {
                throw new BadCode(
                        "the zip has '" + name + "' as two kinds of file: create the zip again");
            }
        }
        if (files.isEmpty()) {
            throw new BadCode("the code has no file");
        }
    }

    /** Returns the total size of the files. */
    long bytes() {
        return bytes;
    }

    /** Returns an upper bound for the disk space of the unpacked files. */
    long diskBytes() {
        return bytes + (long) BLOCK * entries();
    }

    private int entries() {
        return files.size() + links.size() + directories.size();
    }

    private void add(final ZipFile zip, final ZipArchiveEntry entry) throws IOException {
        // Some Windows tools write backslashes as separators.
        final String written = decode(entry.getRawName()).replace('\\', '/');
        final List<String> parts = parts(written);
        if (written.startsWith("/") && !parts.isEmpty() || parts.contains("..")) {
            throw new BadCode(
                    "'"
                            + written
                            + "' leads out of the zip: zip the files from within their directory");
        }
        if (parts.isEmpty() || parts.contains("__MACOSX") || parts.contains(".DS_Store")) {
            return;
        }
        if (!zip.canReadEntryData(entry)
                || entry.getMethod() != ZipEntry.STORED && entry.getMethod() != ZipEntry.DEFLATED) {
            throw new BadCode("'" + written + "' is encrypted or not deflated: use a plain zip");
        }
        for (int depth = 1; depth < parts.size(); depth++) {
            addDirectory(String.join("/", parts.subList(0, depth)));
        }
        final String name = String.join("/", parts);
        if (written.endsWith("/")) {
            addDirectory(name);
            listedDirectories.put(name, entry);
        } else if (entry.isUnixSymlink()) {
            try (InputStream in = zip.getInputStream(entry)) {
                links.put(
                        counted(name),
                        counted(
                                target(
                                        name,
                                        parts.size() - 1,
                                        decode(in.readNBytes(MAX_PATH_BYTES + 1)))));
            }
        } else {
            Archive.checkUnpacked(entry.getSize());
            bytes += entry.getSize();
            Archive.checkUnpacked(bytes);
            // Merged jars may contain a name twice; as in the JVM, the last entry wins.
            files.put(counted(name), entry);
        }
    }

    private void addDirectory(final String name) {
        if (directories.add(name)) {
            counted(name);
        }
    }

    private String counted(final String path) {
        textBytes += length(path);
        if (textBytes > MAX_TEXT_BYTES) {
            throw new BadCode.TooLarge((MAX_TEXT_BYTES >> 20) + " MB in all its paths");
        }
        return path;
    }

    /** Validates a link target: it may only go up and then down, so no link chain can escape. */
    private static String target(final String name, final int depth, final String target) {
        final List<String> parts = parts(target);
        final int ups = Collections.frequency(parts, "..");
        if (target.startsWith("/") || ups > depth || parts.lastIndexOf("..") != ups - 1) {
            throw linkLeadsOut(name, target);
        }
        return parts.isEmpty() ? "." : String.join("/", parts);
    }

    static BadCode linkLeadsOut(final String name, final Object target) {
        return new BadCode(
                "link '"
                        + name
                        + "' leads out of the code, to "
                        + target
                        + ": put a copy in its place");
    }

    private static List<String> parts(final String path) {
        final List<String> parts =
                Arrays.stream(path.split("/"))
                        .filter(part -> !part.isEmpty() && !part.equals("."))
                        .toList();
        if (path.indexOf('\0') >= 0
                || length(path) > MAX_PATH_BYTES
                || parts.stream().anyMatch(part -> length(part) > MAX_NAME_BYTES)) {
            throw new BadCode(
                    "a path may have at most %d bytes, %d per name, and no NUL: '%.80s'"
                            .formatted(MAX_PATH_BYTES, MAX_NAME_BYTES, path));
        }
        return parts;
    }

    private static int length(final String text) {
        return text.getBytes(StandardCharsets.UTF_8).length;
    }

    /** Tries UTF-8, which macOS writes without flagging it, then the legacy Windows code page. */
    private static String decode(final byte[] name) {
        try {
            return StandardCharsets.UTF_8.newDecoder().decode(ByteBuffer.wrap(name)).toString();
        } catch (final CharacterCodingException e) {
            return new String(name, Charset.forName("IBM437"));
        }
    }
}
