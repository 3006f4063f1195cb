package io.berth.transport;

import io.netty.channel.DefaultSelectStrategyFactory;
import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.SingleThreadEventLoop;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.epoll.EpollIoHandler;
import io.netty.channel.nio.NioIoHandler;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.time.ZoneId;

/** Creates Netty's event loops. */
public final class EventLoops {
    /** With more, sandboxes would idle while the loop parses the requests of all callers. */
    private static final int EVENTS_PER_TURN = 16;

    private EventLoops() {}

    /**
     * Runs a write once the loop has handled all that is ready. Writes that follow each other
     * closely find their reader awake, and waking it costs as much as the write. Must be called on
     * that loop.
     */
    public static void runAfterTurn(final EventLoop loop, final Runnable write) {
        if (loop instanceof final SingleThreadEventLoop own) {
            own.executeAfterEventLoopIteration(write);
        } else {
            loop.execute(write);
        }
    }

    /** Returns loops on daemon threads, which use epoll if the host has it. */
    public static EventLoopGroup open(final int count, final String name) {
        // Netty's log needs this file just when no descriptor is left, and the error would end the
        // loop.
        ZoneId.systemDefault().getRules();
        return new MultiThreadIoEventLoopGroup(
                count,
                new DefaultThreadFactory(name, true),
                Epoll.isAvailable()
                        ? EpollIoHandler.newFactory(
                                EVENTS_PER_TURN, DefaultSelectStrategyFactory.INSTANCE)
                        : NioIoHandler.newFactory());
    }
}
