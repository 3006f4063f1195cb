package io.berth.isolation;

import java.io.InputStream;
import java.util.concurrent.CompletableFuture;

/**
 * A program in a sandbox, with all its child processes. Thread safe; methods do not block unless
 * documented.
 */
public interface Guest {
    /**
     * Returns the merged standard output and error. {@code available()} counts all unread bytes,
     * even after the guest has exited. A guest blocks if its output is not read. The stream need
     * not be closed.
     */
    InputStream output();

    /** Returns a future that completes, never exceptionally, once the guest is cleaned up. */
    CompletableFuture<GuestEnd> end();

    /** Forcibly kills all the guest's processes, including frozen ones. */
    void kill();

    /** Suspends the guest until {@link #thaw}. Does nothing if the host cannot freeze. */
    void freeze();

    /** Resumes a frozen guest. Costs nothing if the guest is not frozen. */
    void thaw();

    /** Returns whether the guest is marked as frozen, even on a host that cannot freeze. */
    boolean isFrozen();

    /**
     * Returns the cumulative CPU time of the guest's processes, including those that have exited.
     * This method reads files, so keep it off the invocation path.
     */
    CpuTime cpuTime();

    /** Returns the highest observed memory usage, or 0 if the host does not report it. */
    long peakMemoryBytes();
}
