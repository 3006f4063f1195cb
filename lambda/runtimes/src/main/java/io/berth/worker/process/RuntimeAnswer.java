package io.berth.worker.process;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.berth.transport.HttpHeads;

/**
 * An encoded HTTP response of the Runtime API.
 *
 * @param head the status line and headers, including the blank line.
 * @param isLast whether the connection closes after this response.
 */
record RuntimeAnswer(byte[] head, byte[] body, boolean isLast) {
    /**
     * @param lines the status line and the headers, each ending in CRLF.
     */
    static RuntimeAnswer of(final StringBuilder lines, final byte[] body) {
        return new RuntimeAnswer(HttpHeads.end(lines), body, false);
    }

    /** Returns the same response as the last one of its connection. */
    RuntimeAnswer asLast() {
        final String lines = new String(head, 0, head.length - 2, ISO_8859_1);
        return new RuntimeAnswer(
                (lines + "connection: close\r\n\r\n").getBytes(ISO_8859_1), body, true);
    }
}
