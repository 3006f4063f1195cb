package io.berth.worker.process;

import io.berth.wire.PayloadLimits;
import io.berth.worker.extension.ApiError;
import io.berth.worker.extension.Extensions;
import io.berth.worker.protocol.PayloadLoan;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOption;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpDecoderConfig;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpObject;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.util.AsciiString;
import io.netty.util.ReferenceCountUtil;
import java.io.ByteArrayOutputStream;
import java.util.UUID;
import java.util.concurrent.Semaphore;

/** One connection from a sandbox to the Runtime API. Routes requests and limits resource use. */
final class RuntimeConnection extends ChannelInboundHandlerAdapter implements Extensions.Poll {
    static final AsciiString ERROR_TYPE = AsciiString.cached("lambda-runtime-function-error-type");

    static final String INVOCATION = "/2018-06-01/runtime/invocation/";
    static final String NEXT = INVOCATION + "next";

    /** The header size limit. Clients put an error's cause, up to 1 MB, into a header. */
    private static final int LONGEST_HEAD = (1 << 20) + (64 << 10);

    /** Longer headers need one of the worker's few permits, which bounds total memory use. */
    private static final int USUAL_HEAD = 64 << 10;

    private static final int SPARE_ANSWERS = 4;

    private final RuntimeSession session;
    private final Channel channel;
    private final Semaphore longHeads;
    private final AnswerQueue answers;
    private int undecodedBytes;
    private boolean hasPermit;
    private boolean keepsAlive;
    private boolean isFlushScheduled;

    /** Whether runs are sent ahead on this connection. */
    private boolean isAhead;

    /** Whether the runtime has its next call, so that responses can wait for a later event. */
    private boolean hasNextCall;

    /** True if an extension is waiting here for an event. */
    private boolean isExtension;

    // state of the request being read
    private HttpRequest request;
    private long bodyLength;
    private RuntimeAnswer decided;
    private ProcessRun posting;
    private ResultUpload upload;
    private ByteArrayOutputStream body;

    private RuntimeConnection(
            final RuntimeSession session, final Channel channel, final Semaphore longHeads) {
        this.session = session;
        this.channel = channel;
        this.longHeads = longHeads;
        answers = new AnswerQueue(channel, this::onLost);
    }

    static void serve(
            final RuntimeSession session, final Channel channel, final Semaphore longHeads) {
        final RuntimeConnection connection = new RuntimeConnection(session, channel, longHeads);
        if (!session.admits(connection)) {
            channel.close();
            return;
        }
        channel.config().setOption(ChannelOption.TCP_NODELAY, true);
        channel.config().setAutoRead(session.isLaunched());
        final HttpDecoderConfig limits =
                new HttpDecoderConfig()
                        .setMaxHeaderSize(LONGEST_HEAD)
                        .setMaxChunkSize(PayloadLimits.INLINE);
        channel.pipeline()
                .addLast(connection.new HeadMeter(), new RuntimeDecoder(limits), connection);
    }

    /** Serves a connection that arrived before the launcher had returned. */
    void startReading() {
        channel.config().setAutoRead(true);
    }

    /** Returns whether the runtime is waiting for a call here. */
    boolean isOfRuntime() {
        return answers.awaitsEvent();
    }

    /** Sends a run's event in response to the oldest request to {@code /next}. */
    void deliver(final ProcessRun run, final byte[] payload) {
        answers.fill(run, event(run, payload, payload.length));
        flushEvents();
    }

    /** Sends a run's event before the runtime has asked for it. */
    void deliverAhead(final ProcessRun run) {
        isAhead = true;
        run.event = run.takeEvent(session.function());
        answers.add(event(run, run.event, run.event.length));
        flushSoon();
    }

    /** Takes the oldest request to {@code /next} as answered by an event that was sent ahead. */
    void skipEvent() {
        hasNextCall = true;
        answers.skip();
    }

    boolean isOpen() {
        return channel.isActive();
    }

    /** A write to a runtime that has exited must not discard the results that it has sent. */
    void readToTheEnd() {
        channel.config().setAutoClose(false);
    }

    /** Sends an event with a large payload, and returns the borrowed buffer once it is written. */
    void deliver(final ProcessRun run, final PayloadLoan loan) {
        answers.fill(run, event(run, new byte[0], loan.length()), loan.open(), loan.length())
                .addListener(sent -> loan.giveBack());
        flushEvents();
    }

