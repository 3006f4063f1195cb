package io.berth.isolation;

import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFactory;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoop;
import io.netty.channel.ServerChannel;
import java.io.IOException;
import java.net.URI;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/** How guests reach the Runtime API and the world. */
interface Network extends AutoCloseable {
    /** Guests at a time. Their serial numbers differ modulo this. */
    int MAX_GUESTS = 8_192;

    /**
     * The place of one guest.
     *
     * @param wrapper runs a command there.
     * @param script what a shell there has to do first.
     * @param runtimeApi host and port, as the guest reaches it.
     * @param isUp whether the Runtime API still listens there.
     * @param detach after it no connection arrives.
     */
    record Port(
            List<String> wrapper,
            String script,
            String runtimeApi,
            BooleanSupplier isUp,
            Runnable detach) {}

    Port attach(long serial, Consumer<Channel> connections) throws IOException;

    /** The URL by which a guest reaches what the host reaches by this one. */
    String translate(URI url);

    Protection protection();

    /** The CPU time of the program that currently forwards the guests' packets. Does not wait. */
    default long cpuNs() {
        return 0;
    }

    @Override
    void close();

    /** A server that hands over its connections. */
    static ServerBootstrap server(
            final EventLoop loop,
            final ChannelFactory<ServerChannel> listener,
            final Consumer<Channel> connections) {
        return new ServerBootstrap()
                .group(loop)
                .channelFactory(listener)
                .childOption(ChannelOption.TCP_NODELAY, true)
                .childHandler(
                        new ChannelInitializer<>() {
                            @Override
                            protected void initChannel(final Channel channel) {
                                connections.accept(channel);
                            }
                        });
    }

    static Channel listening(final ChannelFuture server) throws IOException {
        if (!server.awaitUninterruptibly().isSuccess()) {
            throw new IOException(
                    "the Runtime API can't listen: " + server.cause(), server.cause());
        }
        return server.channel();
    }
}
