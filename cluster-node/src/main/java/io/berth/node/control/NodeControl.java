package io.berth.node.control;

import io.berth.control.Fields;
import io.berth.node.storage.BackupManifest;
import io.berth.node.storage.NodeLog;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/**
 * Maintenance operations on a running node's data, through local files ({@link LocalControl}) or
 * over the network ({@link ControlClient}). Exceptions have one-line messages.
 */
public interface NodeControl {
    /**
     * The disk of a node.
     *
     * @param id equal for nodes that share the disk.
     * @param directory the node's directory on its host.
     * @param wantedBytes the free space that the node's next snapshot needs.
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

    Disk disk() throws IOException;

    /** Returns the Raft log positions of the retained snapshots, newest first. */
    List<Long> snapshots() throws IOException;

    /**
     * Requests a snapshot on all nodes, without waiting for it.
     *
     * @return false if the node is not the leader or is already taking a snapshot.
     */
    boolean requestSnapshot() throws IOException;

    /** Deletes old snapshots and the log before a position, unless a retained snapshot needs it. */
    NodeLog.Purged purge(long position) throws IOException;

    /** Writes the node's newest snapshot as a backup into a local directory. */
    BackupManifest backup(Path directory) throws IOException;
}
