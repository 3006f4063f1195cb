package io.berth.transport;

import io.netty.channel.DefaultSelectStrategyFactory;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.epoll.EpollIoHandler;
import io.netty.channel.nio.NioIoHandler;
import io.netty.util.concurrent.DefaultThreadFactory;

/** Creates Netty's event loops. */
public final class EventLoops {
    /** With more, sandboxes would idle while the loop parses the requests of all callers. */
    private static final int EVENTS_PER_TURN = 16;

    private EventLoops() {}

    /** Returns loops on daemon threads, which use epoll if the host has it. */
    public static EventLoopGroup open(final int count, final String name) {
        return new MultiThreadIoEventLoopGroup(
                count,
                new DefaultThreadFactory(name, true),
                Epoll.isAvailable()
                        ? EpollIoHandler.newFactory(
                                EVENTS_PER_TURN, DefaultSelectStrategyFactory.INSTANCE)
                        : NioIoHandler.newFactory());
    }
}
