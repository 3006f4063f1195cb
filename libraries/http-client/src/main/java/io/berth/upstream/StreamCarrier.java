package io.berth.upstream;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.handler.codec.http.DefaultHttpContent;
import io.netty.handler.codec.http.DefaultLastHttpContent;
import io.netty.handler.codec.http.EmptyHttpHeaders;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaderValues;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpMessage;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpStatusClass;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.handler.codec.http2.DefaultHttp2Headers;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.handler.codec.http2.Http2Stream;
import io.netty.handler.codec.http2.HttpConversionUtil;
import java.nio.channels.ClosedChannelException;

/**
 * A stream of HTTP/2, which carries one request and its response as messages of HTTP/1.1. It costs
 * far less than the channel and the pipeline that Netty would give it.
 */
public final class StreamCarrier implements Carrier {
    /** Receives what arrives on a stream, like a handler of a channel. */
    public interface Receiver {
        /** Receives a part of a message, and must release it. */
        void onRead(Object part);

        void onReadComplete();

        void onWritabilityChanged();

        /** Comes last and once, and never within a call of the carrier. */
        void onClosed();
    }

    /** Above this many waiting bytes a stream is not writable, until half of them have left. */
    private static final int MAX_QUEUED = 64 << 10;

    /** What a waiting part costs beyond its bytes. */
    private static final int PART_BYTES = 96;

    Receiver receiver;

    /** Null until a client has written the head of its request. */
    Http2Stream stream;

    /** Whether the receiver has yet to be told that the current read is complete. */
    boolean isInRead;

    private final Http2Link link;

    /** The write of the last frame, or null before it. */
    private ChannelFuture ending;

    /** The bytes that have arrived during a pause, for which the peer gets no new credit yet. */
    private int unconsumed;

    private int queued;
    private boolean isFull;
    private volatile boolean isActive = true;
    private boolean isReading = true;
    private boolean hasHead;
    private boolean hasEnd;

    StreamCarrier(final Http2Link link) {
        this.link = link;
    }

    @Override
    public boolean isActive() {
        return isActive;
    }

    // ---- reading

    void onHeaders(final Http2Headers headers, final boolean isEnd) throws Http2Exception {
        hasEnd = isEnd;
        if (hasHead) {
            final LastHttpContent last = new DefaultLastHttpContent();
            HttpConversionUtil.addHttp2ToHttpHeaders(
                    stream.id(), headers, last.trailingHeaders(), HttpVersion.HTTP_1_1, true, true);
            receiver.onRead(last);
            return;
        }
        final HttpMessage head = messageOf(headers, isEnd);
        head.headers()
                .remove(HttpConversionUtil.ExtensionHeaderNames.STREAM_ID.text())
                .remove(HttpConversionUtil.ExtensionHeaderNames.SCHEME.text());
        hasHead = !isInterim(head);
        if (!isEnd && head instanceof HttpRequest && !HttpUtil.isContentLengthSet(head)) {
            head.headers().add(HttpHeaderNames.TRANSFER_ENCODING, HttpHeaderValues.CHUNKED);
        }
        receiver.onRead(head);
    }

    private HttpMessage messageOf(final Http2Headers headers, final boolean isEnd)
            throws Http2Exception {
        final int id = stream.id();
        if (link.connection().isServer()) {
            return isEnd
                    ? HttpConversionUtil.toFullHttpRequest(id, headers, Unpooled.EMPTY_BUFFER, true)
                    : HttpConversionUtil.toHttpRequest(id, headers, true);
        }
        return isEnd
                ? HttpConversionUtil.toFullHttpResponse(id, headers, Unpooled.EMPTY_BUFFER, true)
                : HttpConversionUtil.toHttpResponse(id, headers, true);
    }

    private static boolean isInterim(final Object part) {
        return part instanceof final HttpResponse response
                && response.status().codeClass() == HttpStatusClass.INFORMATIONAL;
    }

