package io.berth.front.http;

import io.berth.transport.ShortWrites;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.DefaultHttpContent;
import io.netty.handler.codec.http.DefaultHttpResponse;
import io.netty.handler.codec.http.EmptyHttpHeaders;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaderValues;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpObject;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.util.AsciiString;
import io.netty.util.ReferenceCountUtil;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.Date;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

/**
 * One connection: a request at a time, answered in order. To close it ends no call: the peer may
 * come again for the result. All on the thread of its channel.
 */
final class Connection extends ChannelInboundHandlerAdapter {
    /** A body must move by so much within the idle limit. Netty copies no more at a time. */
    private static final int SLICE = 64 << 10;

    /** Connections beyond the limit that are told so; further ones are closed. */
    private static final int MOST_REFUSED = 256;

    private static final int USUAL_HEAD = 256;
    private static final long NOT_WAITING = Long.MIN_VALUE;
    private static final AsciiString REQUEST_ID = AsciiString.cached("x-amzn-RequestId");

    private enum State {
        IDLE,
        RECEIVING,
        ANSWERING,
        /** Most clients read a refusal only when they have sent all. */
        DISCARDING
    }

    private final Dispatcher dispatcher;
    private final Traffic traffic;
    private final HttpLimits limits;
    private final Queue<HttpObject> pipelined = new ArrayDeque<>(1);
    private Channel channel;
    private State state = State.IDLE;
    private Future<?> timer;
    private long waitsForPeerSinceNs;
    private boolean isSurplus;
    private boolean isLast;
    private boolean isOldHttp;

    /** The peer sends no more. Its pipelined requests are still answered. */
    private boolean hasPeerStopped;

    private long beganNs;
    private Request request;
    private Upload upload;
    private Response sending;

    Connection(final Dispatcher dispatcher, final Traffic traffic, final HttpLimits limits) {
        this.dispatcher = dispatcher;
        this.traffic = traffic;
        this.limits = limits;
    }

    @Override
    public void channelActive(final ChannelHandlerContext context) {
        channel = context.channel();
        final int surplus = traffic.connections.incrementAndGet() - limits.connections();
        isSurplus = surplus > 0;
        waitForPeer();
        watch();
        if (surplus > MOST_REFUSED) {
            channel.close();
        }
    }

    private void waitForPeer() {
        waitsForPeerSinceNs = System.nanoTime();
    }

    private void watch() {
        final long waitedNs =
                waitsForPeerSinceNs == NOT_WAITING ? 0 : System.nanoTime() - waitsForPeerSinceNs;
        timer =
                channel.eventLoop()
                        .schedule(
                                this::watch,
                                limits.idleNs() - waitedNs % limits.idleNs(),
                                TimeUnit.NANOSECONDS);
        if (waitedNs >= limits.idleNs()) {
            channel.close();
        }
    }

    @Override
    public void userEventTriggered(final ChannelHandlerContext context, final Object event) {
        if (event == HttpServer.DRAIN) {
            isLast = true;
            if (state == State.IDLE || state == State.DISCARDING) {
                context.close();
            }
        } else if (event == ChannelInputShutdownEvent.INSTANCE) {
            hasPeerStopped = true;
            if (pipelined.isEmpty()) {
                // An answer that was made at once is a task before this one.
                context.executor().execute(context::close);
            }
        }
    }

    @Override
    public void channelRead(final ChannelHandlerContext context, final Object message) {
        if (!(message instanceof final HttpObject part) || !channel.isActive()) {
            ReferenceCountUtil.release(message);
        } else if (state == State.ANSWERING) {
            pipelined.add(part);
            channel.config().setAutoRead(false);
        } else {
            read(part);
        }
    }

    private void read(final HttpObject part) {
        try {
            if (state != State.DISCARDING) {
                receive(part);
            }
        } catch (final LambdaError refusal) {
            dropUpload();
            state = State.DISCARDING;
            isLast = true;
            send(dispatcher.withRoom(refusal.response()));
        } finally {
            ReferenceCountUtil.release(part);
        }
        if (state == State.DISCARDING
                && (part instanceof LastHttpContent || part.decoderResult().isFailure())) {
            channel.close();
        }
    }

