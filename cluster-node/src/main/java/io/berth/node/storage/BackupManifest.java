package io.berth.node.storage;

import io.berth.config.SettingsFile;
import io.berth.control.Fields;
import io.berth.node.disk.DamageException;
import io.berth.node.disk.Recovery;
import io.berth.storage.DurableFiles;
import java.io.IOException;
import java.nio.charset.CharacterCodingException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * What a backup says of itself, in a file that is written last: a directory without it is no
 * backup.
 *
 * @param cluster directory or addresses of the cell that it was taken of.
 * @param node whose data it holds.
 * @param cellEpoch highest cell epoch that was known by then.
 * @param bytes of all its other files.
 * @param takenAt the time of the state in it.
 * @param missingCode how many files of code the node lacked, and so the backup lacks.
 */
public record BackupManifest(
        String cluster, int node, int cellEpoch, long bytes, String takenAt, int missingCode) {
    public static final String FILE = "backup.properties";
    private static final String MISSING_CODE = "code.missing";

    /** The manifest of a backup that has all its code. */
    public BackupManifest(
            final String cluster,
            final int node,
            final int cellEpoch,
            final long bytes,
            final String takenAt) {
        this(cluster, node, cellEpoch, bytes, takenAt, 0);
    }

    /** Checks the state in a directory that has all the rest, and makes it a backup. */
    public void write(final Path directory) throws IOException {
        Recovery.verify(directory);
        DurableFiles.syncTree(directory);
        DurableFiles.write(
                directory.resolve(FILE),
                BackupChecksums.addTo(fields(), this, directory).toBytes());
        DurableFiles.syncName(directory);
    }

    byte[] toBytes() {
        return fields().toBytes();
    }

    private Fields fields() {
        return new Fields()
                .with("cluster", cluster)
                .with("node", node)
                .with("cell.epoch", cellEpoch)
                .with("bytes", bytes)
                .with("taken.at", takenAt)
                .with(MISSING_CODE, missingCode);
    }

    /** Reads that of the backup in a directory. */
    public static BackupManifest read(final Path directory) throws IOException {
        final Fields fields = fieldsIn(directory);
        return new BackupManifest(
                fields.text("cluster"),
                (int) number(fields, "node", directory),
                (int) number(fields, "cell.epoch", directory),
                number(fields, "bytes", directory),
                fields.text("taken.at"),
                fields.text(MISSING_CODE).isEmpty()
                        ? 0
                        : (int) number(fields, MISSING_CODE, directory));
    }

    /** Whether a directory has a manifest, be it damaged or not. */
    public static boolean isIn(final Path directory) {
        return Files.isRegularFile(directory.resolve(FILE));
    }

    /** An editor or a transfer in text mode may have changed the encoding and the blanks. */
    static Fields fieldsIn(final Path directory) throws IOException {
        final Path file = directory.resolve(FILE);
        final Fields fields = new Fields();
        try {
            SettingsFile.read(file, warning -> {}).forEach(fields::with);
        } catch (final CharacterCodingException notText) {
            throw new DamageException(file, "it is not text");
        }
        return fields;
    }

    private static long number(final Fields fields, final String key, final Path directory)
            throws DamageException {
        try {
            return fields.number(key);
        } catch (final IOException noNumber) {
            throw new DamageException(directory.resolve(FILE), "it has no number for " + key);
        }
    }
}
