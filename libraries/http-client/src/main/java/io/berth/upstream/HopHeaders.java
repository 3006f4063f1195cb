package io.berth.upstream;

import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaderValues;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.util.AsciiString;
import java.util.Iterator;
import java.util.List;
import java.util.stream.Stream;

/** The headers that belong to one connection, which a proxy must not pass on (RFC 9110, 7.6.1). */
public final class HopHeaders {
    private static final AsciiString[] NAMES =
            Stream.of(
                            "connection",
                            "keep-alive",
                            "proxy-connection",
                            "proxy-authorization",
                            "te",
                            "transfer-encoding",
                            "upgrade",
                            "expect")
                    .map(AsciiString::cached)
                    .toArray(AsciiString[]::new);

    private HopHeaders() {}

    /** Removes them, and those that the header Connection names. */
    public static void removeFrom(final HttpHeaders headers) {
        for (final String line :
                namesOthers(headers)
                        ? headers.getAll(HttpHeaderNames.CONNECTION)
                        : List.<String>of()) {
            for (final String name : line.split(",")) {
                // Without its length, a body would be taken for the next message.
                if (!HttpHeaderNames.CONTENT_LENGTH.contentEqualsIgnoreCase(name.strip())) {
                    headers.remove(name.strip());
                }
            }
        }
        for (final AsciiString name : NAMES) {
            headers.remove(name);
        }
    }

    private static boolean namesOthers(final HttpHeaders headers) {
        final Iterator<? extends CharSequence> lines =
                headers.valueCharSequenceIterator(HttpHeaderNames.CONNECTION);
        return lines.hasNext()
                && (!HttpHeaderValues.KEEP_ALIVE.contentEqualsIgnoreCase(lines.next())
                        || lines.hasNext());
    }
}
