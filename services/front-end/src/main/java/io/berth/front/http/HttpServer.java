package io.berth.front.http;

import io.berth.concurrent.Await;
import io.berth.config.LocalUsers;
import io.berth.metrics.Samples;
import io.berth.transport.EventLoops;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MaxMessagesRecvByteBufAllocator;
import io.netty.channel.ServerChannelRecvByteBufAllocator;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.epoll.EpollServerSocketChannel;
import io.netty.channel.group.ChannelGroup;
import io.netty.channel.group.DefaultChannelGroup;
import io.netty.channel.socket.nio.NioChannelOption;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.channel.unix.UnixChannelOption;
import io.netty.handler.codec.http.HttpResponseEncoder;
import io.netty.handler.ssl.SslContext;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;

/** Serves routes over HTTP/1.1 and HTTP/2. */
public final class HttpServer implements AutoCloseable {
    /** The number of event loop threads: one per two CPUs, from 1 to 4. */
    public static final int THREADS =
            Math.max(1, Math.min(4, Runtime.getRuntime().availableProcessors() / 2));

    /** The pipeline event that tells a connection to accept no more requests. */
    static final Object DRAIN = new Object();

    private static final int ACCEPTS_PER_TURN = 64;

    /** By default, Netty's epoll transport accepts one connection in each turn of a busy loop. */
    private final MaxMessagesRecvByteBufAllocator accepts =
            new ServerChannelRecvByteBufAllocator()
                    .respectMaybeMoreData(false)
                    .maxMessagesPerRead(ACCEPTS_PER_TURN);

    private final EventLoopGroup threads;
    private final boolean ownsThreads;
    private final ChannelGroup connections;

    private final HttpLimits limits;
    final Traffic traffic;
    private final RequestRouter dispatcher;
    private Function<String, CompletableFuture<SslContext>> tls;
    private ExecutorService handshakes;
    private LocalUsers users = LocalUsers.ANY;
    private final List<Channel> listeners = new CopyOnWriteArrayList<>();

    /** Creates a server. {@code log} receives a message for each internal error. */
    public HttpServer(
            final Routes routes,
            final Authenticator gate,
            final HttpLimits limits,
            final Consumer<String> log) {
        this(routes, gate, limits, log, null);
    }

    /** Creates a server on event loops that outlive it, or on its own if they are null. */
    public HttpServer(
            final Routes routes,
            final Authenticator gate,
            final HttpLimits limits,
            final Consumer<String> log,
            final EventLoopGroup sharedLoops) {
        ownsThreads = sharedLoops == null;
        threads = ownsThreads ? EventLoops.open(THREADS, "berth-front-http") : sharedLoops;
        connections = new DefaultChannelGroup(threads.next());
        this.limits = limits;
        traffic = new Traffic(limits);
        dispatcher = new RequestRouter(routes, gate, log);
    }

    /**
     * Requires TLS except on routes that {@link Endpoint#allowsPlainText allow plain text}. Call
     * this before {@link #listen}. {@code contexts} is queried for each new connection, with the
     * host name that its client sends, or null.
     */
    public void requireTls(final Function<String, CompletableFuture<SslContext>> contexts) {
        tls = contexts;
        // If the handshake queue is full, the new connection is closed.
        handshakes =
                new ThreadPoolExecutor(
                        THREADS,
                        THREADS,
                        0,
                        TimeUnit.SECONDS,
                        new LinkedBlockingQueue<>(2 * limits.connections() + Traffic.MIN_UNCLAIMED),
                        new DefaultThreadFactory("berth-front-tls", true));
        dispatcher.requireTls();
    }

    /** Believes what these proxies state about callers. Call this before {@link #listen}. */
    public void trust(final TrustedProxies proxies) {
        dispatcher.trust(proxies);
    }

    /** Serves only these users on loopback. Call this before {@link #listen}. */
    public void serveOnly(final LocalUsers admitted) {
        users = admitted;
    }

    /** Logs every response. Call this before {@link #listen}. */
    public void logTo(final AccessLog accessLog) {
        dispatcher.logTo(accessLog);
    }

    /** Counts the responses of routes and function URLs. Call this before {@link #listen}. */
    public void countIn(final ResponseCounter counter) {
        dispatcher.countIn(counter);
    }

    /** Starts serving and returns the bound port, which the system chooses if the port is 0. */
    public int listen(final InetSocketAddress address) throws IOException {
        return listen(address, false);
    }

    /**
     * Starts serving. If {@code takesOver}, the port may still be served by the front end that this
     * one replaces, so that no connection is refused between them.
     */
    public int listen(final InetSocketAddress address, final boolean takesOver) throws IOException {
        return listen(address, takesOver, dispatcher, tls);
    }

    /**
     * Serves other routes at another port, under the same limits. Without {@code contexts} it has
     * no TLS, and otherwise the first port must have it too.
     */
    public void listenAlso(
            final InetSocketAddress address,
            final boolean takesOver,
            final Routes routes,
            final Function<String, CompletableFuture<SslContext>> contexts)
            throws IOException {
        listen(address, takesOver, dispatcher.with(routes, contexts != null), contexts);
    }

