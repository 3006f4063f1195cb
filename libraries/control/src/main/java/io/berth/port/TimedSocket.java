package io.berth.port;

import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.agrona.CloseHelper;

/** An accepted connection with the timeouts of a control port. Only closing is thread-safe. */
final class TimedSocket implements AutoCloseable {
    private static final Duration REQUEST = Duration.ofSeconds(10);
    private static final Duration IDLE = Duration.ofSeconds(30);
    private static final Duration STALL = Duration.ofMinutes(2);
    private static final Duration RESPONSE = Duration.ofDays(1);
    private static final int PIECE = 64 << 10;

    private final Socket socket;
    private final Duration stall;
    private volatile long deadlineNs;

    /** What a deferred response waits for, during which no thread uses the socket; or null. */
    private volatile CompletableFuture<?> awaited;

    TimedSocket(final Socket socket) {
        this(socket, STALL);
    }

    TimedSocket(final Socket socket, final Duration stall) {
        this.socket = socket;
        this.stall = stall;
        allow(REQUEST);
    }

    Socket socket() {
        return socket;
    }

    /** Waits for the first byte of another request, and returns false if the client has left. */
    boolean awaitRequest(final InputStream in) throws IOException {
        allow(IDLE);
        in.mark(1);
        final boolean hasMore = in.read() >= 0;
        in.reset();
        allow(REQUEST);
        return hasMore;
    }

    void onRequestRead() {
        allow(RESPONSE);
    }

    /** Returns a stream whose writes fail if the client stops reading. */
    OutputStream guard(final OutputStream to) {
        return new FilterOutputStream(to) {
            @Override
            public void write(final byte[] bytes, final int offset, final int length)
                    throws IOException {
                final long beforeNs = deadlineNs;
                for (int done = 0; done < length; done += PIECE) {
                    allow(stall);
                    out.write(bytes, offset + done, Math.min(PIECE, length - done));
                }
                deadlineNs = beforeNs;
            }
        };
    }

    private void allow(final Duration limit) {
        deadlineNs = System.nanoTime() + limit.toNanos();
    }

    CompletableFuture<?> awaited() {
        return awaited;
    }

    synchronized void awaited(final CompletableFuture<?> future) {
        awaited = future;
    }

    void closeIfLateOrLeft() {
        if (System.nanoTime() - deadlineNs > 0 || hasLeft()) {
            close();
        }
    }

    /** A client that waits for its response sends nothing, except to end TLS. */
    private synchronized boolean hasLeft() {
        if (awaited == null) {
            return false;
        }
        try {
            final SocketChannel channel = socket.getChannel();
            channel.configureBlocking(false);
            final int count = channel.read(ByteBuffer.allocate(1));
            channel.configureBlocking(true);
            return count != 0;
        } catch (final IOException broken) {
            return true;
        }
    }

    /** Closes the socket below TLS, which never blocks. HTTP's framing reveals a truncation. */
    @Override
    public void close() {
        CloseHelper.quietClose(socket);
        final CompletableFuture<?> abandoned = awaited;
        if (abandoned != null) {
            abandoned.cancel(false);
        }
    }
}
