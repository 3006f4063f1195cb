package io.berth.front.http;

import io.berth.transport.EventLoops;
import io.berth.transport.HttpHeads;
import io.berth.transport.ShortWrites;
import io.berth.upstream.Carrier;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.DefaultHttpContent;
import io.netty.handler.codec.http.DefaultHttpResponse;
import io.netty.handler.codec.http.DefaultLastHttpContent;
import io.netty.handler.codec.http.EmptyHttpHeaders;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaderValues;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.LastHttpContent;
import java.util.List;
import java.util.regex.Pattern;

/** Frames and writes the response of one exchange. Runs on the channel's event loop. */
final class ResponseSender {
    private static final Pattern LENGTH = Pattern.compile("\\d{1,18}");

    private final Connection connection;
    private final Channel channel;
    private final Carrier carrier;
    private final Request request;
    private final boolean isOldHttp;
    private final Runnable onSent;
    private final GatheredParts gathered;

    private Account account;

    /** Null before and after it is sent. */
    private Response sending;

    /** Null once it is written. A passed head waits for the first of its body. */
    private HttpResponse head;

    private boolean hasBody;
    private boolean isTunnel;
    private boolean isChunked;
    private boolean isDone;

    ResponseSender(
            final Connection connection,
            final Request request,
            final boolean isOldHttp,
            final Runnable onSent) {
        this.connection = connection;
        this.request = request;
        this.isOldHttp = isOldHttp;
        this.onSent = onSent;
        channel = connection.channel;
        carrier = connection.carrier;
        gathered = new GatheredParts(channel);
    }

    boolean isForOldClient() {
        return isOldHttp;
    }

    boolean isTunnel() {
        return isTunnel;
    }

    boolean isDone() {
        return isDone;
    }

    void sendInterim(final HttpResponseStatus status, final HttpHeaders headers) {
        carrier.writeAndFlush(
                new DefaultFullHttpResponse(
                        HttpVersion.HTTP_1_1,
                        status,
                        Unpooled.EMPTY_BUFFER,
                        headers,
                        EmptyHttpHeaders.INSTANCE));
    }

    /** Completes the response's headers. The account has the memory of its body. */
    void prepare(final Response response, final Account charged) {
        sending = response;
        account = charged;
        isTunnel =
                response.status() == HttpResponseStatus.SWITCHING_PROTOCOLS.code()
                        && response.isPassed();
        hasBody = !request.method().equals("HEAD") && response.allowsBody();
        final HttpHeaders headers = response.headers();
        if (!headers.contains(Response.REQUEST_ID)) {
            headers.add(Response.REQUEST_ID, request.id());
        }
        if (!response.isPassed()) {
            frame(response);
        } else if (hasBody
                && !isTunnel
                && !isOldHttp
                && !headers.contains(HttpHeaderNames.CONTENT_LENGTH)) {
            headers.add(HttpHeaderNames.TRANSFER_ENCODING, HttpHeaderValues.CHUNKED);
            isChunked = true;
        }
        connection.isLast |= connection.traffic.isStopping;
        if (connection.isLast && !isTunnel && !connection.isStream()) {
            headers.add(HttpHeaderNames.CONNECTION, HttpHeaderValues.CLOSE);
        }
        // SDKs use the Date of a 403 to correct the clock skew that invalidated their signature.
        if (response.status() == HttpResponseStatus.FORBIDDEN.code()
                || !headers.contains(HttpHeaderNames.DATE)) {
            headers.set(HttpHeaderNames.DATE, HttpDate.now());
        }
        head =
                new DefaultHttpResponse(
                        HttpVersion.HTTP_1_1,
                        HttpResponseStatus.valueOf(response.status()),
                        headers);
    }

    private void frame(final Response response) {
        final String declared =
                hasBody ? null : response.headers().get(HttpHeaderNames.CONTENT_LENGTH);
        final HttpHeaders headers =
                response.headers()
                        .remove(HttpHeaderNames.CONNECTION)
                        .remove(HttpHeaderNames.CONTENT_LENGTH)
                        .remove(HttpHeaderNames.TRANSFER_ENCODING);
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
    }

    /** Begins to send the response. Returns false if nobody will get it. */
    boolean begin() {
        if (!carrier.isActive()) {
            drop();
            return false;
        }
        if (hasBody && isOldHttp && !HttpUtil.isContentLengthSet(head)) {
            connection.resetOnClose(true);
        }
        if (isTunnel) {
            return beginTunnel();
        }
        if (!sending.isPassed()) {
            sendOwn(takeHead());
        }
        return true;
    }

    private HttpResponse takeHead() {
        final HttpResponse taken = head;
        head = null;
        return taken;
    }

    private boolean beginTunnel() {
        carrier.writeAndFlush(withBody(takeHead(), LastHttpContent.EMPTY_LAST_CONTENT));
        final boolean isOpen = carrier.isActive() && connection.becomeTunnel();
        if (!isOpen) {
            carrier.close();
        }
        return isOpen;
    }

    private static FullHttpResponse withBody(final HttpResponse head, final LastHttpContent body) {
        return new DefaultFullHttpResponse(
                head.protocolVersion(),
                head.status(),
                body.content(),
                head.headers(),
                body.trailingHeaders());
    }

    // ---- a server's response