    private void receive(final HttpObject part) {
        if (part instanceof final HttpRequest head) {
            beganNs = System.nanoTime();
            request = dispatcher.route(head, (InetSocketAddress) channel.remoteAddress());
        }
        if (part.decoderResult().isFailure()) {
            throw LambdaError.invalidContent(
                    "The request is not valid HTTP: " + part.decoderResult().cause().getMessage());
        }
        if (part instanceof final HttpRequest head) {
            begin(head);
        }
        if (part instanceof final HttpContent content) {
            final int slices = upload.length() / SLICE;
            upload.add(content.content());
            if (part instanceof LastHttpContent) {
                dispatch();
            } else if (upload.length() / SLICE > slices) {
                waitForPeer();
            }
        }
    }

    private void begin(final HttpRequest head) {
        state = State.RECEIVING;
        waitsForPeerSinceNs = beganNs;
        isOldHttp = !head.protocolVersion().isKeepAliveDefault();
        isLast |= isOldHttp || !HttpUtil.isKeepAlive(head);
        if (isSurplus || traffic.running.get() >= limits.connections()) {
            throw LambdaError.busy(
                    "this front end is at berth.front.max.connections=" + limits.connections());
        }
        upload = dispatcher.admit(request, HttpUtil.getContentLength(head, -1L));
        if (HttpUtil.is100ContinueExpected(head)) {
            channel.writeAndFlush(
                    new DefaultFullHttpResponse(HttpVersion.HTTP_1_1, HttpResponseStatus.CONTINUE));
        }
    }

    private void dispatch() {
        final Upload whole = upload;
        upload = null;
        state = State.ANSWERING;
        waitsForPeerSinceNs = NOT_WAITING;
        dispatcher.dispatch(
                request, whole, response -> channel.eventLoop().execute(() -> send(response)));
    }

    private void send(final Response response) {
        sending = response;
        traffic.onAnswer(response.status(), System.nanoTime() - beganNs);
        final HttpResponse head = headOf(response);
        final boolean hasBody = !request.method().equals("HEAD");
        request = null;
        if (!channel.isActive()) {
            dropAnswer();
        } else if (!hasBody) {
            // The encoder would end a chunked body that must not be there.
            head.headers().remove(HttpHeaderNames.TRANSFER_ENCODING);
            response.abandon();
            channel.write(head, channel.voidPromise());
            write(LastHttpContent.EMPTY_LAST_CONTENT, this::finish);
        } else if (response.chunks() != null) {
            write(head, this::pull);
        } else if (response.body().length > SLICE) {
            write(head, () -> writeSlices(response.body(), 0, this::endBody));
        } else if (head.status() == HttpResponseStatus.OK) {
            // The encoder has special rules only for other statuses.
            waitForPeer();
            afterWrite(
                    ShortWrites.writeAndFlush(
                            channel,
                            channel.pipeline().firstContext(),
                            List.of(bytesOfOk(head.headers()), response.body())),
                    this::finish);
        } else {
            write(
                    new DefaultFullHttpResponse(
                            head.protocolVersion(),
                            head.status(),
                            Unpooled.wrappedBuffer(response.body()),
                            head.headers(),
                            EmptyHttpHeaders.INSTANCE),
                    this::finish);
        }
    }

