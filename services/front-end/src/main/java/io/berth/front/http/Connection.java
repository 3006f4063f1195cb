package io.berth.front.http;

import io.berth.concurrent.TenantShares;
import io.berth.errors.Failure;
import io.berth.invoker.Invocation;
import io.berth.transport.HttpHeads;
import io.berth.transport.ShortWrites;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOption;
import io.netty.channel.ChannelPromise;
import io.netty.channel.SingleThreadEventLoop;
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
import io.netty.util.ReferenceCountUtil;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.ArrayDeque;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.regex.Pattern;
import javax.net.ssl.SSLException;

/**
 * Handles the requests of one connection, one at a time and in order. Closing the connection
 * cancels only a request to an attached server: a client may retry to get a function's result. Runs
 * on the channel's event loop.
 */
final class Connection extends ChannelDuplexHandler {
    /** Bytes per write, which limits Netty's copies; also the least progress per idle timeout. */
    private static final int SLICE = 64 << 10;

    private static final long NOT_WAITING = Long.MIN_VALUE;

    private static final Pattern LENGTH = Pattern.compile("\\d{1,18}");

    private enum State {
        IDLE,
        /** The route is checking the request's headers, and reading the body is paused. */
        ADMITTING,
        RECEIVING,
        ANSWERING,
        /** Skipping a rejected request's body: most clients read the error only after sending. */
        DISCARDING
    }

    private final RequestRouter dispatcher;
    private final Traffic traffic;
    private final HttpLimits limits;
    private final Queue<HttpObject> pipelined = new ArrayDeque<>(1);
    private Channel channel;
    private State state = State.IDLE;
    private Future<?> timer;
    private long waitsForPeerSinceNs;
    private boolean hasTls;
    private boolean isLast;
    private boolean isOldHttp;

    /** Whether a body is being sent whose end the client knows only from the connection's. */
    private boolean endsByClosing;

    /** Whether the client has half-closed. Requests already received still get responses. */
    private volatile boolean hasPeerStopped;

    private final PeerWatch peer = new PeerWatch();

    /** The account of the tenant that last used this connection. */
    private Account owner;

    /** The account of the current request's tenant. */
    private Account account;

    /** The error for a bodiless request, deferred to its end so the connection can stay open. */
    private LambdaError deferredRefusal;

    private long beganNs;
    private Request request;
    private Upload upload;
    private Response sending;

    Connection(final RequestRouter dispatcher, final Traffic traffic, final HttpLimits limits) {
        this.dispatcher = dispatcher;
        this.traffic = traffic;
        this.limits = limits;
    }

    @Override
    public void channelActive(final ChannelHandlerContext context) {
        channel = context.channel();
        traffic.connections.incrementAndGet();
        owner = traffic.withoutTenant;
        account = owner;
        waitForPeer();
        watch();
        traffic.touchUnclaimed(channel);
    }

    void onTls() {
        hasTls = true;
    }

