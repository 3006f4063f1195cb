package io.berth.transport;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.util.Iterator;
import java.util.Map;

/**
 * Builds the status line and headers of an HTTP message in a builder that each thread reuses, so
 * that it need not grow for each message. A thread can build one head at a time.
 */
public final class HttpHeads {
    private static final int KEPT_CAPACITY = 2 << 10;
    private static final ThreadLocal<StringBuilder> LINES =
            ThreadLocal.withInitial(() -> new StringBuilder(KEPT_CAPACITY));

    private HttpHeads() {}

    /** Returns this thread's builder, empty. */
    public static StringBuilder begin() {
        final StringBuilder lines = LINES.get();
        lines.setLength(0);
        return lines;
    }

    /** Adds the headers to a first line that ends in CRLF, and then ends the head. */
    public static byte[] end(
            final StringBuilder line,
            final Iterator<Map.Entry<CharSequence, CharSequence>> headers) {
        while (headers.hasNext()) {
            final Map.Entry<CharSequence, CharSequence> header = headers.next();
            line.append(header.getKey().toString())
                    .append(": ")
                    .append(header.getValue().toString())
                    .append("\r\n");
        }
        return end(line);
    }

    /** Adds the blank line to lines that each end in CRLF, and encodes them in ISO 8859-1. */
    public static byte[] end(final StringBuilder lines) {
        lines.append("\r\n");
        if (lines.capacity() > KEPT_CAPACITY) {
            LINES.remove();
        }
        return lines.toString().getBytes(ISO_8859_1);
    }
}
