package io.berth.node.storage;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Measures a node's free disk space and estimates the space that a snapshot needs. */
public final class DiskSpace {
    /**
     * The low-storage threshold for Aeron's archive. It is 0 because the archive would otherwise
     * stop the node rather than record the snapshot that frees space.
     */
    public static final long LEAST_FOR_ARCHIVE = 0;

    private static final long MARGIN = 8 << 20;

    private DiskSpace() {}

    /** Returns the usable bytes in the directory, or {@link Long#MAX_VALUE} if unknown. */
    public static long free(final Path directory) {
        // This takes one system call, whereas a FileStore first reads the mount table.
        final long free = directory.toFile().getUsableSpace();
        if (free > 0) {
            return free;
        }
        try {
            return Files.getFileStore(directory).getUsableSpace();
        } catch (final IOException e) {
            return Long.MAX_VALUE;
        }
    }

    /** Returns the free bytes required for a snapshot, given the last one's size (0 if none). */
    public static long forSnapshot(final long lastSnapshotBytes) {
        return 2 * lastSnapshotBytes + MARGIN;
    }
}
