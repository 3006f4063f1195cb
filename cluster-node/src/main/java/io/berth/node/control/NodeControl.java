package io.berth.node.control;

import io.berth.control.Fields;
import io.berth.node.storage.BackupManifest;
import io.berth.node.storage.NodeLog;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/**
 * What only a running node can do with its data: by its files on this machine ({@link
 * LocalControl}) or over the network ({@link ControlClient}). A failure has one line that says why.
 */
public interface NodeControl {
    /**
     * The disk of a node.
     *
     * @param id the same for nodes that share it.
     * @param directory of the node, on its host.
     * @param wantedBytes for the node's next snapshot.
     */
    record Disk(String id, String directory, long freeBytes, long wantedBytes) {
        Fields toFields() {
            return new Fields()
                    .with("id", id)
                    .with("directory", directory)
                    .with("free", freeBytes)
                    .with("wanted", wantedBytes);
        }

        static Disk of(final Fields fields) throws IOException {
            return new Disk(
                    fields.text("id"),
                    fields.text("directory"),
                    fields.number("free"),
                    fields.number("wanted"));
        }
    }

    /** How much room there is. */
    Disk disk() throws IOException;

    /** Log positions of the snapshots that it keeps, the newest first. */
    List<Long> snapshots() throws IOException;

    /**
     * Has all nodes take a snapshot; returns at once.
     *
     * @return false: the node does not lead, or is taking one.
     */
    boolean requestSnapshot() throws IOException;

    /** Deletes old snapshots and the log before a position, but none that its snapshots need. */
    NodeLog.Purged purge(long position) throws IOException;

    /** Writes its newest snapshot as a backup into a directory of this machine. */
    BackupManifest backup(Path directory) throws IOException;
}
