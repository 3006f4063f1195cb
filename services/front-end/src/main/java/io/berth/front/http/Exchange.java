package io.berth.front.http;

import io.berth.errors.Failure;
import io.berth.invoker.Invocation;
import io.berth.transport.EventLoops;
import io.berth.upstream.Carrier;
import io.berth.upstream.StreamCarrier;
import io.netty.channel.Channel;
import io.netty.channel.EventLoop;
import io.netty.handler.codec.http.DefaultHttpHeaders;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpObject;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.util.AsciiString;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;

/**
 * One request, from its head to the end of its response. Closing the connection cancels only a
 * request to an attached server: a client may retry to get a function's result. Runs on the
 * channel's event loop, except for {@link Invocation.CallerWatch}.
 */
public final class Exchange implements Invocation.CallerWatch {
    /**
     * How much of a streamed body is read before it is handled; also the least progress per idle
     * timeout.
     */
    static final int SLICE = 64 << 10;

    private static final AsciiString GRPC = AsciiString.cached("application/grpc");
    private static final AsciiString CONNECT_RPC = AsciiString.cached("application/connect+");

    private enum State {
        /** The route is checking the request's headers, and reading the body is paused. */
        ADMITTING,
        RECEIVING,
        /** The handler has the beginning of the body, and has not asked for the rest. */
        HOLDING,
        /** The rest of the body goes to the passage. */
        PASSING,
        RECEIVED,
        /** Skipping a rejected request's body: most clients read the error only after sending. */
        DISCARDING
    }

    private final Connection connection;
    private final Carrier carrier;
    private final Request request;
    private final long beganNs = System.nanoTime();
    private final ResponseSender sender;
    private State state = State.RECEIVING;

    /** The account of the request's tenant. */
    private Account account;

    /** The error for a bodiless request, deferred to its end so the connection can stay open. */
    private LambdaError deferredRefusal;

    private Upload upload;
    private boolean isDispatched;
    private boolean isAnswered;
    private boolean awaitsContinue;
    private boolean isPassageFull;
    private Passage passage;

    /** Completes when a handler that has asked for all of the body has it; else null. */
    private CompletableFuture<Void> rest;

    private volatile Runnable onLeave;

    Exchange(final Connection connection, final HttpRequest head) {
        this.connection = connection;
        carrier = connection.carrier;
        account = connection.traffic.withoutTenant;
        request = connection.router.route(head, connection.peer(), connection.hasTls);
        request.exchange(this);
        sender =
                new ResponseSender(
                        connection,
                        request,
                        !head.protocolVersion().isKeepAliveDefault(),
                        this::onSent);
    }

    boolean isPaused() {
        return state == State.ADMITTING || state == State.RECEIVED || isHoldingBody();
    }

    /** Returns whether more of the body is coming, for which there is no room yet. */
    boolean isHoldingBody() {
        return state == State.HOLDING || state == State.PASSING && isPassageFull;
    }

    /** Returns whether a response may come without any more from the client. */
    boolean isAnswering() {
        return state == State.ADMITTING || state == State.RECEIVED;
    }

    boolean isDiscarding() {
        return state == State.DISCARDING && sender.isDone();
    }

    // ---- the request

    void read(final HttpObject part) {
        try {
            if (state != State.DISCARDING) {
                receive(part);
            }
        } catch (final LambdaError | Failure refusal) {
            refuse(LambdaError.of(refusal));
        }
        if (state == State.DISCARDING
                && (part instanceof LastHttpContent || part.decoderResult().isFailure())) {
            connection.isLast |= part.decoderResult().isFailure();
            state = State.RECEIVED;
            if (sender.isDone()) {
                connection.onExchangeEnded();
            }
        }
    }

    private void refuse(final LambdaError refusal) {
        state = State.DISCARDING;
        connection.isLast = true;
        if (rest != null) {
            rest.completeExceptionally(refusal);
        } else if (isDispatched) {
            // The server has a part of the request, which must not look whole.
            carrier.close();
        } else {
            dropUpload();
            send(RequestRouter.withRoom(account, request.route().responseTo(refusal)));
        }
    }

    private void receive(final HttpObject part) {
        if (part.decoderResult().isFailure()) {
            throw LambdaError.invalidContent(
                    "The request is not valid HTTP: " + part.decoderResult().cause().getMessage());
        }
        if (part instanceof final HttpRequest head) {
            begin(head);
        }
        if (part instanceof final HttpContent content) {
            if (state == State.RECEIVING) {
                buffer(content);
            } else if (state == State.PASSING) {
                state = part instanceof LastHttpContent ? State.RECEIVED : state;
                passage.onRequestPart(content.retain());
            }
        }
    }

    private void buffer(final HttpContent content) {
        final int slices = upload.length() / SLICE;
        upload.add(content.content());
        if (content instanceof LastHttpContent) {
            dispatch(State.RECEIVED);
        } else if (upload.length() / SLICE > slices) {
            connection.waitForPeer();
            if (request.mayStreamBody() && rest == null) {
                dispatch(State.HOLDING);
            }
        }
    }

