package io.berth.worker.process;

import io.berth.client.warmup.StandInLink;
import io.berth.concurrent.BackgroundThread;
import io.berth.manifest.LogSettings;
import io.berth.worker.sandbox.ActiveSandbox;
import io.berth.worker.sandbox.NoticeQueue;
import io.berth.worker.sandbox.RunLog;
import io.berth.worker.sandbox.SandboxSpec;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.EventLoop;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.epoll.EpollServerSocketChannel;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import java.util.List;
import java.util.concurrent.Semaphore;

/** Starts the warm-up's sandboxes, in which a {@link ThreadGuest} uses the real Runtime API. */
public final class ThreadSandboxes implements ActiveSandbox.Starter {
    private static final FunctionTraits FUNCTION =
            new FunctionTraits(
                    false,
                    "",
                    List.of(),
                    LogSettings.TEXT,
                    FunctionTraits.ON_DEMAND,
                    InvokedArns.DEFAULT,
                    true);

    private final EventLoop loop;

    /** The end of the loop closes all connections, which ends the guests. */
    public ThreadSandboxes(final EventLoop loop) {
        this.loop = loop;
    }

    @Override
    public ActiveSandbox start(
            final SandboxSpec spec, final NoticeQueue notices, final RunLog output) {
        final ProcessSandbox sandbox =
                new ProcessSandbox(
                        spec, notices, output, new EventStoreWatch(Runnable::run, () -> {}));
        final ThreadGuest guest = new ThreadGuest();
        final RuntimeSession session =
                sandbox.adopt(
                        guest,
                        new SessionResources(loop, Runnable::run, new Semaphore(0)),
                        FUNCTION);
        final ChannelFuture bound =
                new ServerBootstrap()
                        .group(loop)
                        .channel(
                                Epoll.isAvailable()
                                        ? EpollServerSocketChannel.class
                                        : NioServerSocketChannel.class)
                        .childHandler(
                                new ChannelInitializer<>() {
                                    @Override
                                    protected void initChannel(final Channel channel) {
                                        channel.parent().close();
                                        RuntimeConnection.serve(session, channel, new Semaphore(0));
                                    }
                                })
                        .bind(StandInLink.HOST, 0);
        new BackgroundThread(
                        "berth-warm-up-guest",
                        0,
                        () -> guest.serve(bound.syncUninterruptibly().channel().localAddress()))
                .start();
        return sandbox;
    }
}
