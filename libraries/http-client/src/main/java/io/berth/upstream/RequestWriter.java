package io.berth.upstream;

import io.berth.wire.ServerAddress;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.http.DefaultFullHttpRequest;
import io.netty.handler.codec.http.DefaultHttpHeaders;
import io.netty.handler.codec.http.DefaultHttpRequest;
import io.netty.handler.codec.http.EmptyHttpHeaders;
import io.netty.handler.codec.http.FullHttpRequest;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.util.AsciiString;
import java.util.regex.Pattern;

/** Makes the requests to one server, with its path and its name. Thread-safe. */
public final class RequestWriter {
    private static final AsciiString FORWARDED_HOST = AsciiString.cached("X-Forwarded-Host");
    private static final AsciiString HOST = AsciiString.cached("Host");
    private static final AsciiString LENGTH = AsciiString.cached("Content-Length");

    /**
     * Matches a path with a segment that some server reads as "..", which would leave {@link
     * #path}.
     */
    private static final Pattern PARENT =
            Pattern.compile("(?i)[^?]*(?:[/\\\\]|%2f|%5c)(?:\\.|%2e){2}(?:[/\\\\;?#]|%2f|%5c|$)");

    private final ServerAddress address;
    private final String authority;
    private final String path;

    public RequestWriter(final ServerAddress address) {
        this.address = address;
        authority = address.named().uri().getRawAuthority();
        path = address.uri().getRawPath();
    }

    /**
     * Returns whether HTTP promises that a request changes nothing, so that it may be sent again.
     */
    public static boolean isSafe(final HttpMethod method) {
        return method.equals(HttpMethod.GET)
                || method.equals(HttpMethod.HEAD)
                || method.equals(HttpMethod.OPTIONS);
    }

    /** Returns a request that can be sent while this one stays for another attempt. */
    public static HttpRequest again(final FullHttpRequest request) {
        return whole(
                request.method(),
                request.uri(),
                request.headers(),
                request.content().retainedDuplicate());
    }

    public HttpRequest healthCheck() {
        final String host = address.options().checkHost();
        final HttpHeaders headers =
                new DefaultHttpHeaders()
                        .add(HOST, host.isEmpty() ? authority : host)
                        .add("User-Agent", "berth-health-check");
        return whole(HttpMethod.GET, address.check(), headers, Unpooled.EMPTY_BUFFER);
    }

    /**
     * Returns the request for an Invoke or an event, or null if its target, which may be empty, is
     * invalid.
     */
    public FullHttpRequest invoke(
            final String target,
            final byte[] payload,
            final String requestId,
            final String traceId) {
        if (!target.isEmpty() && !isBelowPath(target)) {
            return null;
        }
        final HttpHeaders headers =
                new DefaultHttpHeaders()
                        .add(HOST, authority)
                        .add("Content-Type", "application/json");
        addIfPlain(headers, "X-Amzn-RequestId", requestId);
        addIfPlain(headers, "X-Amzn-Trace-Id", traceId.strip());
        return whole(
                HttpMethod.POST,
                path.isEmpty() && target.isEmpty() ? "/" : path + target,
                headers,
                Unpooled.wrappedBuffer(payload));
    }

    private static void addIfPlain(
            final HttpHeaders headers, final String name, final String value) {
        if (!value.isEmpty()
                && value.charAt(0) != ' '
                && value.chars().allMatch(one -> one >= ' ' && one <= '~')) {
            headers.add(name, value);
        }
    }

    /**
     * Returns a caller's request as the server gets it, or null if its target or host is invalid.
     *
     * @param headers the end-to-end ones, of which this may change the length.
     * @param body null if it follows in parts, as the headers describe.
     */
    public HttpRequest passed(
            final HttpMethod method,
            final String target,
            final HttpHeaders headers,
            final byte[] body) {
        if (!isBelowPath(target)
                || address.options().usesHttp2() && headers.get(HOST, "").contains("@")) {
            return null;
        }
        final String uri = path.isEmpty() ? target : path + target;
        return body == null
                ? new DefaultHttpRequest(
                        HttpVersion.HTTP_1_1, method, uri, withHost(headers), false)
                : whole(method, uri, withHost(headers), Unpooled.wrappedBuffer(body));
    }

    /** Copies the headers if it changes them, because the request may go to another server yet. */
    private HttpHeaders withHost(final HttpHeaders headers) {
        final boolean hasHost = headers.contains(HOST);
        if (hasHost && !address.options().sendsName()) {
            return headers;
        }
        final HttpHeaders named = new DefaultHttpHeaders().add(headers).set(HOST, authority);
        // A trusted proxy may have set it already.
        return hasHost && !named.contains(FORWARDED_HOST)
                ? named.add(FORWARDED_HOST, headers.get(HOST))
                : named;
    }

    /** States the body's length itself, so that no caller can make one request into two. */
    private static FullHttpRequest whole(
            final HttpMethod method,
            final String uri,
            final HttpHeaders headers,
            final ByteBuf body) {
        if (body.isReadable() || method.name().charAt(0) == 'P') {
            headers.setInt(LENGTH, body.readableBytes());
        }
        return new DefaultFullHttpRequest(
                HttpVersion.HTTP_1_1, method, uri, body, headers, EmptyHttpHeaders.INSTANCE, false);
    }

    private boolean isBelowPath(final String target) {
        return isTarget(target) && (path.isEmpty() || !PARENT.matcher(target).lookingAt());
    }

    private static boolean isTarget(final String target) {
        for (int i = 0; i < target.length(); i++) {
            if (target.charAt(i) <= ' ') {
                return false;
            }
        }
        return target.startsWith("/");
    }
}
