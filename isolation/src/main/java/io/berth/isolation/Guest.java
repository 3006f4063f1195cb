package io.berth.isolation;

import java.io.InputStream;
import java.util.concurrent.CompletableFuture;

/**
 * A program in a sandbox, with every process that it starts. Thread safe; no method waits unless it
 * says so.
 */
public interface Guest {
    /**
     * Standard output and error. {@code available()} counts all that was written so far, also after
     * the end. A guest whose output is not read is held back. It need not be closed.
     */
    InputStream output();

    /** Completes, never exceptionally, when its processes, connections and files are gone. */
    CompletableFuture<GuestEnd> end();

    /** Ends all its processes at once, also frozen ones. They can't refuse. */
    void kill();

    /** Takes the processor from it until {@link #thaw}. Does nothing on a host that can't. */
    void freeze();

    /** Lets it run again. Costs nothing if it is not frozen. */
    void thaw();

    /** Whether it was asked to freeze and not thawed since, even on a host that cannot freeze. */
    boolean isFrozen();

    /**
     * The CPU time of all its processes so far, including those that have exited. It never
     * decreases. This method reads files, so it does not belong on the path of a call.
     */
    CpuTime cpuTime();

    /** The most memory that it was seen to use, or 0 if the host does not tell. */
    long peakMemoryBytes();
}
