package io.berth.isolation;

import io.netty.channel.Channel;
import io.netty.channel.EventLoop;
import java.io.IOException;
import java.nio.file.Path;
import java.util.function.Consumer;

/**
 * Starts programs in sandboxes. Thread safe.
 *
 * <p>The contract has no process id, no address and no file that both sides write. So a launcher
 * may give each guest a kernel of its own: paths become read-only shares, the output a console, the
 * connections those of a tap device or vsock.
 */
public interface Launcher extends AutoCloseable {
    /** The one thread that serves the connections of all guests. It ends with the launcher. */
    EventLoop eventLoop();

    /** Where a guest sees this directory if it is its {@link GuestSpec#code}. */
    String codePath(Path code);

    /**
     * Starts a guest, which blocks for milliseconds. A program that can't be run is a guest that
     * ends with status 126 or 127 and says why in its output.
     *
     * @param connections gets each connection of this guest to its {@code AWS_LAMBDA_RUNTIME_API},
     *     on the event loop and before the first read, possibly before this method returns.
     * @throws IOException with one line for people. Nothing is left behind.
     */
    Guest launch(GuestSpec spec, Consumer<Channel> connections) throws IOException;

    /**
     * The CPU time of its guests and helper programs so far. A running guest counts as of the last
     * call of its {@link Guest#cpuTime}. This method reads files.
     */
    LauncherCpu cpuTime();

    /**
     * Runs a guest that does nothing, and blocks until it has ended.
     *
     * @throws IOException with one line that says why the host cannot run it.
     */
    void check() throws IOException;

    /** Ends all guests, and waits until all that was made for them is removed. */
    @Override
    void close();
}
