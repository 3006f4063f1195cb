package io.berth.upstream;

import io.berth.concurrent.BackgroundThread;
import io.berth.wire.ServerAddress;
import io.netty.bootstrap.Bootstrap;
import io.netty.channel.AdaptiveRecvByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoop;
import io.netty.channel.RecvByteBufAllocator;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.handler.ssl.ApplicationProtocolNames;
import io.netty.handler.ssl.NotSslRecordException;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SslProvider;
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
public final class ServerDialer {
    private static final Executor RESOLVER =
            Executors.newCachedThreadPool(BackgroundThread.daemons("berth-resolver"));

    /** How long a connection attempt may take. */
    public static final long TIMEOUT_NS = TimeUnit.SECONDS.toNanos(3);

    /** How long resolved addresses are used. The JVM has a cache of names besides. */
    public static final long RESOLVED_NS = TimeUnit.SECONDS.toNanos(10);

    private static final RecvByteBufAllocator READS =
            new AdaptiveRecvByteBufAllocator(512, 2_048, ServerConnection.MAX_READ);

    private static final Pattern SYSTEM_CALL = Pattern.compile("^\\w+\\(\\.\\.\\) failed[^:]*: ");

    private final EventLoop loop;
    private final String host;
    private final String certifiedHost;
    private final int port;
    private final boolean hasTls;
    private final boolean usesHttp2;
    private final long timeoutNs;
    private final boolean isName;
    private final long keptNs;
    private final Names names;
    private volatile SslContext tls;

    /** The addresses of the name, beginning with the last one that accepted a connection. */
    private List<InetAddress> addresses = List.of();

    private long resolvedNs;
    private boolean isRefreshing;

    private final List<MultiplexedConnection> shared = new ArrayList<>();

    /** The connection of HTTP/2 that is being opened, or null. */
    private Future<Channel> sharing;

    /** Looks up a host's addresses, and may block. */
    public interface Names {
        InetAddress[] resolve(String host) throws UnknownHostException;
    }

    public ServerDialer(
            final ServerAddress address,
            final EventLoop loop,
            final long timeoutNs,
            final long keptNs,
            final Names names) {
        this.loop = loop;
        this.names = names;
        this.timeoutNs = timeoutNs;
        this.keptNs = keptNs;
        usesHttp2 = address.options().usesHttp2();
        host = address.host();
        certifiedHost = address.named().host();
        port = address.port();
        isName = NetUtil.createByteArrayFromIpAddressString(host) == null;
        hasTls = address.uri().getScheme().equals("https");
    }

    /**
     * Connects, and completes any handshake. Nothing has been sent if the future fails. A request
     * must be sent from its listener, or the connection closed.
     */
    public Future<ServerConnection> open() {
        final Promise<ServerConnection> opened = loop.newPromise();
        if (usesHttp2) {
            openStream(opened);
        } else {
            final Future<Channel> dialed = dial();
            dialed.addListener(
                    done -> {
                        final ServerConnection connection =
                                done.isSuccess()
                                        ? dialed.getNow().pipeline().get(ServerConnection.class)
                                        : null;
                        if (connection != null) {
                            opened.setSuccess(connection);
                        } else {
                            opened.setFailure(
                                    done.isSuccess()
                                            ? new IOException("it closed the connection")
                                            : done.cause());
                        }
                    });
        }
        return opened;
    }

    /** Returns a new stream of an open connection of HTTP/2, or null if none has room. */
    public ServerConnection takeStream() {
        for (int i = 0; i < shared.size(); i++) {
            if (shared.get(i).hasRoom() && !hasMovedFrom(shared.get(i).address)) {
                shared.get(i).usedNs = System.nanoTime();
                return shared.get(i).openStream();
            }
        }
        return null;
    }

    private void openStream(final Promise<ServerConnection> opened) {
        final ServerConnection stream = takeStream();
        if (stream != null) {
            opened.setSuccess(stream);
            return;
        }
        if (sharing == null) {
            final Future<Channel> dialed = dial();
            sharing = dialed;
            dialed.addListener(done -> onShared(dialed));
        }
        final Future<Channel> awaited = sharing;
        awaited.addListener(
                done -> {
                    if (!done.isSuccess()) {
                        opened.setFailure(done.cause());
                    } else if (shared.stream().anyMatch(one -> one.hasRoom() || one.isInUse())) {
                        openStream(opened);
                    } else {
                        opened.setFailure(new IOException("it takes no streams"));
                    }
                });
    }

