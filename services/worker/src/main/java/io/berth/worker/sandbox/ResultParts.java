package io.berth.worker.sandbox;

import io.berth.wire.PayloadLimits;
import io.berth.wire.ResultAttributes;
import io.berth.worker.protocol.SandboxListener;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.Objects;
import java.util.function.LongConsumer;

/**
 * Buffers a streamed result for the worker's thread. All writes until that thread's next poll are
 * merged into one part, so that small writes do not each cost a notice. Thread safe.
 */
public final class ResultParts extends NoticeQueue.Notice {
    private final Run run;
    private final NoticeQueue notices;
    private final String contentType;
    private final Runnable onRoom;
    private boolean isTypeTold;
    private ByteArrayOutputStream undelivered;
    private int untaken;
    private boolean isClosed;

    ResultParts(
            final Run run,
            final NoticeQueue notices,
            final String contentType,
            final Runnable onRoom) {
        this.run = run;
        this.notices = notices;
        this.contentType = contentType;
        this.onRoom = onRoom;
    }

    String contentType() {
        return contentType;
    }

    /** Returns whether the buffer is full, so that the function must pause. */
    public synchronized boolean isFull() {
        return untaken >= PayloadLimits.WINDOW;
    }

    /** Appends bytes without blocking, even if the buffer is full. */
    public synchronized void add(final byte[] bytes, final int offset, final int length) {
        if (length == 0) {
            return;
        }
        untaken += length;
        if (undelivered == null) {
            undelivered = new ByteArrayOutputStream(length);
            notices.add(this);
        }
        undelivered.write(bytes, offset, length);
    }

    /** Appends bytes, blocking while the buffer is full. */
    synchronized void write(final byte[] bytes, final int offset, final int length)
            throws IOException {
        Objects.checkFromIndexSize(offset, length, bytes.length);
        for (int at = 0; at < length; at += PayloadLimits.INLINE) {
            awaitRoom();
            add(bytes, offset + at, Math.min(length - at, PayloadLimits.INLINE));
        }
    }

    private void awaitRoom() throws IOException {
        try {
            while (isFull() && !isClosed) {
                wait();
            }
        } catch (final InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
        if (Thread.currentThread().isInterrupted()) {
            throw new InterruptedIOException("the invocation was interrupted");
        }
        if (isClosed) {
            throw new IOException("the invocation has ended");
        }
    }

    synchronized void taken(final int bytes) {
        final boolean wasFull = isFull();
        untaken -= bytes;
        if (wasFull && !isFull()) {
            notifyAll();
            onRoom.run();
        }
    }

    synchronized void close() {
        isClosed = true;
        notifyAll();
    }

    private synchronized ByteArrayOutputStream takeUndelivered() {
        final ByteArrayOutputStream part = undelivered;
        undelivered = null;
        return part;
    }

    @Override
    void deliver(final long nowNs, final SandboxListener listener, final LongConsumer gone) {
        if (!isTypeTold) {
            isTypeTold = true;
            listener.onResultAttributes(
                    run.sandboxId,
                    run.slot,
                    run.token,
                    new ResultAttributes(contentType, "", RunLog.NO_TAIL));
        }
        listener.onResultPart(
                nowNs, run.sandboxId, run.slot, run.token, takeUndelivered().toByteArray());
    }
}
