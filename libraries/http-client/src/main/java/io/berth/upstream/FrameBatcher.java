package io.berth.upstream;

import io.berth.transport.ShortWrites;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import java.nio.channels.ClosedChannelException;
import java.util.ArrayList;
import java.util.List;

/**
 * Copies small frames of HTTP/2 into one buffer. A socket would queue and track each of them, of
 * which a response has about four.
 */
final class FrameBatcher extends ChannelOutboundHandlerAdapter {
    /** The most that one record of TLS holds. */
    private static final int BATCH = 16 << 10;

    /** Null while nothing waits. */
    private ByteBuf batch;

    /**
     * They complete only after a flush, because a write from a listener would otherwise hang
     * Netty's flow controller.
     */
    private List<ChannelPromise> promises;

    @Override
    public void write(
            final ChannelHandlerContext context, final Object frame, final ChannelPromise promise) {
        final ByteBuf bytes = (ByteBuf) frame;
        if (bytes.readableBytes() > ShortWrites.MAX_COPIED) {
            queue(context);
            context.write(bytes, promise);
            return;
        }
        if (batch != null && batch.readableBytes() + bytes.readableBytes() > BATCH) {
            queue(context);
        }
        if (batch == null) {
            batch = context.alloc().ioBuffer(ShortWrites.MAX_COPIED / 4);
            promises = new ArrayList<>();
        }
        batch.writeBytes(bytes);
        bytes.release();
        promises.add(promise);
    }

    private void queue(final ChannelHandlerContext context) {
        if (batch != null) {
            final ByteBuf full = batch;
            final List<ChannelPromise> waiting = promises;
            batch = null;
            context.write(full).addListener(done -> complete(waiting, done.cause()));
        }
    }

    private static void complete(final List<ChannelPromise> waiting, final Throwable failure) {
        for (final ChannelPromise promise : waiting) {
            if (failure == null) {
                promise.trySuccess();
            } else {
                promise.tryFailure(failure);
            }
        }
    }

    @Override
    public void flush(final ChannelHandlerContext context) {
        queue(context);
        context.flush();
    }

    @Override
    public void handlerRemoved(final ChannelHandlerContext context) {
        if (batch != null) {
            batch.release();
            batch = null;
            complete(promises, new ClosedChannelException());
        }
    }
}
