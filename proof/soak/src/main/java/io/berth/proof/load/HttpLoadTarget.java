package io.berth.proof.load;

import io.berth.client.protocol.ClientEnd;
import io.berth.client.protocol.EndReason;
import io.berth.errors.Errors;
import io.berth.errors.Failure;
import io.berth.schemas.protocol.PlacementKind;
import io.berth.wire.PayloadLimits;
import io.netty.bootstrap.Bootstrap;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpObjectAggregator;
import io.netty.handler.codec.http.HttpResponseDecoder;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.netty.util.concurrent.Future;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;

/**
 * Sends a load to a front end. No call is sent twice. HTTP does not show when a call is placed, so
 * the first byte of its response's body counts as its placement.
 *
 * <p>The number of connections is fixed, so that it cannot be mistaken for a leak. A call that
 * finds them all busy waits here, and that time is part of its latency. The connections have their
 * own thread, which notes the time of a response without polling.
 */
public final class HttpLoadTarget implements LoadTarget {
    private static final int MAX_RESPONSE = 2 * PayloadLimits.WHOLE;
    private static final long TURN_MS = 100;

    /**
     * The statuses with which a front end rejects a request to a route. Any other error counts as
     * the function's.
     */
    private static final Set<Integer> ROUTE_REFUSALS = Set.of(401, 403, 404, 413, 429);

    private final EventLoopGroup loop =
            new MultiThreadIoEventLoopGroup(
                    1,
                    new DefaultThreadFactory("berth-load-http", true),
                    NioIoHandler.newFactory());
    private final InetSocketAddress address;
    private final SslContext tls;
    private final HttpCalls calls;
    private final long deadlineNs;
    private final Queue<LoadCall> ended = new ConcurrentLinkedQueue<>();
    private Consumer<LoadCall> listener;

    // Only the connections' thread changes these.
    private final List<Connection> connections = new ArrayList<>();
    private final Deque<Connection> idle = new ArrayDeque<>();
    private final Queue<Call> waiting = new ArrayDeque<>();
    private volatile int damaged;

    private static final class Call {
        private final int index;
        private final long runNs;
        private final byte[] request;
        private final long startNs;
        private long firstByteNs = LoadCall.NEVER;

        Call(final int index, final long runNs, final byte[] request, final long startNs) {
            this.index = index;
            this.runNs = runNs;
            this.request = request;
            this.startNs = startNs;
        }
    }

    /**
     * Opens the connections, or throws {@link Failure}.
     *
     * @param tls null for plain HTTP.
     */
    public HttpLoadTarget(
            final InetSocketAddress address,
            final SslContext tls,
            final int connectionCount,
            final HttpCalls calls,
            final Duration deadline) {
        this.address = address;
        this.tls = tls;
        this.calls = calls;
        deadlineNs = deadline.toNanos();
        for (int i = 0; i < connectionCount; i++) {
            final ChannelFuture connected = connect().awaitUninterruptibly();
            final SslHandler handshake = connected.channel().pipeline().get(SslHandler.class);
            final Future<?> opened =
                    connected.isSuccess() && tls != null && handshake != null
                            ? handshake.handshakeFuture().awaitUninterruptibly()
                            : connected;
            if (!opened.isSuccess() || tls != null && handshake == null) {
                close();
                throw new Failure(
                        "cannot connect to the front end: "
                                + (opened.isSuccess()
                                        ? "the TLS handshake has failed"
                                        : Errors.reason(opened.cause()))
                                + (connected.isSuccess()
                                        ? "; if its certificate is from a private CA, set AWS_CA_BUNDLE"
                                        : ""));
            }
        }
        loop.scheduleWithFixedDelay(this::expire, TURN_MS, TURN_MS, TimeUnit.MILLISECONDS);
    }

    private ChannelFuture connect() {
        final ChannelFuture connected =
                new Bootstrap()
                        .group(loop)
                        .channel(NioSocketChannel.class)
                        .handler(
                                new ChannelInitializer<>() {
                                    @Override
                                    protected void initChannel(final Channel channel) {
                                        if (tls != null) {
                                            channel.pipeline()
                                                    .addLast(
                                                            tls.newHandler(
                                                                    channel.alloc(),
                                                                    address.getHostString(),
                                                                    address.getPort()));
                                        }
                                        final Connection connection = new Connection();
                                        channel.pipeline()
                                                .addLast(
                                                        new HttpResponseDecoder(),
                                                        new FirstBytes(connection),
                                                        new HttpObjectAggregator(MAX_RESPONSE),
                                                        connection);
                                    }
                                })
                        .connect(address);
        connected.channel().closeFuture().addListener(closed -> reconnect());
        return connected;
    }

    private void reconnect() {
        if (!loop.isShuttingDown()) {
            loop.schedule(this::connect, TURN_MS, TimeUnit.MILLISECONDS);
        }
    }

    @Override
    public void invoke(
            final int index,
            final int functionIndex,
            final long runNs,
            final long intendedStartNs) {
        final Call call =
                new Call(index, runNs, calls.request(index, functionIndex, runNs), intendedStartNs);
        loop.execute(
                () -> {
                    waiting.add(call);
                    sendWaiting();
                });
    }

    private void sendWaiting() {
        while (!waiting.isEmpty() && !idle.isEmpty()) {
            idle.pop().send(waiting.remove());
        }
    }