    private boolean isPaused() {
        return state == State.ANSWERING || state == State.ADMITTING;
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
            peer.cancelCall();
            if (!isPaused()) {
                context.close();
            }
        }
    }

    @Override
    public void channelRead(final ChannelHandlerContext context, final Object message) {
        if (!(message instanceof final HttpObject part) || !channel.isActive()) {
            ReferenceCountUtil.release(message);
        } else if (isPaused()) {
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
        } catch (final LambdaError | Failure refusal) {
            refuse(LambdaError.of(refusal));
        } finally {
            ReferenceCountUtil.release(part);
        }
        if (state == State.DISCARDING
                && (part instanceof LastHttpContent || part.decoderResult().isFailure())) {
            channel.close();
        }
    }

    private void refuse(final LambdaError refusal) {
        dropUpload();
        state = State.DISCARDING;
        isLast = true;
        send(RequestRouter.withRoom(account, request.route().responseTo(refusal)));
    }

    private void receive(final HttpObject part) {
        if (part instanceof final HttpRequest head) {
            beganNs = System.nanoTime();
            account = traffic.withoutTenant;
            request = dispatcher.route(head, (InetSocketAddress) channel.remoteAddress(), hasTls);
            request.peerWatch(peer);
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
        final CompletableFuture<String> tenant = dispatcher.admit(request);
        if (tenant == null) {
            startUpload(head);
        } else if (tenant.isDone()) {
            onAdmission(head, tenant);
        } else {
            state = State.ADMITTING;
            waitsForPeerSinceNs = NOT_WAITING;
            tenant.whenCompleteAsync((any, failure) -> resume(head, tenant), channel.eventLoop());
        }
    }

    private void resume(final HttpRequest head, final CompletableFuture<String> tenant) {
        if (channel.isActive()) {
            state = State.RECEIVING;
            waitForPeer();
            try {
                onAdmission(head, tenant);
            } catch (final LambdaError | Failure refusal) {
                refuse(LambdaError.of(refusal));
            }
            readPipelined();
        }
    }

    private void onAdmission(final HttpRequest head, final CompletableFuture<String> tenant) {
        try {
            request.chargeTo(tenant.join());
        } catch (final CompletionException ex) {
            final LambdaError refusal = dispatcher.refusalOf(request, ex);
            if (HttpUtil.getContentLength(head, 0L) > 0
                    || HttpUtil.isTransferEncodingChunked(head)) {
                throw refusal;
            }
            deferredRefusal = refusal;
        }
        startUpload(head);
    }

    private void startUpload(final HttpRequest head) {
        final String tenant = request.chargedTenant();
        if (!tenant.equals(TenantShares.NO_TENANT)) {
            if (!tenant.equals(owner.tenant())) {
                claim(traffic.accountOf(tenant));
            }
            account = owner;
        } else if (owner == traffic.withoutTenant) {
            traffic.touchUnclaimed(channel);
        }
        upload = new Upload(account, request.route(), HttpUtil.getContentLength(head, -1L));
        if (HttpUtil.is100ContinueExpected(head)) {
            channel.writeAndFlush(
                    new DefaultFullHttpResponse(HttpVersion.HTTP_1_1, HttpResponseStatus.CONTINUE));
        }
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

    private void dispatch() {
        if (deferredRefusal != null) {
            dropUpload();
            sendLater(RequestRouter.withRoom(account, request.route().responseTo(deferredRefusal)));
            deferredRefusal = null;
        } else if (account.requests().tryTake(1)) {
            final Upload whole = upload;
            upload = null;
            dispatcher.dispatch(request, whole, account, this::sendLater);
        } else {
            throw traffic.atConnectionLimit();
        }
        state = State.ANSWERING;
        waitsForPeerSinceNs = NOT_WAITING;
    }

    private void sendLater(final Response response) {
        if (response.status() == HttpResponseStatus.TOO_MANY_REQUESTS.code()
                && account.delaysRejection()) {
            channel.eventLoop()
                    .schedule(() -> send(response), RejectionPace.DELAY_NS, TimeUnit.NANOSECONDS);
        } else if (channel.eventLoop() instanceof final SingleThreadEventLoop loop
                && loop.inEventLoop()) {
            // The sandboxes get their next calls first, and run them while the responses are sent.
            loop.executeAfterEventLoopIteration(() -> send(response));
        } else {
            channel.eventLoop().execute(() -> send(response));
        }
    }

    private void send(final Response response) {
        sending = response;
        final long tookNs = System.nanoTime() - beganNs;
        traffic.onAnswer(response.status(), tookNs);
        final boolean hasBody = !request.method().equals("HEAD") && response.allowsBody();
        final HttpResponse head = headOf(response, hasBody);
        dispatcher.onResponse(request, response, tookNs);
        request.onResponse(response, beganNs);
        request = null;
        if (!channel.isActive()) {
            dropAnswer();
        } else if (!hasBody) {
            response.abandon();
            channel.write(head, channel.voidPromise());
            write(LastHttpContent.EMPTY_LAST_CONTENT, this::finish);
        } else if (response.chunks() != null) {
            if (isOldHttp && !HttpUtil.isContentLengthSet(head)) {
                resetOnClose(true);
            }
            write(head, this::pull);
        } else if (isFrequent(head.status())
                && !hasTls
                && response.body().length <= ShortWrites.MAX_BYTES) {
            // Bypass the pipeline for speed. The encoder has no special rules for these statuses.
            waitForPeer();
            afterWrite(
                    ShortWrites.writeAndFlush(
                            channel,
                            channel.pipeline().firstContext(),
                            List.of(bytesOf(head), response.body())),
                    this::finish);
        } else if (response.body().length > SLICE) {
            channel.write(head, channel.voidPromise());
            writeSlices(response.body(), 0, this::endBody);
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

    private HttpResponse headOf(final Response response, final boolean hasBody) {
        final String declared =
                hasBody ? null : response.headers().get(HttpHeaderNames.CONTENT_LENGTH);
        final HttpHeaders headers =
                response.headers()
                        .remove(HttpHeaderNames.CONNECTION)
                        .remove(HttpHeaderNames.CONTENT_LENGTH)
                        .remove(HttpHeaderNames.TRANSFER_ENCODING);
        if (!headers.contains(Response.REQUEST_ID)) {
            headers.add(Response.REQUEST_ID, request.id());
        }
        if (!hasBody) {
            // The length is that of the body that a GET would get, if known (RFC 9110, 8.6).
            if (response.body().length > 0 && response.allowsBody()) {
                headers.addInt(HttpHeaderNames.CONTENT_LENGTH, response.body().length);
            } else if (declared != null && LENGTH.matcher(declared).matches()) {
                headers.add(HttpHeaderNames.CONTENT_LENGTH, declared);
            }
        } else if (response.chunks() == null) {
            headers.addInt(HttpHeaderNames.CONTENT_LENGTH, response.body().length);
        } else if (response.chunks() instanceof final CountedChunks counted) {
            headers.add(HttpHeaderNames.CONTENT_LENGTH, Long.toString(counted.length));
        } else if (!isOldHttp) {
            headers.add(HttpHeaderNames.TRANSFER_ENCODING, HttpHeaderValues.CHUNKED);
        }
        isLast |= traffic.isStopping;
        if (isLast) {
            headers.add(HttpHeaderNames.CONNECTION, HttpHeaderValues.CLOSE);
        }
        // SDKs use the Date of a 403 to correct the clock skew that invalidated their signature.
        if (response.status() == HttpResponseStatus.FORBIDDEN.code()
                || !headers.contains(HttpHeaderNames.DATE)) {
            headers.set(HttpHeaderNames.DATE, HttpDate.now());
        }
        return new DefaultHttpResponse(
                HttpVersion.HTTP_1_1, HttpResponseStatus.valueOf(response.status()), headers);
    }

    private static byte[] bytesOf(final HttpResponse response) {
        final StringBuilder head =
                HttpHeads.begin()
                        .append(
                                response.status() == HttpResponseStatus.OK
                                        ? "HTTP/1.1 200 OK\r\n"
                                        : "HTTP/1.1 429 Too Many Requests\r\n");
        final Iterator<Map.Entry<CharSequence, CharSequence>> all =
                response.headers().iteratorCharSequence();
        while (all.hasNext()) {
            final Map.Entry<CharSequence, CharSequence> header = all.next();
            head.append(header.getKey().toString())
                    .append(": ")
                    .append(header.getValue().toString())
                    .append("\r\n");
        }
        return HttpHeads.end(head);
    }

    private static boolean isFrequent(final HttpResponseStatus status) {
        return status == HttpResponseStatus.OK || status == HttpResponseStatus.TOO_MANY_REQUESTS;
    }

    private void pull() {
        waitsForPeerSinceNs = NOT_WAITING;
        sending.chunks()
                .next()
                .whenCompleteAsync(
                        (chunk, failure) -> {
                            if (failure != null) {
                                dispatcher.onCutOff(failure);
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

    /** The kernel then also resets the connection if the process dies. */
    private void resetOnClose(final boolean resets) {
        endsByClosing = resets;
        channel.config().setOption(ChannelOption.SO_LINGER, resets ? 0 : -1);
    }

    @Override
    public void close(final ChannelHandlerContext context, final ChannelPromise promise) {
        // Skip the TLS handler, whose close_notify would tell the client that the body is whole.
        (endsByClosing ? channel.pipeline().firstContext() : context).close(promise);
    }

    private void finish() {
        if (endsByClosing && channel.isActive()) {
            resetOnClose(false);
        }
        account.releaseBody(sending.body().length);
        sending = null;
        peer.forgetCall();
        if (state == State.DISCARDING) {
            return;
        }
        if (isLast) {
            channel.close();
            return;
        }
        state = State.IDLE;
        readPipelined();
    }

    private void readPipelined() {
        while (!isPaused() && !pipelined.isEmpty()) {
            read(pipelined.remove());
        }
        if (!hasPeerStopped) {
            channel.config().setAutoRead(pipelined.isEmpty());
        } else if (!isPaused()) {
            channel.close();
        }
    }

    @Override
    public void channelInactive(final ChannelHandlerContext context) {
        timer.cancel(false);
        peer.cancelCall();
        dropUpload();
        dropAnswer();
        pipelined.forEach(ReferenceCountUtil::release);
        pipelined.clear();
        traffic.releaseConnection(channel, owner);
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
            account.releaseBody(sending.body().length);
            sending.abandon();
            sending = null;
        }
    }

    @Override
    public void exceptionCaught(final ChannelHandlerContext context, final Throwable cause) {
        // A failed TLS handshake is the peer's error, and anybody can cause one.
        if (!(cause instanceof IOException
                || cause.getCause() instanceof SSLException
                || cause.getCause() instanceof RejectedExecutionException)) {
            dispatcher.tell("a connection", cause);
        }
        channel.close();
    }

    /** Cancels the current request to an attached server when the client leaves. */
    private final class PeerWatch implements Invocation.CallerWatch {
        private final AtomicReference<Runnable> cancel = new AtomicReference<>();

        @Override
        public boolean hasLeft() {
            return hasPeerStopped || !channel.isActive();
        }

        @Override
        public void onLeave(final Runnable action) {
            cancel.set(action);
            if (hasLeft()) {
                cancelCall();
            }
        }

        void cancelCall() {
            final Runnable action = cancel.getAndSet(null);
            if (action != null) {
                action.run();
            }
        }

        /** Keeps an idle connection from holding the last call's payload. */
        void forgetCall() {
            cancel.lazySet(null);
        }
    }
}
