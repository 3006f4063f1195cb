package io.berth.isolation;

import io.berth.kernel.CpuCounter;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;

/** Enforces one guest's limits on memory, processes and CPU share. */
interface GuestLimits {
    /** The maximum number of processes and threads in a guest, as in Lambda. */
    int MAX_TASKS = 1_024;

    /** Creates the limits of each guest. */
    interface Factory {
        GuestLimits create(String name) throws IOException;
    }

    /** Returns commands by which a shell puts itself and its children under these limits. */
    String joinScript();

    /** Whether the kernel counts the guest's tasks against {@link #MAX_TASKS}. */
    boolean countsTasks();

    /**
     * Moves the guest's waiting shell into the CPU group of its tenant and function.
     *
     * @return commands that the shell must run before it starts the guest.
     */
    String assign(GuestSpec spec, long pid) throws IOException;

    /**
     * Takes the place of {@link #assign} for a spare, which gets a CPU group of no function.
     *
     * @return commands that the shell must run before it starts the guest.
     */
    default String reserve(final GuestSpec blank) throws IOException {
        return "";
    }

    /** Does the part of moving a spare to its function's group that must precede the function. */
    default void adopt(final GuestSpec function) throws IOException {}

    /** Does the rest of that move, while the function is already running. */
    default void settle(final GuestSpec function) throws IOException {}

    /** Raises later memory limits by what a monitor needs, but not the CPU share. */
    void allowOverhead(long bytes);

    /** Sets the memory limit. Must be called after {@link #assign}. */
    void limitMemory(long bytes) throws IOException;

    /** Waits until the process exits or must be killed for exceeding its memory limit. */
    void watch(Process process);

    boolean ranOutOfMemory();

    long peakMemoryBytes();

    /** Returns a counter if these limits track CPU time. Must be called after {@link #assign}. */
    Optional<CpuCounter> cpuCounter(Path proc);

    void setFrozen(boolean frozen) throws IOException;

    /** Kills the remaining processes, waits for them to exit, and removes the limits. */
    void remove() throws IOException;
}
