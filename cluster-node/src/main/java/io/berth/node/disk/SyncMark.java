package io.berth.node.disk;

import io.berth.storage.DiskFaults;
import io.berth.storage.DurableFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.zip.CRC32C;

/**
 * Records how much of a node's data is synced. A power loss may destroy data beyond the mark, but a
 * fault before it is damage. The file fits in a sector, so overwriting it is atomic.
 *
 * @param position the position up to which the log is synced.
 * @param entries how many entries of the {@link TermList} are synced, with their snapshots.
 * @param vote the newest term in which the node has voted, or -1.
 */
record SyncMark(long position, int entries, int entriesChecksum, long vote) {
    private static final int CHECKED_LENGTH = 24;
    private static final int LENGTH = CHECKED_LENGTH + Integer.BYTES;

    /** Returns the path. It is inside the archive, so older releases replace both together. */
    static Path file(final Path nodeDir) {
        return nodeDir.resolve("archive").resolve("synced");
    }

    /** Returns null if there is none, as in a backup or in data without checksums. */
    static SyncMark read(final Path nodeDir) throws IOException {
        final Path file = file(nodeDir);
        if (!Files.exists(file)) {
            return null;
        }
        final ByteBuffer bytes = ByteBuffer.wrap(Files.readAllBytes(file));
        if (bytes.capacity() != LENGTH || bytes.getInt(CHECKED_LENGTH) != checksum(bytes)) {
            throw new DamageException(file, "it has a wrong checksum");
        }
        return new SyncMark(bytes.getLong(), bytes.getInt(), bytes.getInt(), bytes.getLong());
    }

    void write(final Path nodeDir) throws IOException {
        final ByteBuffer bytes =
                ByteBuffer.allocate(LENGTH)
                        .putLong(position)
                        .putInt(entries)
                        .putInt(entriesChecksum)
                        .putLong(vote);
        bytes.putInt(checksum(bytes)).flip();
        final Path file = file(nodeDir);
        if (file.toFile().length() != LENGTH) {
            DurableFiles.write(file, bytes.array());
            return;
        }
        try (FileChannel out = FileChannel.open(file, StandardOpenOption.WRITE)) {
            out.write(bytes, 0);
            out.force(false);
        } catch (final IOException failure) {
            // Each attempt writes the whole mark, so a retry is safe even after a failed sync.
            throw DiskFaults.naming(file, failure);
        }
    }

    private static int checksum(final ByteBuffer bytes) {
        final CRC32C crc = new CRC32C();
        crc.update(bytes.array(), 0, CHECKED_LENGTH);
        return (int) crc.getValue();
    }
}
