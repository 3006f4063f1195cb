package io.berth.worker.load;

import io.berth.isolation.LauncherCpu;

/** What the meter needs to know about the worker's process sandboxes as a whole. Thread safe. */
public interface ProcessHost {
    /** The CPU time of all the worker's child processes so far. This method may read files. */
    LauncherCpu cpuTime();

    /** Why no process can be started, in one line; null if one can. It only reads a field. */
    String fault();
}
