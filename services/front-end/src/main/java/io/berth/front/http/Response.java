package io.berth.front.http;

import io.berth.json.Json;
import io.netty.handler.codec.http.DefaultHttpHeaders;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.util.AsciiString;
import java.util.regex.Pattern;

/** An HTTP response. Each instance is used for only one request. */
public final class Response {
    public static final String JSON = "application/json";
    public static final AsciiString REQUEST_ID = AsciiString.cached("x-amzn-RequestId");
    public static final AsciiString CALL_ID = AsciiString.cached("X-Berth-Call-Id");
    private static final byte[] NOTHING = {};
    private static final Pattern POSITIVE = Pattern.compile("[1-9]\\d{0,17}");

    private final int status;
    private final HttpHeaders headers;
    private final boolean isPassed;
    private final byte[] body;
    private Chunks chunks;

    private Response(
            final int status, final String contentType, final byte[] body, final Chunks chunks) {
        this.status = status;
        this.body = body;
        this.chunks = chunks;
        headers = new DefaultHttpHeaders();
        isPassed = false;
        if (contentType != null) {
            headers.set(HttpHeaderNames.CONTENT_TYPE, contentType);
        }
    }

    private Response(final int status, final HttpHeaders headers) {
        this.status = status;
        this.headers = headers;
        body = NOTHING;
        isPassed = true;
    }

    /** Creates the head of a server's response, whose body a {@link Passage} writes. */
    public static Response passed(final int status, final HttpHeaders headers) {
        return new Response(status, headers);
    }

    public boolean isPassed() {
        return isPassed;
    }

    /** Creates a response. A null {@code contentType} omits the Content-Type header. */
    public static Response of(final int status, final String contentType, final byte[] body) {
        return new Response(status, contentType, body, null);
    }

    public static Response empty(final int status) {
        return of(status, null, NOTHING);
    }

    /** Creates a JSON response from a tree, map, list or record. */
    public static Response json(final int status, final Object value) {
        return of(status, JSON, Json.bytes(value));
    }

    public static Response streamed(
            final int status, final String contentType, final Chunks chunks) {
        return new Response(status, contentType, NOTHING, chunks);
    }

    /**
     * Adds a header. The server overwrites Connection, Transfer-Encoding and, if it sends a body,
     * Content-Length (but see {@link #keepLength}).
     *
     * @throws IllegalArgumentException if HTTP does not allow the name or the value.
     */
    public Response header(final CharSequence name, final String value) {
        headers.add(name, value);
        return this;
    }

    /**
     * Lets a streamed body keep the Content-Length among its headers, if that is a positive number.
     */
    public Response keepLength() {
        final String stated = headers.get(HttpHeaderNames.CONTENT_LENGTH, "");
        if (chunks != null && POSITIVE.matcher(stated).matches()) {
            chunks = new CountedChunks(chunks, Long.parseLong(stated));
        }
        return this;
    }

    public int status() {
        return status;
    }

    /** Returns false for the statuses whose responses end after the headers. */
    public boolean allowsBody() {
        return status != 204 && status != 304;
    }

    public HttpHeaders headers() {
        return headers;
    }

    public byte[] body() {
        return body;
    }

    /** Returns the streamed body, or null if the response is not streamed. */
    public Chunks chunks() {
        return chunks;
    }

    void abandon() {
        if (chunks != null) {
            chunks.abandon();
        }
    }
}
