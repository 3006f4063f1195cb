package io.berth.ops.doctor;

import java.io.IOException;
import java.nio.file.Path;

/** The checks' access to a real disk, which tests replace. */
interface Disk {
    long usableBytes(Path directory) throws IOException;

    /** Returns the size of the directory's file system. */
    long totalBytes(Path directory) throws IOException;

    boolean isWritable(Path directory);

    /** Writes and syncs small records in a new file. Returns the sorted times in nanoseconds. */
    long[] syncTimesNs(Path directory) throws IOException;
}