    /** Returns the bytes for which the peer gets new credit at once. */
    int onData(final ByteBuf data, final int padding, final boolean isEnd) throws Http2Exception {
        if (!hasHead) {
            throw Http2Exception.streamError(
                    stream.id(), Http2Error.PROTOCOL_ERROR, "a body came before its head");
        }
        final int length = data.readableBytes() + padding;
        hasEnd = isEnd;
        receiver.onRead(
                isEnd
                        ? new DefaultLastHttpContent(data.retain(), EmptyHttpHeaders.INSTANCE)
                        : new DefaultHttpContent(data.retain()));
        unconsumed += isReading ? 0 : length;
        return isReading ? length : 0;
    }

    @Override
    public boolean isReading() {
        return isReading;
    }

    @Override
    public void setReading(final boolean reads) {
        isReading = reads;
        if (reads && unconsumed > 0 && isActive) {
            final int consumed = unconsumed;
            unconsumed = 0;
            link.consume(stream, consumed);
        }
    }

    // ---- writing

    /** Netty's flow controller would count the bytes of a stalled stream against all others. */
    @Override
    public boolean isWritable() {
        return isActive && !isFull;
    }

    private ChannelFuture writeData(final ByteBuf data, final boolean isEnd) {
        final int size = data.readableBytes() + PART_BYTES;
        final ChannelFuture written = link.writeData(stream, data, isEnd);
        if (!isEnd && !written.isDone()) {
            countQueued(size);
            written.addListener(done -> countQueued(-size));
        }
        return written;
    }

    private void countQueued(final int change) {
        queued += change;
        if (isFull != queued > (isFull ? MAX_QUEUED / 2 : MAX_QUEUED)) {
            isFull = !isFull;
            if (isActive) {
                receiver.onWritabilityChanged();
            }
        }
    }

    @Override
    public void write(final Object part) {
        send(part);
    }

    @Override
    public ChannelFuture writeAndFlush(final Object part) {
        final ChannelFuture written = send(part);
        flush();
        return written;
    }

    private ChannelFuture send(final Object part) {
        final boolean isLast = part instanceof LastHttpContent && !isInterim(part);
        final HttpHeaders trailers =
                isLast ? ((LastHttpContent) part).trailingHeaders() : EmptyHttpHeaders.INSTANCE;
        final ByteBuf body =
                part instanceof final HttpContent content
                        ? content.content()
                        : Unpooled.EMPTY_BUFFER;
        final boolean endsHere = isLast && trailers.isEmpty();
        final boolean hasData = body.isReadable() || endsHere && !(part instanceof HttpMessage);
        ChannelFuture written = null;
        if (part instanceof final HttpMessage head && isActive) {
            written = link.writeHeaders(this, headersOf(head), endsHere && !hasData);
        }
        if (hasData && isActive) {
            written = writeData(body, endsHere);
        } else {
            body.release();
        }
        if (!trailers.isEmpty() && isActive) {
            written =
                    link.writeHeaders(
                            this, HttpConversionUtil.toHttp2Headers(trailers, false), true);
        }
        if (written == null) {
            final Channel socket = link.socket();
            return isActive
                    ? socket.newSucceededFuture()
                    : socket.newFailedFuture(new ClosedChannelException());
        }
        ending = isLast ? written : null;
        return written;
    }

    /** The headers of HTTP/1.1 have been validated already. */
    private Http2Headers headersOf(final HttpMessage head) {
        final Http2Headers headers = new DefaultHttp2Headers(false, head.headers().size());
        if (head instanceof final HttpRequest request) {
            headers.method(request.method().asciiName())
                    .scheme(link.scheme())
                    .path(request.uri())
                    .authority(request.headers().get(HttpHeaderNames.HOST));
        } else {
            headers.status(((HttpResponse) head).status().codeAsText());
        }
        HttpConversionUtil.toHttp2Headers(head.headers(), headers);
        return headers;
    }

    @Override
    public void flush() {
        link.flushAfterTurn();
    }

    // ---- the end

    /** Resets the stream, unless both of its messages are complete. */
    @Override
    public void close() {
        reset(Http2Error.CANCEL);
    }

    /** Sends what the peer's window allows, and then resets the stream unless it is complete. */
    public void reset(final Http2Error error) {
        if (deactivate() && stream != null && !(hasEnd && ending != null && ending.isDone())) {
            link.reset(stream, error);
        }
    }

    /** Returns false if the stream was over already. */
    boolean deactivate() {
        if (!isActive) {
            return false;
        }
        isActive = false;
        link.onEnded(this);
        return true;
    }
}
