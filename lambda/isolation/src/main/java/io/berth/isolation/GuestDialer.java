package io.berth.isolation;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler;
import io.netty.channel.EventLoop;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.channel.unix.Socket;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;

/**
 * Opens connections from the {@link Router} to its guests. The {@link Firewall} keeps them from
 * leaving the router. The thread and the helper start with the first connection. Thread safe.
 */
final class GuestDialer implements AutoCloseable {
    private final ExecutorService thread =
            Executors.newSingleThreadExecutor(new DefaultThreadFactory("berth-dialer", true));
    private final List<String> enter;
    private final Path mailbox;
    private final EventLoop loop;
    private SocketHandover handover;

    /**
     * @param enter the command prefix that enters the router's namespace.
     */
    GuestDialer(final List<String> enter, final Path mailbox, final EventLoop loop) {
        this.enter = enter;
        this.mailbox = mailbox;
        this.loop = loop;
    }

    /** See {@link Guest#connect}. */
    CompletableFuture<Channel> connect(
            final InetSocketAddress guest, final ChannelHandler handler) {
        final CompletableFuture<Channel> result = new CompletableFuture<>();
        try {
            thread.execute(() -> connect(guest, handler, result));
        } catch (final RejectedExecutionException closed) {
            result.completeExceptionally(closed);
        }
        return result;
    }

    private void connect(
            final InetSocketAddress guest,
            final ChannelHandler handler,
            final CompletableFuture<Channel> result) {
        try {
            final Channel channel = open(guest);
            channel.pipeline().addLast(handler);
            loop.register(channel)
                    .addListener(
                            registered -> {
                                if (registered.isSuccess()) {
                                    result.complete(channel);
                                } else {
                                    result.completeExceptionally(registered.cause());
                                }
                            });
        } catch (final IOException | RuntimeException failed) {
            result.completeExceptionally(failed);
        }
    }

    /** Does not wait for the handshake, so that a guest that ignores it delays no other guest. */
    private Channel open(final InetSocketAddress guest) throws IOException {
        final Socket socket = new Socket(newSocket());
        try {
            socket.setTcpNoDelay(true);
            socket.connect(guest);
            final Channel channel = new EpollSocketChannel(socket.intValue());
            if (!channel.isActive()) {
                throw new IOException("nothing listens on port " + guest.getPort());
            }
            return channel;
        } catch (final IOException | RuntimeException failed) {
            socket.close();
            throw failed;
        }
    }

    private int newSocket() throws IOException {
        if (handover == null) {
            handover = new SocketHandover(enter, mailbox);
        }
        try {
            return handover.client();
        } catch (final IOException failed) {
            stopHelper();
            throw failed;
        }
    }

    private void stopHelper() {
        try (SocketHandover stopped = handover) {
            handover = null;
        } catch (final IOException ignored) {
            // The helper is killed before its mailbox is closed.
        }
    }

    @Override
    public synchronized void close() {
        if (!thread.isShutdown()) {
            thread.execute(this::stopHelper);
            thread.shutdown();
        }
    }
}
