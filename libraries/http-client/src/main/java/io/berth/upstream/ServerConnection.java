package io.berth.upstream;

import io.berth.transport.EventLoops;
import io.berth.transport.HttpHeads;
import io.berth.transport.ShortWrites;
import io.berth.wire.PassThrough;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.EventLoop;
import io.netty.channel.socket.DuplexChannel;
import io.netty.handler.codec.http.DefaultHttpContent;
import io.netty.handler.codec.http.DefaultLastHttpContent;
import io.netty.handler.codec.http.EmptyHttpHeaders;
import io.netty.handler.codec.http.FullHttpRequest;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpDecoderConfig;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaderValues;
import io.netty.handler.codec.http.HttpMessage;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpObject;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpRequestEncoder;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpResponseDecoder;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.CharsetUtil;
import io.netty.util.ReferenceCountUtil;
import java.net.InetAddress;
import java.util.List;

/**
 * A connection to a server that carries one request at a time, or a stream of HTTP/2 that carries
 * one in all. Runs on the event loop.
 */
public final class ServerConnection extends ChannelInboundHandlerAdapter
        implements StreamCarrier.Receiver {
    /**
     * Receives the response to a request. Either {@link #onEnd} or {@link #onBroken} comes last.
     */
    public interface Listener {
        /** Receives a 1xx response other than 101. */
        default void onInterim(final HttpResponse head) {}

        void onHead(HttpResponse head);

        /** Receives a part of the body, or bytes of a WebSocket. It is released afterwards. */
        default void onContent(final HttpContent part) {}

        /** All bytes that have arrived so far were passed on, and more are to come. */
        default void onPause() {}

        /** The server has taken enough of the request for more to be written. */
        default void onWritable() {}

        void onEnd();

        void onBroken(String reason);
    }

    /** The most bytes of one read, which a caller who does not read keeps in memory. */
    static final int MAX_READ = 128 << 10;

    private static final String VERSION = " HTTP/1.1\r\n";

    final InetAddress address;

    /** The status of the current response, or 0 until its head has arrived. */
    int status;

    /** Whether all of the request has been written. */
    boolean isSent;

    /** The longest time between two parts of the response. */
    long longestGapNs;

    /** When the connection was last given back for reuse. Only its pool uses this. */
    public long idleSinceNs;

    /** The socket, which streams share. */
    private final Channel channel;

    private final Carrier carrier;
    private final boolean isPlain;

    /** Null for a stream. */
    private final Decoder decoder;

    private Listener listener;

    /** A whole request that waits for the end of the loop's turn, or null. */
    private List<byte[]> unsent;

    /** What is missing of a body whose length is known, if the connection is plain; else 0. */
    private long bodyLeft;

    private long partNs;
    private boolean isHeadRequest;
    private boolean mayUpgrade;
    private boolean isInformational;
    private boolean lacksBody;
    private boolean isReusable;

    ServerConnection(final InetAddress address, final Channel channel, final Carrier carrier) {
        this.address = address;
        this.channel = channel;
        this.carrier = carrier;
        isReusable = !isStream();
        decoder = isStream() ? null : new Decoder();
        isPlain = !isStream() && channel.pipeline().get(SslHandler.class) == null;
    }

    /** Adds the codec of HTTP/1.1 and a connection to the new channel. */
    static void install(final InetAddress address, final Channel channel) {
        final ServerConnection connection =
                new ServerConnection(address, channel, Carrier.of(channel));
        channel.pipeline().addLast(new Encoder(), connection.decoder, connection);
    }

    boolean isStream() {
        return carrier instanceof StreamCarrier;
    }

    EventLoop loop() {
        return channel.eventLoop();
    }

    /** Returns whether it can take another request. */
    public boolean isOpen() {
        return isReusable && channel.isActive();
    }

    /** Returns whether the server has closed it although it announced no such thing. */
    public boolean isClosedByServer() {
        return isReusable && !channel.isActive();
    }

    public void whenClosed(final Runnable action) {
        channel.closeFuture().addListener(closed -> action.run());
    }

    /**
     * Sends a request, or its head. Unless it is whole, the caller must write the rest and flush.
     */
    public void send(final HttpRequest request, final Listener receiver) {
        listener = receiver;
        status = 0;
        longestGapNs = 0;
        partNs = 0;
        isSent = false;
        bodyLeft = 0;
        isHeadRequest = request.method().equals(HttpMethod.HEAD);
        mayUpgrade = request.headers().contains(HttpHeaderNames.UPGRADE);
        if (isPlain
                && request instanceof final FullHttpRequest whole
                && whole.content().readableBytes() <= ShortWrites.MAX_COPIED) {
            writeDirectly(whole);
        } else {
            write(request);
        }
    }

    /** Bypasses the pipeline for speed. */
    private void writeDirectly(final FullHttpRequest request) {
        final StringBuilder line =
                HttpHeads.begin()
                        .append(request.method().name())
                        .append(' ')
                        .append(request.uri())
                        .append(VERSION);
        unsent =
                List.of(
                        HttpHeads.end(line, request.headers().iteratorCharSequence()),
                        ByteBufUtil.getBytes(request.content()));
        request.release();
        isSent = true;
        EventLoops.runAfterTurn(loop(), this::writeUnsent);
    }

    private void writeUnsent() {
        final List<byte[]> parts = unsent;
        unsent = null;
        if (parts != null) {
            ShortWrites.writeAndFlush(channel, channel.pipeline().firstContext(), parts);
        }
    }

    /** Writes a part of the request, and releases it. The last part is flushed. */
    public void write(final HttpObject part) {
        if (isTunnel()) {
            carrier.write(((HttpContent) part).content());
            return;
        }
        isSent = part instanceof LastHttpContent;
        if (isSent) {
            carrier.writeAndFlush(part);
        } else if (isStream()) {
            carrier.write(part);
        } else {
            // A server may respond and close first. The write then fails, but the response counts.
            channel.write(part);
        }
    }

    public void flush() {
        carrier.flush();
    }

    public boolean isWritable() {
        return carrier.isWritable();
    }

    private boolean isTunnel() {
        return status == HttpResponseStatus.SWITCHING_PROTOCOLS.code();
    }

    /** Stops or resumes reading, so that a slow reader holds the server back. */
    public void setReading(final boolean isReading) {
        if (isReading && !carrier.isReading()) {
            partNs = 0; // The pause was not the server's.
        }
        carrier.setReading(isReading);
    }

    /** Returns whether so much of a body is missing that {@link #spliceTo} pays. */
    public boolean maySplice() {
        return bodyLeft > Splicer.PIPE_BYTES && !decoder.hasSurplus();
    }

    /**
     * Moves what has arrived of the body straight to a plain socket, and returns its length. The
     * listener gets the other parts as usual, including the last.
     */
    public int spliceTo(final Channel caller) {
        final int moved = Splicer.move(channel, caller, bodyLeft - 1);
        bodyLeft -= moved;
        decoder.left = bodyLeft;
        return moved;
    }

    void listen(final Listener receiver) {
        listener = receiver;
    }

    /** Tells the server that its caller has left, and reads on until it ends or closes. */
    void shutDownOutput() {
        writeUnsent();
        isReusable = false;
        setReading(true);
        // This bypasses TLS, because version 1.2 would close both directions.
        channel.pipeline()
                .firstContext()
                .writeAndFlush(Unpooled.EMPTY_BUFFER)
                .addListener(written -> ((DuplexChannel) channel).shutdownOutput());
    }

    /** Closes the connection or resets the stream, and tells the listener nothing. */
    public void close() {
        listener = null;
        isReusable = false;
        carrier.close();
    }

    @Override
    public void channelRead(final ChannelHandlerContext context, final Object message) {
        onRead(message);
    }

    @Override
    public void onRead(final Object message) {
        try {
            if (listener == null) {
                close();
            } else if (message instanceof final HttpObject part) {
                read(part);
            } else if (isTunnel()) {
                listener.onContent(new DefaultHttpContent((ByteBuf) message));
            }
        } finally {
            ReferenceCountUtil.release(message);
        }
    }

    private void read(final HttpObject part) {
        if (part.decoderResult().isFailure()) {
            breakOff(
                    "its response is cut off or is not HTTP: "
                            + part.decoderResult().cause().getMessage());
            return;
        }
        if (part instanceof final HttpResponse head) {
            readHead(head);
        }
        if (part instanceof final HttpContent content && !isInformational && listener != null) {
            final Listener receiver = listener;
            final boolean isLast = part instanceof LastHttpContent;
            lacksBody &= !content.content().isReadable();
            bodyLeft = isLast ? 0 : Math.max(0, bodyLeft - content.content().readableBytes());
            if (isLast && lacksBody) {
                breakOff("its response has a length, but no body");
                return;
            }
            if (isLast) {
                end();
            }
            receiver.onContent(content);
            if (isLast) {
                receiver.onEnd();
            }
        }
    }

    private void readHead(final HttpResponse head) {
        final int code = head.status().code();
        isInformational = code < HttpResponseStatus.OK.code();
        if (code < HttpResponseStatus.CONTINUE.code() || code > 999) {
            breakOff("it returned the status " + code);
        } else if (code == HttpResponseStatus.SWITCHING_PROTOCOLS.code()) {
            upgrade(head);
        } else if (isInformational) {
            listener.onInterim(head);
        } else {
            status = code;
            // Netty checks a stream's length only if some of its body has arrived.
            lacksBody =
                    isStream()
                            && !isHeadRequest
                            && code != HttpResponseStatus.NO_CONTENT.code()
                            && code != HttpResponseStatus.NOT_MODIFIED.code()
                            && HttpUtil.getContentLength(head, 0L) > 0;
            bodyLeft =
                    isPlain
                                    && !decoder.isContentAlwaysEmpty(head)
                                    && !HttpUtil.isTransferEncodingChunked(head)
                            ? HttpUtil.getContentLength(head, 0L)
                            : 0;
            // After an exception, some servers close the connection without announcing it.
            isReusable &=
                    HttpUtil.isKeepAlive(head)
                            && code != HttpResponseStatus.INTERNAL_SERVER_ERROR.code();
            listener.onHead(head);
        }
    }

    private void upgrade(final HttpResponse head) {
        if (!mayUpgrade
                || !head.headers()
                        .containsValue(HttpHeaderNames.UPGRADE, HttpHeaderValues.WEBSOCKET, true)) {
            breakOff("it switched to another protocol");
            return;
        }
        status = head.status().code();
        isReusable = false;
        channel.pipeline().remove(Encoder.class); // The decoder passes the further bytes on.
        listener.onHead(head);
    }

    private void end() {
        listener = null;
        // A server that responds early would take the rest of the body for the next request.
        if (!isReusable
                || !isSent
                || decoder.hasSurplus()
                || channel.bytesBeforeUnwritable()
                        < channel.config().getWriteBufferHighWaterMark()) {
            close();
        } else {
            setReading(true);
        }
    }

    @Override
    public void channelReadComplete(final ChannelHandlerContext context) {
        onReadComplete();
    }

    @Override
    public void onReadComplete() {
        if (listener != null) {
            if (status != 0) {
                final long nowNs = System.nanoTime();
                longestGapNs = partNs == 0 ? longestGapNs : Math.max(longestGapNs, nowNs - partNs);
                partNs = nowNs;
            }
            listener.onPause();
        } else if (isReusable && decoder.hasSurplus()) {
            close();
        }
    }

    @Override
    public void channelWritabilityChanged(final ChannelHandlerContext context) {
        onWritabilityChanged();
    }

    @Override
    public void onWritabilityChanged() {
        if (listener != null && carrier.isWritable()) {
            listener.onWritable();
        }
    }

    @Override
    public void channelInactive(final ChannelHandlerContext context) {
        onClosed();
    }

    @Override
    public void onClosed() {
        final Listener receiver = listener;
        if (receiver != null && isTunnel()) {
            listener = null;
            receiver.onContent(LastHttpContent.EMPTY_LAST_CONTENT);
            receiver.onEnd();
        } else if (receiver != null) {
            breakOff(isStream() ? "it reset the stream" : "it closed the connection");
        }
    }

    @Override
    public void exceptionCaught(final ChannelHandlerContext context, final Throwable cause) {
        breakOff("the connection failed: " + ServerDialer.explain(cause));
    }

    private void breakOff(final String reason) {
        final Listener broken = listener;
        close();
        if (broken != null) {
            broken.onBroken(reason);
        }
    }

    /** Writes the target's bytes as they came, where Netty would encode them in UTF-8 again. */
    private static final class Encoder extends HttpRequestEncoder {

        @Override
        protected void encodeInitialLine(final ByteBuf to, final HttpRequest request) {
            ByteBufUtil.copy(request.method().asciiName(), to);
            to.writeByte(' ').writeCharSequence(request.uri(), CharsetUtil.ISO_8859_1);
            to.writeCharSequence(VERSION, CharsetUtil.US_ASCII);
        }
    }

    private final class Decoder extends HttpResponseDecoder {
        /** What is missing of a body of which Netty has not seen all parts; else 0. */
        long left;

        Decoder() {
            super(
                    new HttpDecoderConfig()
                            // Netty counts a header without its line end, so a passed head can be
                            // half as long again.
                            .setMaxHeaderSize(PassThrough.MAX_HEAD / 2)
                            .setMaxChunkSize(Integer.MAX_VALUE)
                            // The response is re-encoded, so no caller sees these irregularities.
                            .setStrictLineParsing(false)
                            .setAllowDuplicateContentLengths(true));
        }

        @Override
        protected void decode(
                final ChannelHandlerContext context, final ByteBuf in, final List<Object> out)
                throws Exception {
            if (left == 0) {
                super.decode(context, in, out);
                return;
            }
            final ByteBuf part = in.readRetainedSlice((int) Math.min(left, in.readableBytes()));
            left -= part.readableBytes();
            if (left > 0) {
                out.add(new DefaultHttpContent(part));
            } else {
                out.add(new DefaultLastHttpContent(part, EmptyHttpHeaders.INSTANCE));
                reset();
            }
        }

        /** Bytes after the end of a response would be taken for the beginning of the next. */
        boolean hasSurplus() {
            return actualReadableBytes() > 0;
        }

        @Override
        protected boolean isContentAlwaysEmpty(final HttpMessage message) {
            // Netty takes a 101 without Sec-WebSocket-Accept for an obsolete handshake with a body.
            return isHeadRequest
                    || ((HttpResponse) message).status().code() < HttpResponseStatus.OK.code()
                    || super.isContentAlwaysEmpty(message);
        }
    }
}
