package io.berth.isolation;

import io.berth.kernel.CpuTime;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler;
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

    /**
     * Sends SIGTERM to the guest's command, the runtime. A frozen one gets it when it is thawed.
     */
    void terminateRuntime();

    /** Kills the runtime and its descendants, but not the extensions. */
    void killRuntime();

    /** Returns the guest's extensions, or null if its spec has none. */
    GuestExtensions extensions();

    /** Returns whether the guest has a network of its own, so that a port in it is the guest's. */
    boolean hasOwnPorts();

    /**
     * Connects to a port of this guest's {@code sandbox.localdomain}, and never to anything else.
     * Fails unless the guest {@link #hasOwnPorts} and is running.
     *
     * @return the channel on the launcher's event loop. It closes if the guest refuses it later.
     */
    CompletableFuture<Channel> connect(int port, ChannelHandler handler);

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
