package io.berth.isolation;

import io.berth.config.LocalUsers;
import io.netty.channel.Channel;
import io.netty.channel.EventLoop;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.epoll.EpollServerSocketChannel;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.util.List;
import java.util.function.Consumer;

/** Runs guests in the host's network. A separate loopback port identifies each guest. */
record HostNetwork(EventLoop loop) implements Network {
    private static final String LOOPBACK = "127.0.0.1";

    @Override
    public Port attach(final long serial, final Consumer<Channel> connections) throws IOException {
        final Channel listener =
                Network.listening(
                        Network.server(
                                        loop,
                                        () ->
                                                Epoll.isAvailable()
                                                        ? new EpollServerSocketChannel()
                                                        : new NioServerSocketChannel(),
                                        channel -> admit(channel, connections))
                                .bind(LOOPBACK, 0));
        final int port = ((InetSocketAddress) listener.localAddress()).getPort();
        return new Port(
                List.of(), "", LOOPBACK + ":" + port, listener::isOpen, listener::close, null, "");
    }

    /** Whoever reaches a guest's port gets its events. */
    private static void admit(final Channel channel, final Consumer<Channel> connections) {
        if (LocalUsers.OF_PROCESS.admits(channel.localAddress(), channel.remoteAddress()).join()) {
            connections.accept(channel);
        } else {
            channel.close();
        }
    }

    @Override
    public String translate(final URI url) {
        return url.toString();
    }

    @Override
    public Protection protection() {
        return new Protection(
                "sandbox network",
                "the host's network: functions can reach the cluster's ports",
                "use bubblewrap or runc");
    }

    @Override
    public void close() {
        // Each listener was closed together with its guest.
    }
}