    private void onShared(final Future<Channel> dialed) {
        sharing = null;
        final MultiplexedConnection connection =
                dialed.isSuccess()
                        ? dialed.getNow().pipeline().get(MultiplexedConnection.class)
                        : null;
        if (connection != null) {
            shared.add(connection);
        }
    }

    /**
     * Closes the connections of HTTP/2 that have had no stream for this long. Returns whether any
     * are left.
     */
    public boolean closeUnused(final long nowNs, final long idleNs) {
        shared.removeIf(
                one -> {
                    one.usedNs = one.isInUse() ? nowNs : one.usedNs;
                    final boolean isOver =
                            !one.isInUse() && (!one.takesStreams() || nowNs - one.usedNs >= idleNs);
                    if (isOver) {
                        one.close();
                    }
                    return isOver;
                });
        return sharing != null || !shared.isEmpty();
    }

    private Future<Channel> dial() {
        final Promise<Channel> opened = loop.newPromise();
        if (addresses.isEmpty()) {
            RESOLVER.execute(() -> resolve(opened));
        } else {
            connect(addresses, 0, opened);
        }
        return opened;
    }

    /** Looks the name up again when that is due. The known addresses serve until one succeeds. */
    public void refresh(final long nowNs) {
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
    public boolean hasMovedFrom(final ServerConnection connection) {
        return hasMovedFrom(connection.address);
    }

    private boolean hasMovedFrom(final InetAddress address) {
        return isName && !addresses.isEmpty() && !addresses.contains(address);
    }

    private void resolve(final Promise<Channel> opened) {
        try {
            if (hasTls && tls == null) {
                tls =
                        SslContextBuilder.forClient()
                                .sslProvider(SslProvider.JDK)
                                .endpointIdentificationAlgorithm("HTTPS")
                                .applicationProtocolConfig(
                                        usesHttp2
                                                ? Http2Tls.offering(ApplicationProtocolNames.HTTP_2)
                                                : null)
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
    public static String explain(final Throwable failure) {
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
            final List<InetAddress> all, final int index, final Promise<Channel> opened) {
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
                        .option(ChannelOption.RECVBUF_ALLOCATOR, READS)
                        .handler(pipelineOf(all.get(index)))
                        .connect(new InetSocketAddress(all.get(index), port));
        connected.addListener(
                done -> {
                    if (done.isSuccess()) {
                        addresses = startingAt(all, index);
                        awaitHandshake(connected.channel(), opened);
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

    private ChannelInitializer<Channel> pipelineOf(final InetAddress address) {
        return new ChannelInitializer<>() {
            @Override
            protected void initChannel(final Channel channel) {
                if (hasTls) {
                    final SslHandler handler = tls.newHandler(channel.alloc(), certifiedHost, port);
                    handler.setHandshakeTimeout(timeoutNs, TimeUnit.NANOSECONDS);
                    channel.pipeline().addLast(handler);
                }
                if (usesHttp2) {
                    new MultiplexedConnection(address, channel).install();
                } else {
                    ServerConnection.install(address, channel);
                }
            }
        };
    }

    private void awaitHandshake(final Channel channel, final Promise<Channel> opened) {
        final MultiplexedConnection http2 = channel.pipeline().get(MultiplexedConnection.class);
        final SslHandler handler = channel.pipeline().get(SslHandler.class);
        final Future<?> handshake =
                http2 != null
                        ? http2.ready
                        : handler != null
                                ? handler.handshakeFuture()
                                : channel.newSucceededFuture();
        if (http2 != null) {
            final Future<?> timer = loop.schedule(http2::close, timeoutNs, TimeUnit.NANOSECONDS);
            handshake.addListener(done -> timer.cancel(false));
        }
        handshake.addListener(
                done -> {
                    if (done.isSuccess()) {
                        opened.setSuccess(channel);
                    } else {
                        opened.tryFailure(done.cause());
                    }
                });
    }
}
