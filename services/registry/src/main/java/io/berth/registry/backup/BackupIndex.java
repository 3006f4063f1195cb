package io.berth.registry.backup;

import java.util.List;
import java.util.stream.Stream;

/**
 * The content of one backup. It is stored last, so a backup without it does not exist.
 *
 * @param format grows when an earlier release could not restore the backup.
 * @param files those of a backup's directory, with the event store's below {@link #EVENTS}.
 */
public record BackupIndex(int format, Origin origin, List<File> files) {
    static final int FORMAT = 1;
    static final String EVENTS = "events/";

    /**
     * What {@code berth init} must know before the restored state can be read.
     *
     * @param links the value of {@code berth.links}.
     * @param authority the fingerprint of the CA.
     */
    public record Origin(String domain, boolean servesPublic, String links, String authority) {}

    /** A file, which is its pieces in this order. */
    public record File(String name, List<Piece> pieces) {}

    /**
     * A part of a file. The ID is a keyed digest, so equal parts are stored once and reveal
     * nothing.
     */
    public record Piece(String id, int length) {}

    Stream<Piece> pieces() {
        return files.stream().flatMap(file -> file.pieces.stream());
    }

    public long bytes() {
        return pieces().mapToLong(Piece::length).sum();
    }
}
