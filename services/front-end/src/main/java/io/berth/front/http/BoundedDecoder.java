package io.berth.front.http;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.handler.codec.http.HttpDecoderConfig;
import io.netty.handler.codec.http.HttpRequestDecoder;

/**
 * Decodes a connection's requests and limits the input buffered while reading is paused. When a
 * client half-closes, the epoll transport reads all pending data, which must not fill the heap.
 */
final class BoundedDecoder extends HttpRequestDecoder {
    private static final int MAX_LINE = 16 << 10;
    private static final int MAX_HEADERS = 16 << 10;

    /** The bytes tolerated after reading is paused, since a few reads may still be in flight. */
    static final int MAX_UNASKED_BYTES = 256 << 10;

    private int unaskedBytes;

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
        } else {
            super.channelRead(context, bytes);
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