    private int listen(
            final InetSocketAddress address,
            final boolean takesOver,
            final RequestRouter router,
            final Function<String, CompletableFuture<SslContext>> contexts)
            throws IOException {
        final ChannelOption<Boolean> sharesPort =
                Epoll.isAvailable()
                        ? UnixChannelOption.SO_REUSEPORT
                        : NioChannelOption.of(StandardSocketOptions.SO_REUSEPORT);
        final ChannelFuture bound =
                new ServerBootstrap()
                        .group(threads)
                        .channel(
                                Epoll.isAvailable()
                                        ? EpollServerSocketChannel.class
                                        : NioServerSocketChannel.class)
                        .option(sharesPort, takesOver)
                        .option(ChannelOption.RECVBUF_ALLOCATOR, accepts)
                        .childOption(ChannelOption.SO_KEEPALIVE, true)
                        .childOption(ChannelOption.ALLOW_HALF_CLOSURE, true)
                        .childHandler(
                                new ChannelInitializer<>() {
                                    @Override
                                    protected void initChannel(final Channel channel) {
                                        admit(channel, () -> accept(channel, router, contexts));
                                    }
                                })
                        .bind(address)
                        .awaitUninterruptibly();
        if (!bound.isSuccess()) {
            throw new IOException(bound.cause().getMessage(), bound.cause());
        }
        final Channel listener = bound.channel();
        listeners.add(listener);
        // Only now, so that two front ends that start on one port by mistake do not share it.
        listener.config().setOption(sharesPort, true);
        return ((InetSocketAddress) listener.localAddress()).getPort();
    }

    public void forEachLoop(final Consumer<EventLoop> consumer) {
        threads.forEach(loop -> consumer.accept((EventLoop) loop));
    }

    /** Reads nothing from a connection until its user is known. */
    private void admit(final Channel channel, final Runnable accept) {
        if (!users.isRestricted() || isKnownToBeAdmitted(channel)) {
            accept.run();
            return;
        }
        channel.config().setAutoRead(false);
        users.admits(channel.localAddress(), channel.remoteAddress())
                .thenAcceptAsync(
                        isAdmitted -> {
                            if (!isAdmitted) {
                                channel.pipeline().addLast(new StrangerRefusal());
                            } else if (channel.isActive()) {
                                accept.run();
                                channel.pipeline().fireChannelActive();
                            }
                            channel.config().setAutoRead(true);
                        },
                        channel.eventLoop());
    }

    /** Spares an admitted user the slow look-up, which decides all other cases. */
    private boolean isKnownToBeAdmitted(final Channel channel) {
        return channel.localAddress() instanceof InetSocketAddress own
                && channel.remoteAddress() instanceof InetSocketAddress peer
                && users.admits(SocketOwners.find(peer, own));
    }

    private void accept(
            final Channel channel,
            final RequestRouter router,
            final Function<String, CompletableFuture<SslContext>> contexts) {
        connections.add(channel);
        // Most connections above the limit are only accepted to be refused, so calls go first.
        accepts.maxMessagesPerRead(
                traffic.connections.get() < limits.connections() ? ACCEPTS_PER_TURN : 1);
        final Connection connection = new Connection(router, traffic, limits);
        if (contexts != null) {
            channel.pipeline().addLast(new TlsDetector(contexts, handshakes, connection::onTls));
        }
        channel.pipeline().addLast(new BoundedDecoder(), new HttpResponseEncoder(), connection);
    }

    /**
     * Ends each connection after its next response. Closing an idle connection instead would lose a
     * request that is already on its way.
     */
    public void stopKeepingAlive() {
        traffic.isStopping = true;
    }

    /** Closes the port, and gives each open connection this long to end with a last response. */
    public void stopListening(final Duration limit) {
        stopKeepingAlive();
        listeners.forEach(listener -> listener.close().awaitUninterruptibly());
        Await.until(limit, connections::isEmpty);
    }

    /** Stops accepting requests and waits for those in flight. Returns false on timeout. */
    public boolean drain(final long limitNs) {
        listeners.forEach(listener -> listener.close().awaitUninterruptibly());

        connections.forEach(channel -> channel.pipeline().fireUserEventTriggered(DRAIN));
        return Await.until(
                Duration.ofNanos(limitNs),
                () -> connections.isEmpty() && traffic.running.total() == 0);
    }

    public void collect(final Samples samples) {
        traffic.collect(samples);
    }

    @Override
    public void close() {
        if (ownsThreads) {
            threads.shutdownGracefully(0, 1, TimeUnit.SECONDS).awaitUninterruptibly();
        } else {
            connections.close().awaitUninterruptibly();
        }
        if (handshakes != null) {
            handshakes.shutdownNow();
        }
    }
}
