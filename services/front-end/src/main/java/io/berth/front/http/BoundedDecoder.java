package io.berth.front.http;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.handler.codec.http.HttpDecoderConfig;
import io.netty.handler.codec.http.HttpRequestDecoder;
import io.netty.handler.codec.http2.Http2CodecUtil;
import java.util.List;

/**
 * Decodes a connection's requests and limits the input buffered while reading is paused. When a
 * client half-closes, the epoll transport reads all pending data, which must not fill the heap.
 */
final class BoundedDecoder extends HttpRequestDecoder {
    static final int MAX_LINE = 16 << 10;
    static final int MAX_HEADERS = 16 << 10;

    /** The bytes tolerated after reading is paused, since a few reads may still be in flight. */
    static final int MAX_UNASKED_BYTES = 256 << 10;

    private static final ByteBuf PREFACE = Http2CodecUtil.connectionPrefaceBuf();

    private int unaskedBytes;
    private boolean isHttp1;
    private boolean passesBytes;

    BoundedDecoder() {
        super(
                new HttpDecoderConfig()
                        .setMaxInitialLineLength(MAX_LINE)
                        .setMaxHeaderSize(MAX_HEADERS)
                        .setMaxChunkSize(MAX_UNASKED_BYTES));
    }

    @Override
    public void channelRead(final ChannelHandlerContext context, final Object message)
            throws Exception {
        final ByteBuf bytes = (ByteBuf) message;
        unaskedBytes =
                context.channel().config().isAutoRead() ? 0 : unaskedBytes + bytes.readableBytes();
        if (unaskedBytes > MAX_UNASKED_BYTES) {
            bytes.release();
            context.close();
        } else if (passesBytes) {
            context.fireChannelRead(bytes);
        } else {
            super.channelRead(context, bytes);
        }
    }

    /** Decodes nothing more, because the connection has become a WebSocket. */
    void passBytes() {
        passesBytes = true;
    }

    /** A client of HTTP/2 begins with its preface, with TLS and without. */
    @Override
    protected void decode(
            final ChannelHandlerContext context, final ByteBuf in, final List<Object> out)
            throws Exception {
        final int length = isHttp1 ? 0 : Math.min(in.readableBytes(), PREFACE.readableBytes());
        isHttp1 = isHttp1 || !ByteBufUtil.equals(PREFACE, 0, in, in.readerIndex(), length);
        if (isHttp1) {
            super.decode(context, in, out);
        } else if (length == PREFACE.readableBytes()) {
            context.pipeline().get(Connection.class).becomeHttp2();
        }
    }

    @Override
    public void userEventTriggered(final ChannelHandlerContext context, final Object event)
            throws Exception {
        if (event == ChannelInputShutdownEvent.INSTANCE) {
            // Skip the superclass, which would report a truncated request as an error.
            context.fireUserEventTriggered(event);
        } else {
            super.userEventTriggered(context, event);
        }
    }
}