    private RuntimeAnswer event(final ProcessRun run, final byte[] payload, final int length) {
        return lastIfDue(
                RuntimeAnswers.event(
                        session.spec(), session.function().arns(), run, payload, length));
    }

    /** Batches the events of one event loop iteration into one write if there are several slots. */
    private void flushEvents() {
        if (session.spec().slots() == 1) {
            answers.flush();
        } else {
            flushSoon();
        }
    }

    private void flushSoon() {
        if (!isFlushScheduled) {
            isFlushScheduled = true;
            channel.eventLoop()
                    .execute(
                            () -> {
                                isFlushScheduled = false;
                                answers.flush();
                            });
        }
    }

    private void onLost(final ProcessRun run, final Throwable cause) {
        session.runs().cut(run, "Runtime.Unknown", "Runtime did not take the event: " + cause);
        close();
    }

    void close() {
        answers.flush();
        channel.close();
    }

    @Override
    public void channelRead(final ChannelHandlerContext context, final Object message) {
        undecodedBytes = 0;
        if (!channel.isActive() || session.isKilled()) {
            // Stop reading but don't close, or the exiting runtime would log a spurious error.
            channel.config().setAutoRead(false);
            ReferenceCountUtil.release(message);
        } else if (message == RuntimeDecoder.NEXT) {
            if (admitsRequest(true)) {
                next();
            }
        } else if (message instanceof final RuntimeDecoder.Result result) {
            if (admitsRequest(true)) {
                take(result);
            }
        } else {
            try {
                read((HttpObject) message);
            } finally {
                ReferenceCountUtil.release(message);
            }
        }
    }

    private void take(final RuntimeDecoder.Result result) {
        final ProcessRun run = session.runs().find(result.requestId());
        final RuntimeAnswer refusal = answerWithoutReading(run, true);
        if (refusal == null) {
            session.runs().answered(run, RuntimeDecoder.JSON, result.body());
        }
        answer(refusal == null ? RuntimeAnswers.ACCEPTED : refusal);
    }

    /** Takes the runtime's request for its next call. */
    void next() {
        answers.reserve();
        session.next(this);
    }

    private void read(final HttpObject part) {
        if (part.decoderResult().isFailure()) {
            answer(
                    RuntimeAnswers.refusal(
                            HttpResponseStatus.BAD_REQUEST,
                            "InvalidRequest",
                            part.decoderResult().cause().toString()));
            close();
        } else if (part instanceof HttpRequest head) {
            begin(head);
        } else {
            read(((HttpContent) part).content());
            if (part instanceof LastHttpContent last) {
                end(last.trailingHeaders());
            }
        }
    }

    private boolean admitsRequest(final boolean isKeepAlive) {
        // Limit pending responses. Each slot needs two: one for its result and one for /next.
        final int calls = isAhead ? 2 * (1 + PayloadLimits.SUCCESSORS) : session.spec().slots();
        if (isExtension || answers.size() >= 2 * calls + SPARE_ANSWERS) {
            close();
            return false;
        }
        session.countRequest();
        keepsAlive = isKeepAlive;
        hasNextCall = false;
        return true;
    }

    private void begin(final HttpRequest head) {
        if (!admitsRequest(HttpUtil.isKeepAlive(head))) {
            return;
        }
        request = head;
        bodyLength = 0;
        body = new ByteArrayOutputStream(0);
        final String path = head.uri();
        final int slash = path.lastIndexOf('/');
        final boolean isResult = path.endsWith("/response");
        if (head.method().equals(HttpMethod.POST)
                && path.startsWith(INVOCATION)
                && slash >= INVOCATION.length()
                && (isResult || path.endsWith("/error"))) {
            beginPost(session.runs().find(path.substring(INVOCATION.length(), slash)), isResult);
        }
        if (HttpUtil.is100ContinueExpected(head)) {
            answers.add(RuntimeAnswers.CONTINUE);
        }
    }

    private void beginPost(final ProcessRun run, final boolean isResult) {
        if (run != null && !isResult && run.state == ProcessRun.State.ANSWERED) {
            run.isDying = true;
        }
        decided = answerWithoutReading(run, isResult);
        if (decided == null) {
            run.state = ProcessRun.State.POSTING;
            posting = run;
            upload = isResult ? new ResultUpload(run, request, session.notices(), channel) : null;
        }
    }