    private void begin(final HttpRequest head) {
        connection.waitForPeerSince(beganNs);
        connection.isLast |=
                !head.protocolVersion().isKeepAliveDefault() || !HttpUtil.isKeepAlive(head);
        final CompletableFuture<String> tenant = connection.router.admit(request);
        if (tenant == null) {
            startUpload(head);
        } else if (tenant.isDone()) {
            onAdmission(head, tenant);
        } else {
            state = State.ADMITTING;
            connection.waitForSelf();
            tenant.whenCompleteAsync((any, failure) -> resume(head, tenant), loop());
        }
    }

    private void resume(final HttpRequest head, final CompletableFuture<String> tenant) {
        if (carrier.isActive()) {
            state = State.RECEIVING;
            connection.waitForPeer();
            try {
                onAdmission(head, tenant);
            } catch (final LambdaError | Failure refusal) {
                refuse(LambdaError.of(refusal));
            }
            if (head instanceof LastHttpContent) {
                read(
                        LastHttpContent
                                .EMPTY_LAST_CONTENT); // A stream's head can be all of its request.
            }
            connection.resume();
        }
    }

    private void onAdmission(final HttpRequest head, final CompletableFuture<String> tenant) {
        try {
            request.chargeTo(tenant.join());
        } catch (final CompletionException ex) {
            final LambdaError refusal = connection.router.refusalOf(request, ex);
            if (HttpUtil.getContentLength(head, 0L) > 0
                    || HttpUtil.isTransferEncodingChunked(head)) {
                throw refusal;
            }
            deferredRefusal = refusal;
        }
        startUpload(head);
    }

    private void startUpload(final HttpRequest head) {
        account = connection.chargeTo(request.chargedTenant());
        final long length = HttpUtil.getContentLength(head, -1L);
        final boolean mayStream =
                request.mayStreamBody()
                        && deferredRefusal == null
                        && !(head instanceof LastHttpContent)
                        && (length > 0 || HttpUtil.isTransferEncodingChunked(head));
        upload = new Upload(account, request.route(), length, mayStream ? SLICE : 0);
        awaitsContinue = HttpUtil.is100ContinueExpected(head);
        // The server may refuse a large body before it is sent, and a call may not send on without
        // responses.
        if (mayStream && (awaitsContinue && (length < 0 || length > SLICE) || isDuplex(head))) {
            dispatch(State.HOLDING);
        } else {
            sendContinue();
        }
    }

    private static boolean isDuplex(final HttpRequest head) {
        final String type = head.headers().get(HttpHeaderNames.CONTENT_TYPE, "");
        return AsciiString.regionMatches(type, true, 0, GRPC, 0, GRPC.length())
                || AsciiString.regionMatches(type, true, 0, CONNECT_RPC, 0, CONNECT_RPC.length());
    }

    private void dispatch(final State next) {
        if (!isDispatched && deferredRefusal == null && !account.requests().tryTake(1)) {
            throw connection.traffic.atConnectionLimit();
        }
        state = next;
        connection.waitForSelf();
        request.body(upload, next == State.RECEIVED);
        if (isDispatched) {
            rest.complete(null);
        } else if (deferredRefusal != null) {
            dropUpload();
            sendLater(RequestRouter.withRoom(account, request.route().responseTo(deferredRefusal)));
        } else {
            isDispatched = true;
            connection.router.dispatch(request, account, this::sendLater);
        }
    }

    void onReadComplete() {
        if (state == State.PASSING) {
            passage.onRequestPause();
        }
    }

    private void dropUpload() {
        if (upload != null) {
            upload.release();
            upload = null;
        }
    }

    // ---- the response

    private void sendLater(final Response response) {
        final EventLoop loop = loop();
        if (response.isPassed() && loop.inEventLoop()) {
            send(response);
        } else if (!response.isPassed()
                && response.status() == HttpResponseStatus.TOO_MANY_REQUESTS.code()
                && account.delaysRejection()) {
            loop.schedule(() -> send(response), RejectionPace.DELAY_NS, TimeUnit.NANOSECONDS);
        } else if (loop.inEventLoop()) {
            // The sandboxes get their next calls first, and run them while the responses are sent.
            EventLoops.runAfterTurn(loop, () -> send(response));
        } else {
            loop.execute(() -> send(response));
        }
    }

    private void send(final Response response) {
        isAnswered = true;
        final long tookNs = System.nanoTime() - beganNs;
        connection.traffic.onAnswer(response.status(), tookNs);
        if (state != State.RECEIVED
                && !(response.isPassed() && response.status() < 300 && !awaitsContinue)) {
            connection.isLast = true; // The client may never send the rest of the body.
        }
        if (!response.isPassed()) {
            leavePassage();
        }
        sender.prepare(response, account);
        connection.router.onResponse(request, response, tookNs);
        request.onResponse(response, beganNs);
        if (!sender.begin()) {
            leavePassage();
        } else if (response.status() == HttpResponseStatus.SWITCHING_PROTOCOLS.code()
                && passage != null) {
            state = State.PASSING;
            passage.onResponseBegun();
            connection.resume();
        } else if (passage != null) {
            passage.onResponseBegun();
        } else if (response.isPassed()) {
            connection.cutOff(); // The caller has left, so no body will follow.
        }
    }

