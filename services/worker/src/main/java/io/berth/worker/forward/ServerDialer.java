package io.berth.worker.forward;

import io.berth.concurrent.BackgroundThread;
import io.berth.wire.ServerAddress;
import io.netty.bootstrap.Bootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoop;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.handler.ssl.NotSslRecordException;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.NetUtil;
import io.netty.util.concurrent.Future;
import io.netty.util.concurrent.Promise;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;

/** Opens connections to one server. It resolves the name on another thread, because that blocks. */
final class ServerDialer {
    private static final Executor RESOLVER =
            Executors.newCachedThreadPool(BackgroundThread.daemons("berth-resolver"));

    /** For how many check intervals resolved addresses are used. The JVM has a cache besides. */
    private static final int RESOLVED_INTERVALS = 5;

    private static final Pattern SYSTEM_CALL = Pattern.compile("^\\w+\\(\\.\\.\\) failed[^:]*: ");

    private final EventLoop loop;
    private final String host;
    private final int port;
    private final boolean hasTls;
    private final long timeoutNs;
    private final boolean isName;
    private final long keptNs;
    private final Names names;
    private volatile SslContext tls;

    /** The addresses of the name, beginning with the last one that accepted a connection. */
    private List<InetAddress> addresses = List.of();

    private long resolvedNs;
    private boolean isRefreshing;

    /** Looks up a host's addresses, and may block. */
    interface Names {
        InetAddress[] resolve(String host) throws UnknownHostException;
    }

    ServerDialer(
            final ServerAddress address,
            final EventLoop loop,
            final Forwarder.Timings timings,
            final Names names) {
        this.loop = loop;
        this.names = names;
        timeoutNs = timings.checkTimeoutNs();
        keptNs = RESOLVED_INTERVALS * timings.checkIntervalNs();
        host = address.host();
        port = address.port();
        isName = NetUtil.createByteArrayFromIpAddressString(host) == null;
        hasTls = address.uri().getScheme().equals("https");
    }

    /** Connects, and completes any TLS handshake. Nothing has been sent if the future fails. */
    Future<ServerConnection> open() {
        final Promise<ServerConnection> opened = loop.newPromise();
        if (addresses.isEmpty()) {
            RESOLVER.execute(() -> resolve(opened));
        } else {
            connect(addresses, 0, opened);
        }
        return opened;
    }

    /** Looks the name up again when that is due. The known addresses serve until one succeeds. */
    void refresh(final long nowNs) {
        if (!isName || addresses.isEmpty() || isRefreshing || nowNs - resolvedNs < keptNs) {
            return;
        }
        isRefreshing = true;
        RESOLVER.execute(
                () -> {
                    try {
                        final List<InetAddress> found = List.of(names.resolve(host));
                        loop.execute(() -> onRefreshed(found));
                    } catch (final UnknownHostException unresolved) {
                        loop.execute(() -> onRefreshed(addresses));
                    }
                });
    }

    private void onRefreshed(final List<InetAddress> found) {
        isRefreshing = false;
        resolvedNs = System.nanoTime();
        final int current = addresses.isEmpty() ? -1 : found.indexOf(addresses.get(0));
        addresses = startingAt(found, Math.max(0, current));
    }

    /** Returns whether the name no longer has the address to which a connection leads. */
    boolean hasMovedFrom(final ServerConnection connection) {
        return !addresses.isEmpty() && !addresses.contains(connection.address);
    }

    private void resolve(final Promise<ServerConnection> opened) {
        try {
            if (hasTls && tls == null) {
                tls =
                        SslContextBuilder.forClient()
                                .endpointIdentificationAlgorithm("HTTPS")
                                .build();
            }
            final List<InetAddress> found = List.of(names.resolve(host));
            loop.execute(
                    () -> {
                        resolvedNs = System.nanoTime();
                        connect(found, 0, opened);
                    });
        } catch (final IOException failure) {
            opened.tryFailure(failure);
        }
    }

    /**
     * Says why {@link #open} has failed, without the system calls and hex dumps of Netty's texts.
     */
    static String explain(final Throwable failure) {
        if (failure instanceof NotSslRecordException) {
            return "it does not speak TLS, so attach it with http://";
        }
        if (failure instanceof UnknownHostException) {
            return "its host name is unknown";
        }
        final String text = String.valueOf(failure.getMessage());
        return SYSTEM_CALL.matcher(text).replaceFirst("");
    }

    /** Tries each address, because a name such as localhost has some on which nobody listens. */
    private void connect(
            final List<InetAddress> all, final int index, final Promise<ServerConnection> opened) {
        final ServerConnection connection = new ServerConnection(all.get(index));
        final ChannelFuture connected =
                new Bootstrap()
                        .group(loop)
                        .channelFactory(
                                () ->
                                        Epoll.isAvailable()
                                                ? new EpollSocketChannel()
                                                : new NioSocketChannel())
                        .option(
                                ChannelOption.CONNECT_TIMEOUT_MILLIS,
                                (int) TimeUnit.NANOSECONDS.toMillis(timeoutNs))
                        .option(ChannelOption.TCP_NODELAY, true)
                        .option(ChannelOption.SO_KEEPALIVE, true)
                        // A server may respond and close before it has read the whole body.
                        // The write then fails, but the response must still be read.
                        .option(ChannelOption.AUTO_CLOSE, false)
                        .handler(pipelineOf(connection))
                        .connect(new InetSocketAddress(all.get(index), port));
        connected.addListener(
                done -> {
                    if (done.isSuccess()) {
                        addresses = startingAt(all, index);
                        awaitHandshake(connected.channel(), connection, opened);
                    } else if (index + 1 < all.size()) {
                        connect(all, index + 1, opened);
                    } else {
                        addresses = List.of();
                        opened.tryFailure(done.cause());
                    }
                });
    }

    private static List<InetAddress> startingAt(final List<InetAddress> all, final int index) {
        final List<InetAddress> rotated = new ArrayList<>(all);
        Collections.rotate(rotated, -index);
        return rotated;
    }

    private ChannelInitializer<Channel> pipelineOf(final ServerConnection connection) {
        return new ChannelInitializer<>() {
            @Override
            protected void initChannel(final Channel channel) {
                if (hasTls) {
                    final SslHandler handler = tls.newHandler(channel.alloc(), host, port);
                    handler.setHandshakeTimeout(timeoutNs, TimeUnit.NANOSECONDS);
                    channel.pipeline().addLast(handler);
                }
                connection.addTo(channel, hasTls);
            }
        };
    }

    private void awaitHandshake(
            final Channel channel,
            final ServerConnection connection,
            final Promise<ServerConnection> opened) {
        final SslHandler handler = channel.pipeline().get(SslHandler.class);
        if (handler == null) {
            opened.setSuccess(connection);
            return;
        }
        handler.handshakeFuture()
                .addListener(
                        done -> {
                            if (done.isSuccess()) {
                                opened.setSuccess(connection);
                            } else {
                                opened.tryFailure(done.cause());
                            }
                        });
    }
}
