package io.berth.isolation;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;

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

    /**
     * Puts the waiting shell among the guests of its tenant and function.
     *
     * @return commands that the shell must run before it starts the guest.
     */
    String assign(GuestSpec spec, long pid) throws IOException;

    /** Call it after {@link #assign}. */
    void limitMemory(long bytes) throws IOException;

    /** Waits until the process has ended, or has to be ended for its memory. */
    void watch(Process process);

    boolean ranOutOfMemory();

    long peakMemoryBytes();

    /** Empty if the limits do not count CPU time. Call it after {@link #assign}. */
    Optional<CpuCounter> cpuCounter(Path proc);

    void setFrozen(boolean frozen) throws IOException;

    /** Kills what is still under them, waits for its end and removes them. */
    void remove() throws IOException;
}