    /** Returns the response to a post whose body is ignored, or null if the run needs the body. */
    private static RuntimeAnswer answerWithoutReading(
            final ProcessRun run, final boolean isResult) {
        if (run == null) {
            return RuntimeAnswers.refusal(
                    HttpResponseStatus.BAD_REQUEST, "InvalidRequestID", "Invalid request ID");
        }
        if (!isResult && run.error != null) {
            // Java's client posts an error after a 413, and would exit if that were rejected too.
            return RuntimeAnswers.ACCEPTED;
        }
        return run.state == ProcessRun.State.DELIVERED
                ? null
                : RuntimeAnswers.outOfOrder("a call has one response or one error");
    }

    private void read(final ByteBuf content) {
        bodyLength += content.readableBytes();
        if (bodyLength > (upload == null ? PayloadLimits.WHOLE : 2L * PayloadLimits.STREAMED)) {
            close(); // the body may be endless
        } else if (upload != null) {
            upload.add(content);
        } else if (body.size() <= FunctionError.MAX_BYTES) {
            body.writeBytes(ByteBufUtil.getBytes(content));
        }
    }

    private void end(final HttpHeaders trailers) {
        if (decided != null) {
            answer(decided);
        } else if (posting != null) {
            session.runs().answered(posting, upload == null ? postedError() : upload.end(trailers));
            answer(
                    upload != null && upload.isTooLarge()
                            ? RuntimeAnswers.refusal(
                                    HttpResponseStatus.REQUEST_ENTITY_TOO_LARGE,
                                    "RequestEntityTooLarge",
                                    FunctionError.tooLarge().message())
                            : RuntimeAnswers.ACCEPTED);
        } else {
            final RuntimeAnswer answer =
                    RuntimeRoutes.serve(
                            new RuntimeRoutes.Request(session, this, request, body.toByteArray()));
            if (answer != null) {
                answer(answer);
            }
        }
        request = null;
        decided = null;
        posting = null;
        upload = null;
        body = null;
    }

    /** Takes an extension's request for its next event. */
    void nextEvent(final String extensionId) throws ApiError {
        isExtension = true;
        try {
            session.extensions().next(extensionId, this);
        } catch (final ApiError refusal) {
            isExtension = false;
            throw refusal;
        }
    }

    @Override
    public void sendEvent(final String json) {
        isExtension = false;
        answer(
                RuntimeAnswers.toExtension(
                        "Lambda-Extension-Event-Identifier", UUID.randomUUID().toString(), json));
        answers.flush();
    }

    private FunctionError postedError() {
        return FunctionError.posted(request.headers().get(ERROR_TYPE), body.toByteArray())
                .withVersions(session.spec().remark());
    }

    private void answer(final RuntimeAnswer answer) {
        answers.add(lastIfDue(answer));
    }

    /** Closes the connection after long headers, as the decoder would retain their memory. */
    private RuntimeAnswer lastIfDue(final RuntimeAnswer answer) {
        return keepsAlive && !hasPermit ? answer : answer.asLast();
    }

    /** Defers the flush while {@code /next} is pending, so one wake-up delivers both responses. */
    @Override
    public void channelReadComplete(final ChannelHandlerContext context) {
        if (!answers.awaitsEvent() && !hasNextCall) {
            answers.flush();
        }
    }

    @Override
    public void channelInactive(final ChannelHandlerContext context) {
        session.closed(this);
        if (hasPermit) {
            longHeads.release();
        }
        if (upload != null && upload.isTooLarge()) {
            session.runs().answered(posting, FunctionError.tooLarge());
        } else if (posting != null) {
            session.runs()
                    .cut(
                            posting,
                            "Runtime.TruncatedResponse",
                            "Runtime did not send its response to the end");
        }
    }

    @Override
    public void exceptionCaught(final ChannelHandlerContext context, final Throwable problem) {
        channel.close();
    }

    /** Counts the bytes that the decoder has buffered, and demands a permit for long headers. */
    private final class HeadMeter extends ChannelInboundHandlerAdapter {
        @Override
        public void channelRead(final ChannelHandlerContext context, final Object bytes) {
            undecodedBytes += ((ByteBuf) bytes).readableBytes();
            context.fireChannelRead(bytes);
            if (undecodedBytes > USUAL_HEAD && !hasPermit) {
                hasPermit = longHeads.tryAcquire();
                if (!hasPermit) {
                    close();
                }
            }
        }
    }
}
