package io.berth.worker.logs;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import org.agrona.ExpandableArrayBuffer;

/**
 * The log of one function, whatever the number of its sandboxes here. Lines are written in batches,
 * and a token bucket bounds them. Any thread. The lock of the file is taken before that of this.
 */
final class FunctionLog {
    static final long BURST_BYTES = 8 << 20;
    static final long BYTES_PER_MS = 1_000;

    /** Notes may overdraw by this. Output goes on when there is as much again. */
    private static final long MARGIN_BYTES = 256 << 10;

    /** A batch of such a part of a file is handed to the writer without delay. */
    private static final int BATCHES_PER_FILE = 16;

    /** Guarded by {@link FunctionLogs}. */
    int users;

    private final RotatingFile file;
    private final LogClock clock;
    private final LogWriter writer;
    private final Queue<ByteBuffer> fullBatches = new ArrayDeque<>();
    private final LineFormat format = new LineFormat();
    private ExpandableArrayBuffer batch;
    private int batchLength;
    private long allowance = BURST_BYTES;
    private long refilledMs;
    private long leftOut;
    private boolean isDiskSlow;

    FunctionLog(final RotatingFile file, final LogClock clock, final LogWriter writer) {
        this.file = file;
        this.clock = clock;
        this.writer = writer;
    }

    synchronized boolean takesOutput() {
        return hasRoom() && refill() > (leftOut == 0 ? 0 : MARGIN_BYTES);
    }

    synchronized boolean takesNotes() {
        return hasRoom() && refill() > -MARGIN_BYTES;
    }

    /** Behind a slow disk, only the functions that print much lose lines. */
    private boolean hasRoom() {
        return fullBatches.isEmpty() || !writer.isOverloaded();
    }

    private long refill() {
        final long nowMs = clock.nowMs();
        allowance =
                Math.min(BURST_BYTES, allowance + Math.max(0, nowMs - refilledMs) * BYTES_PER_MS);
        refilledMs = nowMs;
        return allowance;
    }

    synchronized void leaveOut(final long bytes) {
        leftOut += bytes;
        isDiskSlow |= bytes > 0 && !hasRoom();
    }

    synchronized void tellLeftOut() {
        if (leftOut > 0) {
            final byte[] text =
                    ("berth: "
                                    + leftOut
                                    + " bytes left out: "
                                    + (isDiskSlow
                                            ? "the disk of the worker is too slow"
                                            : "the function prints more than 1 MB a second"))
                            .getBytes(StandardCharsets.US_ASCII);
            leftOut = 0;
            isDiskSlow = false;
            add(LineFormat.NO_CALL, text, text.length);
        }
    }

    /** One line. */
    synchronized void append(final byte[] label, final byte[] text, final int textLength) {
        final boolean endsWithReturn = textLength > 0 && text[textLength - 1] == '\r';
        add(label, text, textLength - (endsWithReturn ? 1 : 0));
        if (batchLength >= file.maxBytes() / BATCHES_PER_FILE) {
            closeBatch();
            writer.now(this::flush);
        }
    }

    private synchronized void closeBatch() {
        if (batch != null) {
            fullBatches.add(ByteBuffer.wrap(batch.byteArray(), 0, batchLength));
            writer.countPending(batch.capacity());
            batch = null;
            batchLength = 0;
        }
    }

    private synchronized ByteBuffer nextBatch() {
        return fullBatches.poll();
    }

    private void add(final byte[] label, final byte[] text, final int textLength) {
        tellLeftOut();
        if (batch == null) {
            writer.soon(this::flush);
            batch = new ExpandableArrayBuffer();
        }
        int at = batchLength;
        at += batch.putStringWithoutLengthAscii(at, format.time(clock.nowMs()));
        batch.putBytes(at, label);
        at += label.length;
        at = ControlPictures.encode(text, textLength, batch, at);
        batch.putByte(at++, (byte) '\n');
        allowance -= at - batchLength;
        batchLength = at;
    }

    void flush() {
        synchronized (file) {
            closeBatch();
            for (ByteBuffer lines = nextBatch(); lines != null; lines = nextBatch()) {
                try {
                    file.append(lines.array(), lines.limit());
                } catch (final IOException ignored) { // A full disk must not end a function.
                } finally {
                    writer.countPending(-lines.capacity());
                }
            }
        }
    }

    /** Its files with all lines so far, the newer one first; to be closed. */
    List<LinesBackwards> read() throws IOException {
        synchronized (file) {
            flush();
            return file.read();
        }
    }
}
