package io.berth.worker.logs;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.Executor;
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

    /** Whoever prints such a part of a file before the writer comes has to write it. */
    private static final int BATCHES_PER_FILE = 16;

    /** Guarded by {@link FunctionLogs}. */
    int users;

    private final RotatingFile file;
    private final LogClock clock;
    private final Executor soon;
    private final LineFormat format = new LineFormat();
    private ExpandableArrayBuffer batch;
    private int batchLength;
    private long allowance = BURST_BYTES;
    private long refilledMs;
    private long leftOut;

    FunctionLog(final RotatingFile file, final LogClock clock, final Executor soon) {
        this.file = file;
        this.clock = clock;
        this.soon = soon;
    }

    synchronized boolean takesOutput() {
        return refill() > (leftOut == 0 ? 0 : MARGIN_BYTES);
    }

    synchronized boolean takesNotes() {
        return refill() > -MARGIN_BYTES;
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
    }

    synchronized void tellLeftOut() {
        if (leftOut > 0) {
            final byte[] text =
                    ("berth: "
                                    + leftOut
                                    + " bytes left out: the function prints more than 1 MB a second")
                            .getBytes(StandardCharsets.US_ASCII);
            leftOut = 0;
            add(LineFormat.NO_CALL, text, text.length);
        }
    }

    /** One line. */
    void append(final byte[] label, final byte[] text, final int textLength) {
        if (add(label, text, textLength) >= file.maxBytes() / BATCHES_PER_FILE) {
            flush();
        }
    }

    private synchronized int add(final byte[] label, final byte[] text, final int textLength) {
        tellLeftOut();
        if (batch == null) {
            soon.execute(this::flush);
            batch = new ExpandableArrayBuffer();
        }
        int at = batchLength;
        at += batch.putStringWithoutLengthAscii(at, format.time(clock.nowMs()));
        batch.putBytes(at, label);
        at += label.length;
        batch.putBytes(at, text, 0, textLength);
        at += textLength;
        batch.putByte(at++, (byte) '\n');
        allowance -= at - batchLength;
        batchLength = at;
        return at;
    }

    void flush() {
        synchronized (file) {
            final ExpandableArrayBuffer lines;
            final int length;
            synchronized (this) {
                lines = batch;
                length = batchLength;
                batch = null;
                batchLength = 0;
            }
            try {
                if (length > 0) {
                    file.append(lines.byteArray(), length);
                }
            } catch (final IOException ignored) {
                // A full disk must not end a function.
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
