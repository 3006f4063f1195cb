package io.berth.node.storage;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Free space on the disk of a node, and how much of it a snapshot wants. */
public final class DiskSpace {
    /**
     * What Aeron's archive is told to keep free. It ends a node that is to record while no more is
     * free, be it the snapshot that would make room.
     */
    public static final long LEAST_FOR_ARCHIVE = 0;

    private static final long MARGIN = 8 << 20;

    private DiskSpace() {}

    /**
     * @return bytes that this process may still write there; {@link Long#MAX_VALUE}: not known.
     */
    public static long free(final Path directory) {
        // One call of the kernel; a file store reads the table of all mounts first.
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

    /**
     * @param lastSnapshotBytes of the newest snapshot of the node; 0: there is none.
     * @return free bytes without which a node is not asked for another one.
     */
    public static long forSnapshot(final long lastSnapshotBytes) {
        return 2 * lastSnapshotBytes + MARGIN;
    }
}
