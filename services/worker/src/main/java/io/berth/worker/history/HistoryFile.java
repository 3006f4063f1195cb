package io.berth.worker.history;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.MappedByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.agrona.IoUtil;

/**
 * A history file that grows in chunks. Each chunk is zero-filled before it is mapped, so that a
 * full disk causes a write error instead of a memory access fault.
 */
final class HistoryFile implements AutoCloseable {
    private static final int ZEROS_LENGTH = 64 << 10;

    private final Path path;
    private final FileChannel channel;
    private final int chunkLength;
    private final long maxLength;
    private final ByteBuffer zeros = ByteBuffer.allocateDirect(ZEROS_LENGTH);
    private long length;

    private HistoryFile(
            final Path path,
            final FileChannel channel,
            final int chunkLength,
            final long maxLength) {
        this.path = path;
        this.channel = channel;
        this.chunkLength = chunkLength;
        this.maxLength = maxLength;
    }

    /**
     * Creates a file whose {@code chunkLength} in bytes is a multiple of the record length.
     *
     * @throws HistoryException if the file exists or cannot be created.
     */
    static HistoryFile create(final Path path, final int chunkLength, final long maxLength) {
        try {
            return new HistoryFile(
                    path,
                    FileChannel.open(
                            path,
                            StandardOpenOption.CREATE_NEW,
                            StandardOpenOption.READ,
                            StandardOpenOption.WRITE),
                    chunkLength,
                    maxLength);
        } catch (final FileAlreadyExistsException ex) {
            throw new HistoryException("history file " + path + " already exists", ex);
        } catch (final IOException ex) {
            throw new HistoryException(
                    "cannot create history file " + path + ": " + HistoryException.reasonOf(ex),
                    ex);
        }
    }

    Path path() {
        return path;
    }

    int chunkLength() {
        return chunkLength;
    }

    /**
     * Appends a zero-filled chunk and returns it mapped. Not thread safe.
     *
     * @throws IOException if the disk is full or the file has reached its maximum length.
     */
    MappedByteBuffer grow() throws IOException {
        if (length + chunkLength > maxLength) {
            throw new IOException("it has reached its maximum size of " + maxLength + " bytes");
        }
        for (int done = 0; done < chunkLength; ) {
            zeros.position(0).limit(Math.min(ZEROS_LENGTH, chunkLength - done));
            done += channel.write(zeros, length + done);
        }
        final MappedByteBuffer chunk =
                channel.map(FileChannel.MapMode.READ_WRITE, length, chunkLength);
        chunk.order(ByteOrder.LITTLE_ENDIAN);
        length += chunkLength;
        return chunk;
    }

    /** Frees the unused space after the last record. */
    void truncate(final long usedLength) {
        try {
            channel.truncate(usedLength);
        } catch (final IOException ignored) {
            // Readers treat the remaining zeros as the end of the file.
        }
    }

    static void unmap(final MappedByteBuffer chunk) {
        if (chunk != null) {
            IoUtil.unmap(chunk);
        }
    }

    @Override
    public void close() {
        try {
            channel.close();
        } catch (final IOException ignored) {
            // every record is in the file already
        }
    }
}