    private HttpResponse headOf(final Response response) {
        final HttpHeaders headers =
                response.headers()
                        .remove(HttpHeaderNames.CONNECTION)
                        .remove(HttpHeaderNames.CONTENT_LENGTH)
                        .remove(HttpHeaderNames.TRANSFER_ENCODING);
        if (!headers.contains(REQUEST_ID)) {
            headers.add(REQUEST_ID, request.id());
        }
        if (response.chunks() == null) {
            headers.addInt(HttpHeaderNames.CONTENT_LENGTH, response.body().length);
        } else if (!isOldHttp) {
            headers.add(HttpHeaderNames.TRANSFER_ENCODING, HttpHeaderValues.CHUNKED);
        }
        if (isLast) {
            headers.add(HttpHeaderNames.CONNECTION, HttpHeaderValues.CLOSE);
        }
        if (response.status() == HttpResponseStatus.FORBIDDEN.code()) {
            // By this SDKs correct a clock that has spoilt their signature.
            headers.set(HttpHeaderNames.DATE, new Date());
        }
        return new DefaultHttpResponse(
                HttpVersion.HTTP_1_1, HttpResponseStatus.valueOf(response.status()), headers);
    }

    private static byte[] bytesOfOk(final HttpHeaders headers) {
        final StringBuilder head = new StringBuilder(USUAL_HEAD).append("HTTP/1.1 200 OK\r\n");
        final Iterator<Map.Entry<CharSequence, CharSequence>> all = headers.iteratorCharSequence();
        while (all.hasNext()) {
            final Map.Entry<CharSequence, CharSequence> header = all.next();
            head.append(header.getKey().toString())
                    .append(": ")
                    .append(header.getValue().toString())
                    .append("\r\n");
        }
        return head.append("\r\n").toString().getBytes(StandardCharsets.ISO_8859_1);
    }

    private void pull() {
        waitsForPeerSinceNs = NOT_WAITING;
        sending.chunks()
                .next()
                .whenCompleteAsync(
                        (chunk, failure) -> {
                            if (failure != null) {
                                channel.close();
                            } else if (chunk == null) {
                                endBody();
                            } else {
                                writeSlices(chunk, 0, this::pull);
                            }
                        },
                        channel.eventLoop());
    }

    private void writeSlices(final byte[] bytes, final int from, final Runnable then) {
        final int to = Math.min(bytes.length, from + SLICE);
        write(
                new DefaultHttpContent(Unpooled.wrappedBuffer(bytes, from, to - from)),
                to == bytes.length
                        ? then
                        : () -> channel.eventLoop().execute(() -> writeSlices(bytes, to, then)));
    }

    private void endBody() {
        write(LastHttpContent.EMPTY_LAST_CONTENT, this::finish);
    }

    private void write(final HttpObject part, final Runnable then) {
        waitForPeer();
        afterWrite(channel.writeAndFlush(part), then);
    }

    private void afterWrite(final ChannelFuture written, final Runnable then) {
        if (!written.isDone()) {
            written.addListener(done -> afterWrite(written, then));
        } else if (written.isSuccess() && sending != null) {
            then.run();
        } else {
            channel.close();
        }
    }

    private void finish() {
        traffic.release(sending.body().length);
        sending = null;
        if (state == State.DISCARDING) {
            return;
        }
        if (isLast) {
            channel.close();
            return;
        }
        state = State.IDLE;
        while (state != State.ANSWERING && !pipelined.isEmpty()) {
            read(pipelined.remove());
        }
        if (!hasPeerStopped) {
            channel.config().setAutoRead(pipelined.isEmpty());
        } else if (state != State.ANSWERING) {
            channel.close();
        }
    }

    @Override
    public void channelInactive(final ChannelHandlerContext context) {
        timer.cancel(false);
        dropUpload();
        dropAnswer();
        pipelined.forEach(ReferenceCountUtil::release);
        pipelined.clear();
        traffic.connections.decrementAndGet();
    }

    private void dropUpload() {
        if (upload != null) {
            upload.release();
            upload = null;
        }
    }

    private void dropAnswer() {
        if (sending != null) {
            traffic.release(sending.body().length);
            sending.abandon();
            sending = null;
        }
    }

    @Override
    public void exceptionCaught(final ChannelHandlerContext context, final Throwable cause) {
        if (!(cause instanceof IOException)) {
            dispatcher.tell("a connection", cause);
        }
        context.close();
    }
}