    private void expire() {
        while (!waiting.isEmpty() && isOverdue(waiting.peek())) {
            end(waiting.remove(), ClientEnd.NOT_RUN, EndReason.DEADLINE, PlacementKind.NONE);
        }
        for (final Connection connection : List.copyOf(connections)) {
            if (connection.call != null && isOverdue(connection.call)) {
                connection.giveUp(EndReason.DEADLINE);
            }
        }
    }

    private boolean isOverdue(final Call call) {
        return System.nanoTime() - call.startNs > deadlineNs;
    }

    private void end(final Call call, final FullHttpResponse response) {
        final int status = response.status().code();
        if (status / 100 == 2 && !response.headers().contains("X-Amz-Function-Error")
                || calls.isRoute() && status / 100 == 3) {
            final PlacementKind kind = calls.check(call.index, call.runNs, response.content());
            if (kind == null) {
                damaged++;
            }
            end(call, ClientEnd.RAN, EndReason.NONE, kind == null ? PlacementKind.NONE : kind);
        } else if (status == 200 || calls.isRoute() && !ROUTE_REFUSALS.contains(status)) {
            end(call, ClientEnd.RAN, EndReason.FUNCTION_ERROR, PlacementKind.NONE);
        } else {
            // In Lambda's API, only a 409 means that the function may have run.
            end(
                    call,
                    status == 409 ? ClientEnd.UNKNOWN : ClientEnd.NOT_RUN,
                    reasonOf(status),
                    PlacementKind.NONE);
        }
    }

    /** Returns the nearest reason, as a status is less precise than the client's outcome. */
    private static EndReason reasonOf(final int status) {
        return switch (status) {
            case 401, 403 -> EndReason.NOT_ALLOWED;
            case 413 -> EndReason.PAYLOAD_TOO_LARGE;
            case 404 -> EndReason.UNKNOWN_FUNCTION;
            case 429 -> EndReason.NO_CAPACITY;
            case 500 -> EndReason.UNAVAILABLE;
            default -> EndReason.OTHER;
        };
    }

    private void end(
            final Call call,
            final ClientEnd end,
            final EndReason reason,
            final PlacementKind kind) {
        final long nowNs = System.nanoTime();
        final long placedNs = end == ClientEnd.RAN ? call.firstByteNs : LoadCall.NEVER;
        ended.add(
                new LoadCall(
                        call.index, end, reason, kind, call.startNs, placedNs, nowNs, 0, 0, 1));
    }

    @Override
    public int poll() {
        int count = 0;
        for (LoadCall call = ended.poll(); call != null; call = ended.poll()) {
            listener.accept(call);
            count++;
        }
        return count;
    }

    /** Sleeps until the next call is due. Responses have their times already, so they can wait. */
    @Override
    public void idle(final int work, final long longestNs) {
        LockSupport.parkNanos(longestNs);
    }

    @Override
    public void listener(final Consumer<LoadCall> ends) {
        listener = ends;
    }

    @Override
    public int damagedResults() {
        return damaged;
    }

    @Override
    public void close() {
        loop.shutdownGracefully(0, 1, TimeUnit.SECONDS).awaitUninterruptibly();
    }

    /**
     * Notes when a body begins. A model server sends its head at once, long before the first token.
     */
    private static final class FirstBytes extends ChannelInboundHandlerAdapter {
        private final Connection connection;

        FirstBytes(final Connection connection) {
            this.connection = connection;
        }

        @Override
        public void channelRead(final ChannelHandlerContext context, final Object part) {
            if (part instanceof HttpContent
                    && connection.call != null
                    && connection.call.firstByteNs == LoadCall.NEVER) {
                connection.call.firstByteNs = System.nanoTime();
            }
            context.fireChannelRead(part);
        }
    }

    /** A connection, which carries one call at a time. */
    private final class Connection extends SimpleChannelInboundHandler<FullHttpResponse> {
        private Channel channel;
        private Call call;

        @Override
        public void channelActive(final ChannelHandlerContext context) {
            channel = context.channel();
            connections.add(this);
            idle.push(this);
            sendWaiting();
        }

        void send(final Call next) {
            call = next;
            channel.writeAndFlush(Unpooled.wrappedBuffer(call.request), channel.voidPromise());
        }

        @Override
        protected void channelRead0(
                final ChannelHandlerContext context, final FullHttpResponse response) {
            if (call == null || response.decoderResult().isFailure()) {
                giveUp(EndReason.OTHER);
                return;
            }
            end(call, response);
            call = null;
            if (HttpUtil.isKeepAlive(response)) {
                idle.push(this);
                sendWaiting();
            } else {
                channel.close();
            }
        }

        /** Closes the connection. Its call, if it has one, may or may not have run. */
        void giveUp(final EndReason reason) {
            if (call != null) {
                end(call, ClientEnd.UNKNOWN, reason, PlacementKind.NONE);
                call = null;
            }
            idle.remove(this);
            channel.close();
        }

        @Override
        public void channelInactive(final ChannelHandlerContext context) {
            connections.remove(this);
            giveUp(EndReason.OTHER);
        }

        @Override
        public void exceptionCaught(final ChannelHandlerContext context, final Throwable cause) {
            context.close();
        }
    }
}
