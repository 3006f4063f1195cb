package io.berth.isolation;

import io.netty.channel.Channel;
import java.io.IOException;
import java.util.Map;
import java.util.function.Consumer;

/**
 * A guest that is isolated and running, but has no function yet. It can be given one function,
 * which it keeps for life. Until then it must run only trusted programs. Thread safe.
 */
public interface Spare {
    /**
     * Returns the guest, which is the same after {@link #assign}. Killing it discards the spare.
     */
    Guest guest();

    /**
     * Returns false once the spare has a function or has ended, or if the host has changed so that
     * a new guest would differ from it. This method reads files.
     */
    boolean isUsable();

    /**
     * Thaws the guest, shows it a function's code and layers, and gives it the function's CPU
     * share. Blocks for about a millisecond, however many files there are.
     *
     * <p>The code becomes the working directory of the guest's processes, unless they have changed
     * theirs. The program must then replace its environment, and forget what it has learnt about
     * that directory and the layers.
     *
     * @param function a spec from which {@link GuestSpec#toSpare} gives this spare's. Its command
     *     is not run.
     * @param connections receives the guest's later connections. Open connections stay open.
     * @return the complete environment that {@link Launcher#launch} would give the command.
     * @throws IOException with a readable one-line message. The spare is then killed, unless it
     *     already had a function.
     */
    Map<String, String> assign(GuestSpec function, Consumer<Channel> connections)
            throws IOException;
}