    void pass(final HttpContent part) {
        if (head == null
                && !(part instanceof LastHttpContent)
                && isPlain()
                && gathered.add(part.content(), isChunked)) {
            part.release();
            return;
        }
        gathered.queue();
        if (part instanceof final LastHttpContent last) {
            if (head == null) {
                write(isTunnel ? last.content() : last, this::finish);
            } else {
                final HttpResponse first = takeHead();
                EventLoops.runAfterTurn(channel.eventLoop(), () -> passWhole(first, last));
            }
            return;
        }
        if (head != null) {
            carrier.write(takeHead());
        }
        carrier.write(isTunnel ? part.content() : part);
    }

    private void passWhole(final HttpResponse first, final LastHttpContent last) {
        final int length = last.content().readableBytes();
        if (length <= ShortWrites.MAX_COPIED
                && maySkipPipeline(first, length)
                && first.headers().contains(HttpHeaderNames.CONTENT_LENGTH)) {
            final byte[] body = ByteBufUtil.getBytes(last.content());
            last.release();
            writeDirectly(first, body);
        } else {
            // With its end, a head is all that gRPC sends for an error.
            write(withBody(first, last), this::finish);
        }
    }

    void flush() {
        if (head != null) {
            carrier.write(takeHead());
        }
        if (!gathered.flush()) {
            carrier.flush();
        }
    }

    /** Sends all that has passed, without waiting for the end of the loop's turn. */
    void flushAtOnce() {
        gathered.queue();
        flush();
    }

    boolean passesBareBytes() {
        return isPlain() && hasBody && !isChunked && !isTunnel;
    }

    private boolean isPlain() {
        return !connection.hasTls && !connection.isStream();
    }

    // ---- the front end's own response, or a function's

    private void sendOwn(final HttpResponse first) {
        final byte[] body = sending.body();
        if (!hasBody) {
            sending.abandon();
            write(withBody(first, LastHttpContent.EMPTY_LAST_CONTENT), this::finish);
        } else if (sending.chunks() != null) {
            write(first, this::pull);
        } else if (maySkipPipeline(first, body.length)) {
            writeDirectly(first, body);
        } else if (body.length > Exchange.SLICE) {
            carrier.write(first);
            writeSlices(body, 0, this::endBody);
        } else {
            write(
                    withBody(
                            first,
                            new DefaultLastHttpContent(
                                    Unpooled.wrappedBuffer(body), EmptyHttpHeaders.INSTANCE)),
                    this::finish);
        }
    }

    /** The encoder has no special rules for these statuses. */
    private boolean maySkipPipeline(final HttpResponse first, final int length) {
        return (first.status() == HttpResponseStatus.OK
                        || first.status() == HttpResponseStatus.TOO_MANY_REQUESTS)
                && isPlain()
                && length <= ShortWrites.MAX_BYTES;
    }

    /** Bypasses the pipeline for speed. The head must state the body's length. */
    private void writeDirectly(final HttpResponse first, final byte[] body) {
        final String line =
                first.status() == HttpResponseStatus.OK
                        ? "HTTP/1.1 200 OK\r\n"
                        : "HTTP/1.1 429 Too Many Requests\r\n";
        final byte[] lines =
                HttpHeads.end(
                        HttpHeads.begin().append(line), first.headers().iteratorCharSequence());
        connection.waitForPeer();
        afterWrite(
                ShortWrites.writeAndFlush(
                        channel, channel.pipeline().firstContext(), List.of(lines, body)),
                this::finish);
    }

    private void pull() {
        connection.waitForSelf();
        sending.chunks()
                .next()
                .whenCompleteAsync(
                        (chunk, failure) -> {
                            if (failure != null) {
                                connection.router.onCutOff(failure);
                                connection.cutOff();
                            } else if (chunk == null) {
                                endBody();
                            } else {
                                writeSlices(chunk, 0, this::pull);
                            }
                        },
                        channel.eventLoop());
    }

    /** Writes in slices, which limits Netty's copies. */
    private void writeSlices(final byte[] bytes, final int from, final Runnable then) {
        final int to = Math.min(bytes.length, from + Exchange.SLICE);
        write(
                new DefaultHttpContent(Unpooled.wrappedBuffer(bytes, from, to - from)),
                to == bytes.length
                        ? then
                        : () -> channel.eventLoop().execute(() -> writeSlices(bytes, to, then)));
    }

    private void endBody() {
        write(LastHttpContent.EMPTY_LAST_CONTENT, this::finish);
    }

    // ---- the end

    private void write(final Object part, final Runnable then) {
        connection.waitForPeer();
        afterWrite(carrier.writeAndFlush(part), then);
    }

    private void afterWrite(final ChannelFuture written, final Runnable then) {
        if (!written.isDone()) {
            written.addListener(done -> afterWrite(written, then));
        } else if (written.isSuccess() && sending != null) {
            then.run();
        } else {
            carrier.close();
        }
    }

    private void finish() {
        connection.resetOnClose(false);
        account.releaseBody(sending.body().length);
        sending = null;
        isDone = true;
        onSent.run();
    }

    /** Gives up a response that has not been sent in full. */
    void drop() {
        if (sending != null) {
            account.releaseBody(sending.body().length);
            sending.abandon();
            sending = null;
        }
    }
}
