package io.berth.link;

import java.nio.channels.ClosedChannelException;
import java.nio.channels.SelectionKey;
import java.nio.channels.SocketChannel;

/** The selector on which the thread of a {@link LinkLoop} waits. */
public interface LinkSelector {
    /** Watches the channel for input. The task runs inside each select that finds it ready. */
    SelectionKey register(SocketChannel channel, Runnable onReady) throws ClosedChannelException;

    /** Selects without waiting, unless somebody else has done so since the last call. */
    void refresh();

    /** Ensures that the next wait applies a registration, a change of interest or a close. */
    void onKeyChanged();

    /** Interrupts the current or next wait. Thread-safe. */
    void wake();
}
