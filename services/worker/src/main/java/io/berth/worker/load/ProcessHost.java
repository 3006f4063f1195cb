package io.berth.worker.load;

import io.berth.kernel.LauncherCpu;

/** The combined CPU use and health of a worker's process sandboxes. Thread safe. */
public interface ProcessHost {
    /** The CPU time of all the worker's child processes so far. This method may read files. */
    LauncherCpu cpuTime();

    /** Returns a one-line reason why processes cannot start, or null. Only reads a field. */
    String fault();

    /** Receives each measurement of the host, on the meter's thread. */
    default void onLoad(final HostLoad load) {}

    default SpareCounts spareCounts() {
        return SpareCounts.NONE;
    }
}
