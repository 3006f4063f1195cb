package io.berth.registry.backup;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.berth.authority.DataKey;
import io.berth.code.CodeKey;
import io.berth.node.storage.SnapshotBackup;
import io.berth.registry.backup.BackupIndex.Piece;
import io.berth.storage.Sha256;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * Cuts the files of one backup into pieces, and sends those that the store lacks. Single-threaded.
 */
final class BackupUpload implements SnapshotBackup.Target {
    static final int PIECE_BYTES = 4 << 20;

    private final BackupRepository repository;
    private final Map<String, Long> stored;
    private final List<BackupIndex.File> files = new ArrayList<>();
    private long sentBytes;

    BackupUpload(final BackupRepository repository) throws IOException {
        this.repository = repository;
        repository.requireTested();
        stored = repository.pieces();
    }

    long sentBytes() {
        return sentBytes;
    }

    @Override
    public void put(final String name, final SnapshotBackup.Content content) throws IOException {
        final List<Piece> pieces = new ArrayList<>();
        final ByteArrayOutputStream pending = new ByteArrayOutputStream();
        content.writeTo(
                new OutputStream() {
                    @Override
                    public void write(final int one) throws IOException {
                        write(new byte[] {(byte) one}, 0, 1);
                    }

                    @Override
                    public void write(final byte[] bytes, final int offset, final int length)
                            throws IOException {
                        for (int done = 0; done < length; ) {
                            final int part = Math.min(length - done, PIECE_BYTES - pending.size());
                            pending.write(bytes, offset + done, part);
                            done += part;
                            if (pending.size() == PIECE_BYTES) {
                                pieces.add(cut(pending));
                            }
                        }
                    }
                });
        if (pending.size() > 0) {
            pieces.add(cut(pending));
        }
        files.add(new BackupIndex.File(name, pieces));
    }

    private Piece cut(final ByteArrayOutputStream pending) throws IOException {
        final byte[] content = pending.toByteArray();
        pending.reset();
        final Piece piece = new Piece(repository.idOf(Sha256.bytesOf(content)), content.length);
        send(piece, content);
        return piece;
    }

    /** A file of code is named by its digest, so one that the store has is not even read. */
    @Override
    public void putFixed(final String name, final Path file) throws IOException {
        final List<Piece> pieces = new ArrayList<>();
        final long length = Files.size(file);
        for (long at = 0; at < length; at += PIECE_BYTES) {
            pieces.add(
                    new Piece(
                            repository.idOf((name + ' ' + length + ' ' + at).getBytes(UTF_8)),
                            (int) Math.min(PIECE_BYTES, length - at)));
        }
        if (!pieces.stream().allMatch(piece -> isIn(stored, piece))) {
            if (!CodeKey.isIntact(file)) {
                throw new IOException(
                        "the node's file "
                                + name
                                + " is damaged: delete it, so that the node fetches another copy");
            }
            try (InputStream in = Files.newInputStream(file)) {
                for (final Piece piece : pieces) {
                    send(piece, in.readNBytes(piece.length()));
                }
            }
        }
        files.add(new BackupIndex.File(name, pieces));
    }

    private void send(final Piece piece, final byte[] content) throws IOException {
        if (!isIn(stored, piece)) {
            repository.put(piece, content);
            stored.put(piece.id(), (long) content.length + DataKey.OVERHEAD_BYTES);
            sentBytes += content.length;
        }
    }

    private static boolean isIn(final Map<String, Long> lengths, final Piece piece) {
        return lengths.getOrDefault(piece.id(), 0L) == piece.length() + DataKey.OVERHEAD_BYTES;
    }

    /** Stores the index, and returns the backup's name. */
    String complete(final Instant time, final BackupIndex.Origin origin) throws IOException {
        final BackupIndex index = new BackupIndex(BackupIndex.FORMAT, origin, files);
        final Map<String, Long> now = repository.pieces();
        if (!index.pieces().allMatch(piece -> isIn(now, piece))) {
            throw new IOException(
                    "the store has lost a part of the backup: check that no rule or other cluster deletes or archives its objects");
        }
        return repository.put(time, index);
    }
}
