package io.berth.node;

import io.berth.control.Fields;
import io.berth.node.disk.Recovery;
import io.berth.storage.DurableFiles;
import java.io.IOException;
import java.io.InputStream;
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
 */
public record BackupManifest(String cluster, int node, int cellEpoch, long bytes, String takenAt) {
    static final String FILE = "backup.properties";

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
                .with("taken.at", takenAt);
    }

    /** Reads that of the backup in a directory. */
    public static BackupManifest read(final Path directory) throws IOException {
        try (InputStream in = Files.newInputStream(directory.resolve(FILE))) {
            final Fields fields = Fields.read(in);
            return new BackupManifest(
                    fields.text("cluster"),
                    (int) fields.number("node"),
                    (int) fields.number("cell.epoch"),
                    fields.number("bytes"),
                    fields.text("taken.at"));
        }
    }
}
