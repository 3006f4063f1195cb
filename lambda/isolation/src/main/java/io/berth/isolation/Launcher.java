package io.berth.isolation;

import io.berth.kernel.LauncherCpu;
import io.netty.channel.Channel;
import io.netty.channel.EventLoop;
import java.io.IOException;
import java.nio.file.Path;
import java.util.function.Consumer;

/**
 * Starts programs in sandboxes. Thread safe.
 *
 * <p>The interface exposes no process ID, address or shared writable file, since a guest may run in
 * a virtual machine.
 */
public interface Launcher extends AutoCloseable {
    /** Returns the single thread that serves all guests' connections until the launcher closes. */
    EventLoop eventLoop();

    /** Returns what {@link Guest#hasOwnPorts} will return for its guests. */
    boolean givesOwnPorts();

    /** Returns the path at which a guest sees its {@link GuestSpec#code} directory. */
    String codePath(Path code);

    /** Returns the path at which a guest sees its {@link GuestSpec#layers}, which may be null. */
    String layersPath(Path layers);

    /** Returns the path at which a guest sees its {@link GuestSpec#runtime} directory. */
    String runtimePath(Path runtime);

    /**
     * Starts a guest, blocking for some milliseconds, or until its micro-VM has booted. If the
     * program cannot be run, the guest exits with status 126 or 127 and prints the reason to its
     * output.
     *
     * @param connections receives each connection of this guest to its {@code
     *     AWS_LAMBDA_RUNTIME_API}, on the event loop and before the first read, possibly before
     *     this method returns.
     * @throws IOException with a readable one-line message. Nothing is left behind.
     */
    Guest launch(GuestSpec spec, Consumer<Channel> connections) throws IOException;

    /**
     * Does the slow work that the first launch of this {@link GuestSpec#code} would otherwise do.
     *
     * @throws IOException with a readable one-line message.
     */
    default void prepare(final Path code) throws IOException {}

    /**
     * Returns whether a {@link Spare} can serve this function, as far as is known. Does not block.
     */
    boolean canUseSpare(GuestSpec function);

    /**
     * Starts a guest that has no function yet, and blocks until its sandbox exists. The first call
     * also tests whether the host can run spares; if it cannot, {@link #canUseSpare} returns false
     * from then on.
     *
     * @param blank the result of {@link GuestSpec#toSpare}.
     * @param connections as for {@link #launch}, until the spare is given a function.
     * @throws IOException with a readable one-line message. Nothing is left behind.
     */
    Spare launchSpare(GuestSpec blank, Consumer<Channel> connections) throws IOException;

    /**
     * Returns the cumulative CPU time of guests and helper programs. A running guest counts as of
     * the last call of its {@link Guest#cpuTime}. This method reads files.
     */
    LauncherCpu cpuTime();

    /**
     * Runs a guest that does nothing, and blocks until it has exited.
     *
     * @throws IOException with a one-line reason why the host cannot run guests.
     */
    void check() throws IOException;

    /**
     * Closes the event store's ports to running and future guests. Blocks if the ports have
     * changed.
     *
     * @param members in the form of {@code berth.cluster.members}. The endpoints of new nodes may
     *     follow.
     */
    void denyEventStore(String members) throws IOException;

    /** Kills all guests, and waits until their resources are removed. */
    @Override
    void close();
}
