package io.berth.front.http;

import io.berth.upstream.Carrier;
import io.berth.upstream.Http2Link;
import io.berth.upstream.StreamCarrier;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOption;
import io.netty.channel.ChannelPipeline;
import io.netty.channel.ChannelPromise;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.handler.codec.http.DefaultHttpContent;
import io.netty.handler.codec.http.HttpObject;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponseEncoder;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.util.ReferenceCountUtil;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.ArrayDeque;
import java.util.HashSet;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLException;

/**
 * A caller's connection, which carries {@link Exchange exchanges} one at a time and in order. A
 * stream of HTTP/2 is such a connection too, with one exchange. Runs on the channel's event loop.
 */
final class Connection extends ChannelDuplexHandler
        implements StreamCarrier.Receiver, Http2Link.Owner {
    static final int MAX_STREAMS = 128;

    private static final long NOT_WAITING = Long.MIN_VALUE;

    final RequestRouter router;
    final Traffic traffic;

    /** The socket, which streams share. */
    Channel channel;

    Carrier carrier;
    boolean hasTls;

    /** Whether the current response is the last. */
    boolean isLast;

    private final HttpLimits limits;
    private final Queue<HttpObject> pipelined = new ArrayDeque<>(1);

    /** The connection of which this is a stream, or null. */
    private final Connection parent;

    /** Null between two requests. */
    private Exchange exchange;

    private Future<?> timer;
    private long waitsForPeerSinceNs;
    private boolean isReadingPipelined;

    /** Whether the last response is sent, so that the client will repeat any further request. */
    private boolean hasEnded;

    /** The open streams. */
    private Set<Connection> streams = Set.of();

    /** Whether a body is being sent whose end the client knows only from the connection's. */
    private boolean endsByClosing;

    /** Whether the client has half-closed. Requests already received still get responses. */
    private volatile boolean hasPeerStopped;

    /** The account of the tenant that last used this connection. */
    private Account owner;

    Connection(final RequestRouter router, final Traffic traffic, final HttpLimits limits) {
        this(router, traffic, limits, null);
    }

    private Connection(
            final RequestRouter router,
            final Traffic traffic,
            final HttpLimits limits,
            final Connection parent) {
        this.router = router;
        this.traffic = traffic;
        this.limits = limits;
        this.parent = parent;
    }

    /** Replaces HTTP/1.1, whose decoder passes on the bytes that it has read. */
    void becomeHttp2() {
        final ChannelPipeline pipeline = channel.pipeline();
        streams = new HashSet<>();
        pipeline.replace(
                HttpResponseEncoder.class,
                null,
                Http2Link.toCaller(
                        MAX_STREAMS, BoundedDecoder.MAX_LINE + BoundedDecoder.MAX_HEADERS, this));
        pipeline.remove(BoundedDecoder.class);
    }

    @Override
    public Connection onStream(final StreamCarrier opened) {
        final Connection stream = new Connection(router, traffic, limits, this);
        stream.channel = channel;
        stream.carrier = opened;
        stream.hasTls = hasTls;
        stream.isLast = true;
        stream.owner = traffic.withoutTenant;
        stream.waitForPeer();
        streams.add(stream);
        waitForSelf();
        return stream;
    }

    boolean isStream() {
        return parent != null;
    }

    InetSocketAddress peer() {
        return (InetSocketAddress) channel.remoteAddress();
    }

    @Override
    public void channelActive(final ChannelHandlerContext context) {
        channel = context.channel();
        carrier = Carrier.of(channel);
        owner = traffic.withoutTenant;
        waitForPeer();
        watch();
        traffic.connections.incrementAndGet();
        traffic.touchUnclaimed(channel);
    }

    void onTls() {
        hasTls = true;
    }

    /** Starts the idle timeout, because the next step is the client's. */
    void waitForPeer() {
        waitsForPeerSinceNs = System.nanoTime();
    }

    void waitForPeerSince(final long sinceNs) {
        waitsForPeerSinceNs = sinceNs;
    }

    void waitForSelf() {
        waitsForPeerSinceNs = NOT_WAITING;
    }

    /** One timer serves a socket and its streams. */
    private void watch() {
        final long nowNs = System.nanoTime();
        long leftNs = closeIfIdle(nowNs);
        for (final Connection stream : List.copyOf(streams)) {
            leftNs = Math.min(leftNs, stream.closeIfIdle(nowNs));
        }
        timer = channel.eventLoop().schedule(this::watch, leftNs, TimeUnit.NANOSECONDS);
    }

    /** Returns the time until it must be checked again. */
    private long closeIfIdle(final long nowNs) {
        final long waitedNs = waitsForPeerSinceNs == NOT_WAITING ? 0 : nowNs - waitsForPeerSinceNs;
        if (waitedNs >= limits.idleNs()) {
            carrier.close();
        }
        return limits.idleNs() - waitedNs % limits.idleNs();
    }

    boolean hasPeerLeft() {
        return hasPeerStopped || !carrier.isActive();
    }

    @Override
    public void userEventTriggered(final ChannelHandlerContext context, final Object event) {
        if (event == HttpServer.DRAIN) {
            isLast = true;
            if (exchange == null || exchange.isDiscarding()) {
                context.close(); // With HTTP/2 this sends GOAWAY, and waits for the streams.
            }
        } else if (event == ChannelInputShutdownEvent.INSTANCE) {
            hasPeerStopped = true;
            if (exchange != null) {
                exchange.onPeerLeft();
            }
            if (!streams.isEmpty()) {
                channel.pipeline().firstContext().close();
            } else if (exchange == null || !exchange.isAnswering()) {
                context.close();
            }

        } else {
            ReferenceCountUtil.release(event);
        }
    }

    // ---- reading

    private boolean isPaused() {
        return exchange != null && exchange.isPaused();
    }

    @Override
    public void channelRead(final ChannelHandlerContext context, final Object message) {
        onRead(message);
    }

    @Override
    public void onRead(final Object message) {
        final Object part =
                message instanceof final ByteBuf bytes ? new DefaultHttpContent(bytes) : message;
        if (!(part instanceof HttpObject) || !carrier.isActive()) {
            ReferenceCountUtil.release(part);
        } else if (isPaused() || !pipelined.isEmpty()) {
            pipelined.add((HttpObject) part);
            carrier.setReading(false);
        } else {
            read((HttpObject) part);
        }
    }

    private void read(final HttpObject part) {
        try {
            if (exchange == null && !hasEnded && part instanceof final HttpRequest head) {
                exchange = new Exchange(this, head);
            }
            if (exchange != null) {
                exchange.read(part);
            }
        } finally {
            ReferenceCountUtil.release(part);
        }
    }

    @Override
    public void channelReadComplete(final ChannelHandlerContext context) {
        onReadComplete();
    }

    @Override
    public void onReadComplete() {
        if (exchange != null) {
            exchange.onReadComplete();
        }
    }

    /** Passes on what has arrived during a pause, and reads more unless it pauses again. */
    void resume() {
        if (isReadingPipelined || !carrier.isActive()) {
            return;
        }
        isReadingPipelined = true;
        try {
            while (!isPaused() && !pipelined.isEmpty()) {
                read(pipelined.remove());
            }
        } finally {
            isReadingPipelined = false;
        }
        onReadComplete();
        if (!hasPeerStopped) {
            carrier.setReading(
                    pipelined.isEmpty() && (exchange == null || !exchange.isHoldingBody()));
        } else if (exchange == null || !exchange.isAnswering()) {
            carrier.close();
        }
    }

    /** Reads nothing more until {@link #resume}. */
    void pause() {
        carrier.setReading(false);
    }

    /** Leaves HTTP. Returns false if the client has not waited for the response that allows it. */
    boolean becomeTunnel() {
        if (!pipelined.isEmpty()) {
            return false;
        }
        isLast = true;
        channel.pipeline().remove(HttpResponseEncoder.class);
        channel.pipeline().get(BoundedDecoder.class).passBytes();
        return true;
    }

    // ---- tenants

    /** Charges the connection to a request's tenant, and returns that tenant's account. */
    Account chargeTo(final String tenant) {
        if (tenant.equals(traffic.withoutTenant.tenant())) {
            final Connection socket = isStream() ? parent : this;
            if (socket.owner == traffic.withoutTenant) {
                traffic.touchUnclaimed(socket.channel);
            }
            return traffic.withoutTenant;
        }
        if (isStream()) {
            // A stream costs about as much memory as a connection, so it counts as one more.
            final Account account = parent.chargeTo(tenant);
            if (!account.connections().tryTake(1)) {
                throw traffic.atConnectionLimit();
            }
            owner = account;
        } else if (!tenant.equals(owner.tenant())) {
            claim(traffic.accountOf(tenant));
        }
        return owner;
    }

    /** Charges the connection to another tenant; a proxy may share it among several tenants. */
    private void claim(final Account next) {
        traffic.releaseConnection(channel, owner);
        owner = traffic.withoutTenant;
        if (!next.connections().tryTake(1)) {
            traffic.touchUnclaimed(channel);
            throw traffic.atConnectionLimit();
        }
        owner = next;
    }

    // ---- writing

    @Override
    public void channelWritabilityChanged(final ChannelHandlerContext context) {
        onWritabilityChanged();
    }

    @Override
    public void onWritabilityChanged() {
        if (exchange != null) {
            exchange.onWritabilityChanged();
        }
    }

    /** The kernel then also resets the connection if the process dies. */
    void resetOnClose(final boolean resets) {
        if (endsByClosing != resets && channel.isActive()) {
            endsByClosing = resets;
            channel.config().setOption(ChannelOption.SO_LINGER, resets ? 0 : -1);
        }
    }

    /** Ends a response so that the client cannot take it for whole. */
    void cutOff() {
        if (carrier instanceof final StreamCarrier stream) {
            stream.reset(Http2Error.INTERNAL_ERROR);
        } else {
            channel.flush();
            channel.close();
        }
    }

    @Override
    public void close(final ChannelHandlerContext context, final ChannelPromise promise) {
        final Http2Link http2 = context.pipeline().get(Http2Link.class);
        if (http2 != null) {
            http2.gracefulShutdownTimeoutMillis(0); // Only a drain waits for the client.
        }
        // Skip the TLS handler, whose close_notify would tell the client that the body is whole.
        (endsByClosing ? channel.pipeline().firstContext() : context).close(promise);
    }

    /** Reads the next request, because the current one and its response are complete. */
    void onExchangeEnded() {
        exchange = null;
        hasEnded = isLast;
        if (isLast) {
            carrier.close();
        } else {
            resume();
        }
    }

    // ---- the end

    @Override
    public void channelInactive(final ChannelHandlerContext context) {
        timer.cancel(false);
        onClosed();
        traffic.connections.decrementAndGet();
    }

    @Override
    public void onClosed() {
        if (exchange != null) {
            exchange.onClosed();
        }
        pipelined.forEach(ReferenceCountUtil::release);
        pipelined.clear();
        if (!isStream() || owner != traffic.withoutTenant) {
            traffic.releaseConnection(channel, owner);
        }
        if (isStream() && parent.streams.remove(this) && parent.streams.isEmpty()) {
            parent.waitForPeer();
        }
    }

    @Override
    public void exceptionCaught(final ChannelHandlerContext context, final Throwable cause) {
        // A failed TLS handshake is the peer's error, and anybody can cause one.
        if (!(cause instanceof IOException
                || cause.getCause() instanceof SSLException
                || cause.getCause() instanceof RejectedExecutionException)) {
            router.tell("a connection", cause);
        }
        channel.close();
    }
}
