package io.berth.isolation;

import io.netty.channel.unix.FileDescriptor;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.concurrent.locks.LockSupport;

/**
 * A guest's output on Linux. A guest can open its own pipe and read bytes back, after which the
 * JDK's stream would block on bytes that it reported as available, stalling the thread that serves
 * all guests. This stream buffers every byte that it reports.
 */
final class OutputPipe extends InputStream {
    private static final int PIPE_BYTES = 64 << 10;
    private static final long POLL_NS = 100_000;
    private static final ByteBuffer SCRATCH = ByteBuffer.allocateDirect(PIPE_BYTES);

    private final FileDescriptor pipe;
    private ByteBuffer held = ByteBuffer.allocate(0);

    OutputPipe() throws IOException {
        final FileDescriptor[] ends = FileDescriptor.pipe();
        pipe = ends[0];
        ends[1].close();
        // Lets a guest that runs as another user open /dev/stdout.
        file().setWritable(true, false);
    }

    /** Returns the path of the pipe's write end. Unlike the read end, it is blocking. */
    File file() {
        return new File("/proc/self/fd/" + pipe.intValue());
    }

    @Override
    public synchronized int available() throws IOException {
        if (held.remaining() < PIPE_BYTES) {
            fetch();
        }
        return held.remaining();
    }

    private void fetch() throws IOException {
        synchronized (SCRATCH) {
            final int count = pipe.isOpen() ? pipe.read(SCRATCH, 0, PIPE_BYTES) : 0;
            if (count > 0) {
                held =
                        ByteBuffer.allocate(held.remaining() + count)
                                .put(held)
                                .put(SCRATCH.slice(0, count))
                                .flip();
            }
        }
    }

    @Override
    public int read() throws IOException {
        final byte[] one = new byte[1];
        return read(one, 0, 1) < 0 ? -1 : one[0] & 0xFF;
    }

    @Override
    public int read(final byte[] into, final int offset, final int length) throws IOException {
        int count = 0;
        while (length > 0 && count == 0) {
            count = take(into, offset, length);
            LockSupport.parkNanos(count == 0 ? POLL_NS : 0);
        }
        return count;
    }

    private synchronized int take(final byte[] into, final int offset, final int length)
            throws IOException {
        if (!held.hasRemaining() && available() == 0) {
            return pipe.isOpen() ? 0 : -1;
        }
        final int count = Math.min(length, held.remaining());
        held.get(into, offset, count);
        return count;
    }

    /** Closes the pipe. Output written so far can still be read. */
    synchronized void seal() {
        try {
            fetch();
            pipe.close();
        } catch (final IOException ignored) {
            // Reading and closing an open pipe do not fail.
        }
    }
}
