package io.berth.transport;

import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelOutboundBuffer;
import io.netty.channel.ChannelOutboundInvoker;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.channel.unix.Socket;
import io.netty.util.concurrent.FastThreadLocal;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Writes short messages directly to a Netty channel's socket. That avoids a pooled buffer, a queue
 * entry and a promise, which together cost about as much as the system call. Bytes that the socket
 * does not accept immediately go through the channel.
 */
public final class ShortWrites {
    /** The longest message that is written directly. */
    public static final int MAX_BYTES = 128 << 10;

    /** Up to this length, copying a buffer into an array costs less than the pipeline does. */
    public static final int MAX_COPIED = 4 << 10;

    private static final FastThreadLocal<UnsafeBuffer> SCRATCH =
            new FastThreadLocal<>() {
                @Override
                protected UnsafeBuffer initialValue() {
                    return new UnsafeBuffer(ByteBuffer.allocateDirect(MAX_BYTES));
                }
            };

    private ShortWrites() {}

    /**
     * Writes the parts after all earlier writes. Must be called on the channel's event loop.
     *
     * @param out the channel, or a place in its pipeline from which bytes pass unchanged.
     * @param parts arrays that must not change until the future completes; the list may.
     */
    public static ChannelFuture writeAndFlush(
            final Channel channel, final ChannelOutboundInvoker out, final List<byte[]> parts) {
        int length = 0;
        for (int i = 0; i < parts.size(); i++) {
            length += parts.get(i).length;
        }
        final int sent = length <= MAX_BYTES ? send(channel, parts) : 0;
        return sent == length
                ? channel.newSucceededFuture()
                : out.writeAndFlush(
                        Unpooled.wrappedBuffer(parts.toArray(byte[][]::new)).skipBytes(sent));
    }

    /** Returns how many bytes the socket has taken. */
    private static int send(final Channel channel, final List<byte[]> parts) {
        if (!(channel instanceof final EpollSocketChannel epoll) || !epoll.isActive()) {
            return 0;
        }
        final ChannelOutboundBuffer queued = epoll.unsafe().outboundBuffer();
        if (queued == null || queued.totalPendingWriteBytes() > 0) {
            return 0;
        }
        final UnsafeBuffer scratch = SCRATCH.get();
        int length = 0;
        for (int i = 0; i < parts.size(); i++) {
            scratch.putBytes(length, parts.get(i));
            length += parts.get(i).length;
        }
        try {
            return ((Socket) epoll.fd()).sendAddress(scratch.addressOffset(), 0, length);
        } catch (final IOException broken) {
            return 0; // The channel's own write fails too, and closes the channel.
        }
    }
}