    private void onSent() {
        passage = null;
        connection.waitForPeer();
        if (state == State.RECEIVED || sender.isTunnel()) {
            connection.onExchangeEnded();
        } else if (carrier instanceof final StreamCarrier stream) {
            // The client need not send the rest of its body (RFC 9113, 8.1).
            stream.reset(Http2Error.NO_ERROR);
        } else {
            state = State.DISCARDING;
            connection.resume();
        }
    }

    void onWritabilityChanged() {
        if (passage != null && isAnswered && !carrier.isWritable()) {
            connection.waitForPeer();
        } else if (passage != null && isAnswered) {
            connection.waitForSelf();
            passage.onCallerWritable();
        }
    }

    // ---- a caller who leaves

    @Override
    public boolean hasLeft() {
        return connection.hasPeerLeft();
    }

    @Override
    public void onLeave(final Runnable action) {
        onLeave = action;
        if (hasLeft()) {
            action.run();
        }
    }

    void onPeerLeft() {
        if (onLeave != null) {
            onLeave.run();
        }
        if (passage != null) {
            leavePassage();
            if (isAnswered) {
                connection.cutOff();
            }
        }
    }

    private void leavePassage() {
        final Passage left = passage;
        passage = null;
        state =
                state == State.PASSING || state == State.HOLDING && isAnswered
                        ? State.DISCARDING
                        : state;
        if (left != null) {
            left.onCallerLeft();
        }
    }

    void onClosed() {
        onPeerLeft();
        if (rest != null) {
            rest.completeExceptionally(
                    LambdaError.invalidContent("The request's body was cut off."));
        }
        if (!isDispatched) {
            dropUpload();
        }
        sender.drop();
    }

    // ---- for a handler that passes the request through

    public EventLoop loop() {
        return connection.channel.eventLoop();
    }

    /** Returns whether the request could become a WebSocket. */
    public boolean mayUpgrade() {
        return !connection.isStream() && state == State.RECEIVED && !sender.isForOldClient();
    }

    /** Returns whether the client waits to be told that it may send its body. */
    public boolean awaitsContinue() {
        return awaitsContinue;
    }

    public void sendContinue() {
        if (awaitsContinue) {
            sendInterim(HttpResponseStatus.CONTINUE, new DefaultHttpHeaders());
        }
    }

    /** Sends a 1xx response, unless the client does not expect it. */
    public void sendInterim(final HttpResponseStatus status, final HttpHeaders headers) {
        final boolean isContinue = status.code() == HttpResponseStatus.CONTINUE.code();
        if (!isAnswered && !sender.isForOldClient() && (awaitsContinue || !isContinue)) {
            awaitsContinue &= !isContinue;
            sender.sendInterim(status, headers);
        }
    }

    /** Like {@link #readWholeBody()}, with another limit than the route's. A passage may follow. */
    public CompletableFuture<Void> readWholeBody(final int maxLength) {
        upload.allow(maxLength);
        return readWholeBody();
    }

    /** Reads all of the body into {@link Request#body}, or fails with a {@link LambdaError}. */
    public CompletableFuture<Void> readWholeBody() {
        passage = null;
        rest = new CompletableFuture<>();
        if (state == State.RECEIVED) {
            rest.complete(null);
        } else if (hasLeft()) {
            onClosed();
        } else {
            try {
                upload.checkAnnounced();
                state = State.RECEIVING;
                connection.waitForPeer();
                sendContinue();
            } catch (final LambdaError tooLarge) {
                refuse(tooLarge);
            }
            connection.resume();
        }
        return rest;
    }

    /** Tells the passage of the caller from now on, and at once if that has left. */
    public void passTo(final Passage server) {
        passage = server;
        if (hasLeft()) {
            leavePassage();
        }
    }

    /** Gives the passage the rest of the body, or keeps it back while that is full. */
    public void setPassing(final boolean hasRoom) {
        state = state == State.HOLDING ? State.PASSING : state;
        isPassageFull = !hasRoom;
        if (state == State.PASSING && hasRoom) {
            connection.resume();
        } else if (state == State.PASSING) {
            connection.pause();
        }
    }

    /** Writes and releases a part of the response's body. The last one ends the exchange. */
    public void write(final HttpContent part) {
        passage = part instanceof LastHttpContent && state == State.RECEIVED ? null : passage;
        sender.pass(part);
    }

    public void flush() {
        sender.flush();
    }

    /** Flushes and returns the socket if the body's bytes go there unchanged; else null. */
    public Channel flushToSocket() {
        if (!sender.passesBareBytes()) {
            return null;
        }
        sender.flushAtOnce();
        return connection.channel;
    }

    public boolean isWritable() {
        return carrier.isWritable();
    }

    /** Ends the response so that the client cannot take it for whole. */
    public void cutOff() {
        passage = null;
        sender.flushAtOnce();
        connection.cutOff();
    }

    /** Logs a passed response, whose line has waited for its end. */
    public void log(final Response response, final long tookNs) {
        connection.router.log(request, response, tookNs);
    }

    public long beganNs() {
        return beganNs;
    }
}
