package io.berth.worker.output;

import io.berth.worker.logs.LineFormat;
import java.util.Arrays;
import java.util.function.ObjIntConsumer;

/** Splits a stream of output into lines, and passes on those of a log level. One thread. */
public final class LineFilter {
    private static final int USUAL_BYTES = 256;

    private final LogLevel lowest;
    private final ObjIntConsumer<byte[]> lines;
    private byte[] line = new byte[USUAL_BYTES];
    private int length;

    /** The level of a long line whose start has been handled, or null at the start of a line. */
    private LogLevel continued;

    /**
     * @param lines receives a buffer and the length of the line in it, which includes a line feed.
     *     A line above 64 KiB comes in pieces.
     */
    public LineFilter(final LogLevel lowest, final ObjIntConsumer<byte[]> lines) {
        this.lowest = lowest;
        this.lines = lines;
    }

    /** Takes output that may be cut anywhere. */
    public void write(final byte[] bytes) {
        for (final byte next : bytes) {
            if (next == '\n') {
                endLine();
                continue;
            }
            if (!LineFormat.fits(length, next)) {
                continued = pass();
            }
            add(next);
        }
    }

    /** Ends the current line, if it has begun. */
    public void flush() {
        if (length > 0) {
            endLine();
        }
    }

    private void endLine() {
        pass();
        continued = null;
    }

    private LogLevel pass() {
        final LogLevel level =
                continued != null || lowest == LogLevel.TRACE
                        ? continued
                        : LogLevel.ofLine(line, length);
        if (level == null || level.isAtLeast(lowest)) {
            add((byte) '\n');
            lines.accept(line, length);
        }
        length = 0;
        return level;
    }

    private void add(final byte next) {
        if (length == line.length) {
            line = Arrays.copyOf(line, 2 * length);
        }
        line[length++] = next;
    }
}
