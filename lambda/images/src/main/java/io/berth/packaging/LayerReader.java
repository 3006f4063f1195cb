package io.berth.packaging;

import com.github.luben.zstd.ZstdInputStreamNoFinalizer;
import io.berth.code.BadCode;
import io.berth.code.BulkInput;
import io.berth.code.FileTrees;
import io.berth.code.PacedInput;
import java.io.BufferedInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.FileSystemException;
import java.time.DateTimeException;
import java.util.Map;
import java.util.zip.GZIPInputStream;
import org.apache.commons.compress.archivers.tar.TarArchiveEntry;
import org.apache.commons.compress.archivers.tar.TarArchiveInputStream;
import org.apache.commons.compress.archivers.tar.TarConstants;
import org.apache.commons.compress.compressors.zstandard.ZstdUtils;

/**
 * Reads an untrusted layer of an image: a tar archive that is plain, or compressed with gzip or
 * zstd. Memory is bounded, and so is the output of the decompression.
 */
final class LayerReader {
    private static final int BUFFER_BYTES = 64 << 10;

    /** The tar library keeps an entry's long name and attributes in memory. */
    private static final int MAX_HEADER_BYTES = 256 << 10;

    private static final int MAX_ATTRIBUTES = 128;

    /** Allows each entry a header with attributes, a long name and padding, on average. */
    private static final int USUAL_HEADER_BYTES = 8 << 10;

    /** Allows for a few large headers, and for the padding at the end. */
    private static final int SLACK_BYTES = 16 << 20;

    private final Visitor visitor;
    private long unpackedBytes;
    private int entries;

    /** Receives the entries in their order. */
    interface Visitor {
        /**
         * @param sizes the sizes so far, including this entry.
         * @param content the content of a file, which need not be read and must not be closed.
         */
        void visit(LayerEntry entry, TarArchiveEntry header, Sizes sizes, InputStream content)
                throws IOException;
    }

    record Sizes(long unpackedBytes, int entries) {}

    private LayerReader(final Visitor visitor) {
        this.visitor = visitor;
    }

    /**
     * Reads the stream to its end, without closing it. Its failures pass unchanged, and so does a
     * visitor's {@link FileSystemException}.
     *
     * @throws BadCode if the layer is damaged or exceeds a limit.
     */
    static Sizes read(final String digest, final InputStream stored, final Visitor visitor)
            throws IOException {
        final Meter source = new Meter(stored);
        try (InputStream plain =
                new PacedInput(
                        decompress(new BufferedInputStream(source, PacedInput.STEP_BYTES)))) {
            final Sizes sizes =
                    new LayerReader(visitor)
                            .readTar(new Meter(new BufferedInputStream(plain, BUFFER_BYTES)));
            source.transferTo(OutputStream.nullOutputStream());
            return sizes;
        } catch (final FileSystemException | BadCode known) {
            throw known;
        } catch (final IOException
                | IllegalArgumentException
                | IndexOutOfBoundsException
                | ArithmeticException
                | DateTimeException damage) {
            if (source.failure != null) {
                throw source.failure;
            }
            throw new BadCode(
                    "the image's layer %.12s is truncated or damaged (%.200s): build or copy the image again"
                            .formatted(digest, FileTrees.reason(damage)));
        }
    }

    private static InputStream decompress(final BufferedInputStream in) throws IOException {
        in.mark(4);
        final byte[] start = in.readNBytes(4);
        in.reset();
        if (start.length > 1 && start[0] == 0x1f && start[1] == (byte) 0x8b) {
            return new GZIPInputStream(in, PacedInput.STEP_BYTES);
        }
        return ZstdUtils.matches(start, start.length) ? new ZstdInputStreamNoFinalizer(in) : in;
    }

    private Sizes readTar(final Meter plain) throws IOException {
        final TarArchiveInputStream tar = new TarArchiveInputStream(plain, "UTF-8");
        final byte[] unread = new byte[BUFFER_BYTES];
        while (true) {
            final long allowed = unpackedBytes + (long) entries * USUAL_HEADER_BYTES + SLACK_BYTES;
            plain.limit = Math.min(allowed, plain.count + MAX_HEADER_BYTES);
            final TarArchiveEntry header = tar.getNextEntry();
            if (header == null) {
                plain.limit = allowed;
                break;
            }
            count(header);
            plain.limit = plain.count + header.getRealSize();
            visitor.visit(entryOf(header), header, new Sizes(unpackedBytes, entries), tar);
            while (tar.read(unread) > 0) {
                // The library would skip the rest as a part of the next header.
            }
        }
        plain.transferTo(OutputStream.nullOutputStream());
        if (plain.count % TarConstants.DEFAULT_RCDSIZE != 0) {
            throw new EOFException("it ends within a header");
        }
        return new Sizes(unpackedBytes, entries);
    }

    private void count(final TarArchiveEntry header) throws IOException {
        if (!header.isCheckSumOK()) {
            throw new IOException("a header has a wrong checksum");
        }
        // Global attributes accumulate from entry to entry.
        final Map<String, String> attributes = header.getExtraPaxHeaders();
        if (attributes.size() > MAX_ATTRIBUTES
                || attributes.entrySet().stream()
                                .mapToInt(one -> one.getKey().length() + one.getValue().length())
                                .sum()
                        > MAX_HEADER_BYTES) {
            throw new IOException("an entry has too many attributes");
        }
        StoredImage.checkSize(header.getRealSize(), ++entries);
        unpackedBytes += header.getRealSize();
        StoredImage.checkSize(unpackedBytes, entries);
    }

    private static LayerEntry entryOf(final TarArchiveEntry header) throws IOException {
        final String name = LayerEntry.clean(header.getName());
        if (header.isSymbolicLink()) {
            if (header.getLinkName().isEmpty()) {
                throw new IOException("a link has no destination");
            }
            return new LayerEntry(
                    LayerEntry.Kind.SYMBOLIC_LINK, name, LayerEntry.check(header.getLinkName()));
        }
        if (header.isLink()) {
            return new LayerEntry(
                    LayerEntry.Kind.HARD_LINK, name, LayerEntry.clean(header.getLinkName()));
        }
        if (header.isCharacterDevice() || header.isBlockDevice() || header.isFIFO()) {
            return new LayerEntry(LayerEntry.Kind.SPECIAL, name, "");
        }
        return new LayerEntry(
                header.isDirectory() ? LayerEntry.Kind.DIRECTORY : LayerEntry.Kind.FILE, name, "");
    }

    /** Counts and limits the bytes of a stream, and remembers its failure. */
    private static final class Meter extends BulkInput {
        private final InputStream in;
        private long count;
        private long limit = Long.MAX_VALUE;
        private IOException failure;

        Meter(final InputStream in) {
            this.in = in;
        }

        @Override
        public int read(final byte[] buffer, final int offset, final int length)
                throws IOException {
            // GZIPInputStream ignores a failure between two members.
            if (failure != null) {
                throw failure;
            }
            try {
                final int read = in.read(buffer, offset, length);
                count += Math.max(0, read);
                if (count > limit) {
                    throw new IOException("its headers or its padding are too long");
                }
                return read;
            } catch (final IOException failed) {
                failure = failed;
                throw failed;
            }
        }

        /** In Java 17, GZIPInputStream looks for a further member only if this is positive. */
        @Override
        public int available() {
            return 1;
        }
    }
}
