package io.berth.upstream;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelOutboundBuffer;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.channel.epoll.Native;
import io.netty.channel.unix.FileDescriptor;
import io.netty.util.concurrent.FastThreadLocal;
import java.io.IOException;
import java.nio.ByteBuffer;

/**
 * Moves bytes between two sockets within the kernel, as splice(2) describes. Each event loop has
 * one pipe for that, which it always leaves empty. Netty's own splicing would keep a pipe for each
 * connection, and cannot be cancelled.
 */
final class Splicer {
    /** What a pipe holds. For less, its two system calls cost more than copying does. */
    static final int PIPE_BYTES = 64 << 10;

    /** Other connections get their turn after this much. */
    private static final int MAX_BYTES = 16 * PIPE_BYTES;

    private static final FastThreadLocal<FileDescriptor[]> PIPES =
            new FastThreadLocal<>() {
                @Override
                protected void onRemoval(final FileDescriptor[] pipe) throws IOException {
                    pipe[0].close();
                    pipe[1].close();
                }
            };

    private Splicer() {}

    /**
     * Moves what has arrived, up to a limit, unless earlier bytes still wait to be written. Returns
     * how many bytes it has taken. Failures are left for the channels' own reads and writes to
     * find.
     */
    static int move(final Channel from, final Channel to, final long limit) {
        int moved = 0;
        if (from instanceof final EpollSocketChannel source
                && to instanceof final EpollSocketChannel target) {
            final long most = Math.min(limit, MAX_BYTES);
            int taken = 1;
            while (taken > 0 && moved < most && source.isActive() && isDrained(target)) {
                taken = take(source, most - moved);
                moved += taken;
                give(target, taken);
            }
        }
        return moved;
    }

    private static boolean isDrained(final Channel target) {
        final ChannelOutboundBuffer queued = target.unsafe().outboundBuffer();
        return target.isActive() && queued != null && queued.totalPendingWriteBytes() == 0;
    }

    private static int take(final EpollSocketChannel source, final long most) {
        try {
            if (!PIPES.isSet()) {
                PIPES.set(FileDescriptor.pipe());
            }
            return Native.splice(source.fd().intValue(), -1, PIPES.get()[1].intValue(), -1, most);
        } catch (final IOException brokenOrNoDescriptor) {
            return 0;
        }
    }

    private static void give(final EpollSocketChannel target, final int length) {
        int left = length;
        try {
            left -=
                    left == 0
                            ? 0
                            : Native.splice(
                                    PIPES.get()[0].intValue(),
                                    -1,
                                    target.fd().intValue(),
                                    -1,
                                    left);
        } catch (final IOException broken) {
            // The write below fails too.
        }
        if (left > 0) {
            queue(target, left);
        }
    }

    /** Hands the channel what its socket had no room for. */
    private static void queue(final EpollSocketChannel target, final int length) {
        boolean isEmptied = false;
        try {
            final ByteBuf rest = target.alloc().directBuffer(length);
            try {
                final ByteBuffer room = rest.nioBuffer(0, length);
                isEmptied = PIPES.get()[0].read(room, room.position(), room.limit()) == length;
                if (isEmptied) {
                    target.pipeline()
                            .firstContext()
                            .writeAndFlush(rest.writerIndex(length).retain(), target.voidPromise());
                }
            } finally {
                rest.release();
            }
        } catch (final IOException failure) {
            // The response is cut off below.
        } finally {
            if (!isEmptied) {
                // The bytes must never reach another caller.
                PIPES.remove();
                target.close();
            }
        }
    }
}
