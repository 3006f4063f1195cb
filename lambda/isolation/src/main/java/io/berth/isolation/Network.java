package io.berth.isolation;

import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFactory;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoop;
import io.netty.channel.ServerChannel;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/** Connects guests to the Runtime API and to external networks. */
interface Network extends AutoCloseable {
    /** The maximum number of concurrent guests, whose serial numbers differ modulo this value. */
    int MAX_GUESTS = 8_192;

    /**
     * One guest's attachment to the network.
     *
     * @param wrapper the command prefix that enters the guest's network.
     * @param script setup commands that the guest's shell must run first.
     * @param runtimeApi the Runtime API's host and port, as seen by the guest.
     * @param isUp whether the Runtime API still listens at that address.
     * @param detach stops accepting the guest's connections.
     * @param dialer connects to the guest's ports, or is null if the guest has no ports of its own.
     * @param addresses the ip(8) commands in the script that give eth0 its addresses and routes.
     */
    record Port(
            List<String> wrapper,
            String script,
            String runtimeApi,
            BooleanSupplier isUp,
            Runnable detach,
            Dialer dialer,
            String addresses) {}

    /** Connects to the ports of one guest; see {@link Guest#connect}. */
    interface Dialer {
        CompletableFuture<Channel> connect(int port, ChannelHandler handler);
    }

    Port attach(long serial, Consumer<Channel> connections) throws IOException;

    /** Translates a URL that works on the host into the equivalent URL for a guest. */
    String translate(URI url);

    Protection protection();

    /** Closes the event store's endpoints to all guests, if this network has a firewall. */
    default void denyEventStore(final List<InetSocketAddress> endpoints) throws IOException {}

    /** Returns the CPU time of the program that now forwards guests' packets, without blocking. */
    default long cpuNs() {
        return 0;
    }

    @Override
    void close();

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
