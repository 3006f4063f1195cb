package io.berth.client;

import io.berth.wire.PayloadLimits;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.util.Objects;
import org.agrona.DirectBuffer;

/**
 * A result that is streamed as the function writes it. Read it as an {@link InputStream}, or
 * without blocking through {@link #onReady} and {@link #poll}. At most 256 KiB are buffered, after
 * which a slow reader holds the function back. All methods are thread-safe.
 *
 * <p>A stream is never silently truncated: unless the function returned and all its bytes arrived,
 * {@link #read} throws after the last byte, and {@link #result} gives the reason.
 */
public final class ResultStream extends InputStream {
    private static final byte[] EMPTY = new byte[0];

    private final InvocationFuture result;
    private final Runnable hasRoom;
    private final Object lock = new Object();
    private byte[] bytes = EMPTY;
    private int start;
    private int end;
    private boolean isClosed;
    private volatile String contentType = "";
    private volatile int version;
    private volatile Runnable listener = () -> {};

    /** {@code hasRoom} wakes the client, which may be waiting for the reader to catch up. */
    ResultStream(final InvocationFuture result, final Runnable hasRoom) {
        this.result = result;
        this.hasRoom = hasRoom;
        result.whenComplete((ended, cancelled) -> signal());
    }

    /** Returns a stream that replays the stored bytes of a finished call. */
    public static ResultStream of(final byte[] written, final InvocationResult end) {
        final ResultStream stream = new ResultStream(InvocationFuture.of(end), () -> {});
        stream.begin(end.attributes().contentType(), end.version());
        stream.bytes = written;
        stream.end = written.length;
        return stream;
    }

    /**
     * Returns the outcome. It completes only after the last byte has arrived, so read first. Its
     * payload is empty, or the text of a function error, which may occur mid-stream.
     */
    public InvocationFuture result() {
        return result;
    }

    /**
     * Returns the type that the function set, or empty. Known from the first byte or the outcome.
     */
    public String contentType() {
        return contentType;
    }

    /** Returns the published version that runs, or 0 for $LATEST. Known from the first byte. */
    public int version() {
        return version;
    }

    /**
     * Runs {@code ready} once now, and then on the client's thread whenever bytes or the outcome
     * arrive. It must be short.
     */
    public void onReady(final Runnable ready) {
        listener = ready;
        ready.run();
    }

    /** Removes and returns all buffered bytes, possibly none. Never blocks. */
    public byte[] poll() {
        synchronized (lock) {
            final byte[] part = start == end ? EMPTY : new byte[end - start];
            take(part, 0, part.length);
            return part;
        }
    }

    /** Whether the call has finished, successfully or not, and every byte has been read. */
    public boolean isEnded() {
        return result.isDone() && available() == 0;
    }

    @Override
    public int available() {
        synchronized (lock) {
            return end - start;
        }
    }

    @Override
    public int read() throws IOException {
        final byte[] one = new byte[1];
        return read(one, 0, 1) < 0 ? -1 : one[0] & 0xFF;
    }

    /**
     * @throws IOException if the call has failed; its cause is the {@link InvocationException}.
     */
    @Override
    public int read(final byte[] into, final int offset, final int length) throws IOException {
        Objects.checkFromIndexSize(offset, length, into.length);
        synchronized (lock) {
            while (length > 0 && start == end && !isClosed && !result.isDone()) {
                result.beforeWait();
                await();
            }
            if (isClosed || result.isCompletedExceptionally()) {
                throw new IOException("the stream is closed");
            }
            if (length == 0 || start < end) {
                return take(into, offset, Math.min(length, end - start));
            }
        }
        if (result.join().isOk()) {
            return -1;
        }
        final InvocationException failure = new InvocationException(result.join());
        throw new IOException(failure.getMessage(), failure);
    }

    /** Discards unread bytes, and cancels the call unless it has finished. */
    @Override
    public void close() {
        result.requestCancel();
        synchronized (lock) {
            isClosed = true;
            poll();
            lock.notifyAll();
        }
    }

    void begin(final String type, final int published) {
        version = published;
        contentType = type;
    }

    void add(final DirectBuffer buffer, final int offset, final int length) {
        synchronized (lock) {
            if (isClosed) {
                return;
            }
            makeRoom(length);
            buffer.getBytes(offset, bytes, end, length);
            end += length;
        }
        signal();
    }

    private void makeRoom(final int length) {
        if (end + length > bytes.length) {
            final int wanted = 2 * (end - start) + length;
            final byte[] room = wanted > bytes.length ? new byte[wanted] : bytes;
            System.arraycopy(bytes, start, room, 0, end - start);
            bytes = room;
            end -= start;
            start = 0;
        }
    }

    private int take(final byte[] into, final int offset, final int length) {
        if (length > 0) {
            System.arraycopy(bytes, start, into, offset, length);
            start += length;
            if (end - start + length >= PayloadLimits.WINDOW / 4) {
                hasRoom.run();
            }
        }
        return length;
    }

    private void await() throws InterruptedIOException {
        try {
            lock.wait();
        } catch (final InterruptedException ex) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted while waiting for the result");
        }
    }

    private void signal() {
        synchronized (lock) {
            lock.notifyAll();
        }
        listener.run();
    }
}
