package io.berth.upstream;

import io.berth.transport.ShortWrites;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import java.util.function.BooleanSupplier;

/**
 * Copies small frames of HTTP/2 into one buffer, and reports them as written. A socket would queue
 * and track each of them, of which a response has about four.
 */
final class FrameBatcher extends ChannelOutboundHandlerAdapter {
    /** The most that one record of TLS holds. */
    private static final int BATCH = 16 << 10;

    private final BooleanSupplier closesGracefully;

    /** Null while nothing waits. */
    private ByteBuf batch;

    FrameBatcher(final BooleanSupplier closesGracefully) {
        this.closesGracefully = closesGracefully;
    }

    @Override
    public void write(
            final ChannelHandlerContext context, final Object frame, final ChannelPromise promise) {
        final ByteBuf bytes = (ByteBuf) frame;
        // For a peer that does not read, the promises limit the streams and the control frames.
        if (bytes.readableBytes() > ShortWrites.MAX_COPIED || !context.channel().isWritable()) {
            queue(context);
            context.write(bytes, promise);
            return;
        }
        if (batch != null && batch.readableBytes() + bytes.readableBytes() > BATCH) {
            queue(context);
        }
        if (batch == null) {
            batch = context.alloc().ioBuffer(ShortWrites.MAX_COPIED / 4);
        }
        batch.writeBytes(bytes);
        bytes.release();
        promise.trySuccess();
    }

    private void queue(final ChannelHandlerContext context) {
        if (batch != null) {
            final ByteBuf full = batch;
            batch = null;
            context.write(full, context.voidPromise());
        }
    }

    @Override
    public void flush(final ChannelHandlerContext context) {
        queue(context);
        context.flush();
    }

    @Override
    public void close(final ChannelHandlerContext context, final ChannelPromise promise) {
        queue(context);
        final ChannelFuture written = context.writeAndFlush(Unpooled.EMPTY_BUFFER);
        if (closesGracefully.getAsBoolean()) {
            written.addListener(done -> context.close(promise));
        } else {
            context.close(promise);
        }
    }

    @Override
    public void handlerRemoved(final ChannelHandlerContext context) {
        if (batch != null) {
            batch.release();
            batch = null;
        }
    }
}
