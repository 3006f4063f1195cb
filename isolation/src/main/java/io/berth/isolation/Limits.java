package io.berth.isolation;

import java.io.IOException;

/** Holds one guest to its memory, its processes and its share of the processor. */
interface Limits {
    /** Processes and threads of a guest, as in Lambda. */
    int MAX_TASKS = 1_024;

    /** Makes the limits of each guest. */
    interface Factory {
        Limits create(String name) throws IOException;
    }

    /** Commands by which a shell puts itself, and all that it starts, under them. */
    String joinScript();

    /** Whether the kernel counts the guest's tasks against {@link #MAX_TASKS}. */
    boolean countsTasks();

    void limitMemory(long bytes) throws IOException;

    /** Waits until the process has ended, or has to be ended for its memory. */
    void watch(Process process);

    boolean ranOutOfMemory();

    long peakMemoryBytes();

    void setFrozen(boolean frozen) throws IOException;

    /** Kills what is still under them, waits for its end and removes them. */
    void remove() throws IOException;
}
