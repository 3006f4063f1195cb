package io.berth.image;

import io.berth.errors.Errors;
import io.berth.packaging.Scratch;
import io.berth.packaging.StoredImage;
import io.berth.storage.Sha256;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.zip.GZIPInputStream;
import java.util.zip.ZipException;
import org.apache.commons.compress.archivers.tar.TarArchiveEntry;
import org.apache.commons.compress.archivers.tar.TarFile;

/** Reads single files of a tar archive, which may be gzipped, without unpacking the others. */
final class TarFiles implements ArchiveFiles {
    private static final int BUFFER_BYTES = 64 << 10;

    /** Allows for the tar headers of the largest image, and for a second architecture. */
    private static final long MAX_BYTES = 3 * StoredImage.MAX_BYTES;

    private static final Pattern OTHER_COMPRESSION =
            Pattern.compile("fd377a585a00|28b52ffd|425a683.3141");

    private final FileChannel channel;
    private final TarFile tar;
    private final Map<String, TarArchiveEntry> entries = new HashMap<>();

    /** A gzipped archive is decompressed into the environment's {@code TMPDIR}. */
    TarFiles(final Path file, final Map<String, String> environment) throws IOException {
        try (InputStream in = Files.newInputStream(file)) {
            final byte[] start = in.readNBytes(6);
            if (OTHER_COMPRESSION.matcher(HexFormat.of().formatHex(start)).lookingAt()) {
                throw new IOException(
                        "it is compressed with xz, zstd or bzip2: decompress it first");
            }
            channel = isGzipped(start) ? decompressed(file, environment) : FileChannel.open(file);
        }
        try {
            tar = new TarFile(channel);
            tar.getEntries().forEach(entry -> entries.put(clean(entry.getName()), entry));
        } catch (final IOException | RuntimeException damage) {
            // The library reports some damaged headers with unchecked exceptions.
            close();
            throw ImageDocuments.damaged("it is truncated or is not a tar archive");
        }
    }

    static boolean isGzipped(final byte[] start) {
        return start.length > 1 && start[0] == 0x1f && start[1] == (byte) 0x8b;
    }

    /** The manifest comes last, and the layers in any order. Linux unlinks the copy at once. */
    private static FileChannel decompressed(final Path file, final Map<String, String> environment)
            throws IOException {
        final Path copy =
                Files.createTempFile(Scratch.directory(environment), "berth-image-", null);
        final FileChannel plain =
                FileChannel.open(
                        copy,
                        StandardOpenOption.READ,
                        StandardOpenOption.WRITE,
                        StandardOpenOption.DELETE_ON_CLOSE);
        try (InputStream raw = Files.newInputStream(file);
                InputStream in = new GZIPInputStream(raw, BUFFER_BYTES)) {
            Sha256.copy(in, Channels.newOutputStream(plain), MAX_BYTES);
            return plain.position(0);
        } catch (final EOFException | ZipException damage) {
            plain.close();
            throw ImageDocuments.damaged("it is truncated or damaged");
        } catch (final IOException failure) {
            plain.close();
            throw new IOException(
                    "it cannot be decompressed into %s (%s): set TMPDIR to a directory with enough space"
                            .formatted(copy.getParent(), Errors.reason(failure)));
        }
    }

    private static String clean(final String name) {
        return name.replaceFirst("^\\.{0,2}/", "");
    }

    /** Docker and skopeo write a layer as a link to a file that is one directory higher. */
    private TarArchiveEntry find(final String name) {
        final TarArchiveEntry entry = entries.get(clean(name));
        return entry != null && (entry.isSymbolicLink() || entry.isLink())
                ? entries.get(clean(entry.getLinkName()))
                : entry;
    }

    @Override
    public long length(final String name) {
        final TarArchiveEntry entry = find(name);
        return entry == null || entry.isDirectory() || entry.isSparse() ? -1 : entry.getSize();
    }

    @Override
    public InputStream open(final String name) throws IOException {
        return tar.getInputStream(find(name));
    }

    @Override
    public void close() {
        try {
            channel.close();
        } catch (final IOException ignored) {
            // Nothing that was written is needed any more.
        }
    }
}
