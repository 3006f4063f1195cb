package io.berth.worker.forward;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.berth.upstream.HopHeaders;
import io.berth.upstream.RequestWriter;
import io.berth.wire.PassThrough;
import io.berth.worker.sandbox.Run;
import io.netty.handler.codec.http.DefaultHttpHeaders;
import io.netty.handler.codec.http.FullHttpRequest;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpMethod;
import java.util.Arrays;

/** Reads the requests that front ends pass through a worker. Any caller can send such a payload. */
final class PassedRequests {
    private static final String CRLF = "\r\n";

    private PassedRequests() {}

    /**
     * Returns the request that a payload holds as {@link PassThrough} describes, or null if it is
     * invalid.
     */
    static FullHttpRequest read(final byte[] payload, final RequestWriter writer) {
        final int end = PassThrough.endOfHead(payload);
        if (end < 0) {
            return null;
        }
        final String[] lines = new String(payload, 1, end - 1, ISO_8859_1).split(CRLF);
        final String[] words = lines.length == 0 ? lines : lines[0].split(" ", 2);
        try {
            final HttpHeaders headers = headersOf(lines);
            return words.length < 2 || headers == null || !words[0].equals(words[0].trim())
                    ? null
                    : (FullHttpRequest)
                            writer.passed(
                                    HttpMethod.valueOf(words[0]),
                                    words[1],
                                    headers,
                                    Arrays.copyOfRange(payload, end, payload.length));
        } catch (final IllegalArgumentException notHttp) {
            return null;
        }
    }

    /** Returns the request for an Invoke, or null if it names a path that is invalid. */
    static FullHttpRequest invoke(final byte[] payload, final RequestWriter writer, final Run run) {
        final String traceId = run.attributes().traceId();
        if (!PassThrough.hasPath(payload)) {
            return writer.invoke("", payload, run.requestId(), traceId);
        }
        int end = 1;
        while (end < payload.length && payload[end] != '\n') {
            end++;
        }
        return end == payload.length
                ? null
                : writer.invoke(
                        new String(payload, 1, end - 1, ISO_8859_1),
                        Arrays.copyOfRange(payload, end + 1, payload.length),
                        run.requestId(),
                        traceId);
    }

    /** Returns null if a line is no header, or one that only the worker may set. */
    private static HttpHeaders headersOf(final String[] lines) {
        final HttpHeaders headers = new DefaultHttpHeaders();
        for (int i = 1; i < lines.length; i++) {
            final int colon = lines[i].indexOf(':');
            if (colon < 1) {
                return null;
            }
            headers.add(lines[i].substring(0, colon), lines[i].substring(colon + 1).stripLeading());
        }
        HopHeaders.removeFrom(headers.remove(HttpHeaderNames.CONTENT_LENGTH));
        return headers.size() == lines.length - 1 ? headers : null;
    }
}
