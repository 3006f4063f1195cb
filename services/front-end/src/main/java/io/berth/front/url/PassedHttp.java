package io.berth.front.url;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.berth.front.http.Chunks;
import io.berth.front.http.LambdaError;
import io.berth.front.http.Request;
import io.berth.front.http.Response;
import io.berth.transport.HttpHeads;
import io.berth.upstream.HopHeaders;
import io.berth.wire.PassThrough;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.util.AsciiString;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/**
 * Writes requests for attached servers and reads their responses, as {@link PassThrough} describes.
 */
public final class PassedHttp {
    /** Tells a server, as JSON in Base64, what the route's authorizer knows about the caller. */
    static final String AUTHORIZER = "X-Berth-Authorizer";

    /** Tells a server the request's team. */
    static final String TEAM = "X-Berth-Team";

    private static final AsciiString FOR = AsciiString.cached("X-Forwarded-For");
    private static final AsciiString PROTO = AsciiString.cached("X-Forwarded-Proto");
    private static final AsciiString PREFIX = AsciiString.cached("X-Forwarded-Prefix");
    private static final AsciiString REQUEST_ID = AsciiString.cached("X-Amzn-RequestId");

    /** The headers that Berth sets, and that a caller must not. */
    private static final CharSequence[] OWN = {AUTHORIZER, TEAM, FOR, PROTO, PREFIX, REQUEST_ID};

    /**
     * Servers believe these from their proxy. They change the path, and so lead past a route's
     * authorizer, or become the variable HTTP_PROXY.
     */
    private static final String[] STEERING = {
        "Script-Name", "Path-Info", "X-Script-Name", "X-Original-URL", "X-Rewrite-URL", "Proxy"
    };

    private static final String CRLF = "\r\n";

    private PassedHttp() {}

    /** Returns the path and the query that a server gets. */
    static String targetOf(final Request request, final EventContext context) {
        final String query = request.afterPath();
        if (query.startsWith("#")) {
            // A server might take it for a part of the path, which the route was not chosen by.
            throw LambdaError.invalidParameter("A request's path must not contain '#'.");
        }
        return query.isEmpty() ? context.path() : context.path() + query;
    }

    /** Leaves the request the end-to-end headers that a server may get, and adds Berth's own. */
    static void prepare(final Request request, final EventContext context) {
        final HttpHeaders head = request.headers();
        HopHeaders.removeFrom(head);
        List<CharSequence> forbidden = List.of();
        for (final Iterator<Map.Entry<CharSequence, CharSequence>> all =
                        head.iteratorCharSequence();
                all.hasNext(); ) {
            final CharSequence name = all.next().getKey();
            if (isAmong(OWN, name)
                    || isAmong(STEERING, name)
                    || AsciiString.contentEqualsIgnoreCase(name, "Content_Length")) {
                forbidden = forbidden.isEmpty() ? new ArrayList<>() : forbidden;
                forbidden.add(name);
            }
        }
        forbidden.forEach(head::remove);
        head.add(FOR, request.sourceIp());
        head.add(PROTO, request.isSecure() ? "https" : "http");
        head.add(REQUEST_ID, request.id());
        if (!context.prefix().isEmpty()) {
            head.add(PREFIX, context.prefix());
        }
        if (context.authorizer() != null) {
            head.add(
                    AUTHORIZER,
                    Base64.getEncoder()
                            .encodeToString(context.authorizer().json().getBytes(UTF_8)));
        }
    }

    /** Returns the payload with which a worker sends a prepared request, whose body is whole. */
    static byte[] payloadOf(final Request request, final String target) {
        final StringBuilder head =
                HttpHeads.begin()
                        .append((char) PassThrough.MARK)
                        .append(request.method())
                        .append(' ')
                        .append(target)
                        .append(CRLF);
        final HttpHeaders headers =
                request.headers()
                        .remove(HttpHeaderNames.CONTENT_LENGTH)
                        .remove(HttpHeaderNames.TRAILER);
        return joined(HttpHeads.end(head, headers.iteratorCharSequence()), request.body());
    }

    /** Many servers read an underscore in a name as a hyphen. */
    private static boolean isAmong(final CharSequence[] names, final CharSequence name) {
        for (final CharSequence one : names) {
            if (one.length() == name.length()
                    && one.toString().equalsIgnoreCase(name.toString().replace('_', '-'))) {
                return true;
            }
        }
        return false;
    }

    private static byte[] joined(final byte[] head, final byte[] body) {
        if (body.length == 0) {
            return head;
        }
        final byte[] both = Arrays.copyOf(head, head.length + body.length);
        System.arraycopy(body, 0, both, head.length, body.length);
        return both;
    }

    /**
     * Reads a response.
     *
     * @param rest gets the start of the body and returns all of it, or is null if that is all.
     * @throws IllegalArgumentException if the bytes do not begin with a valid head.
     */
    static Response responseOf(final byte[] bytes, final Function<byte[], Chunks> rest) {
        final int end = PassThrough.endOfHead(bytes);
        if (end < 0) {
            throw new IllegalArgumentException("the result is not an HTTP response");
        }
        final String head = new String(bytes, 0, end - CRLF.length(), ISO_8859_1);
        int lineEnd = head.indexOf(CRLF);
        final int status = Integer.parseInt(head, 0, lineEnd, 10);
        if (status < 200 || status > 999) {
            throw new IllegalArgumentException(
                    "the status must be from 200 to 999, but is " + status);
        }
        final byte[] body = Arrays.copyOfRange(bytes, end, bytes.length);
        final Response response =
                rest == null
                        ? Response.of(status, null, body)
                        : Response.streamed(status, null, rest.apply(body));
        for (int line = lineEnd + CRLF.length();
                line < head.length();
                line = lineEnd + CRLF.length()) {
            final int colon = head.indexOf(": ", line);
            lineEnd = head.indexOf(CRLF, line);
            if (colon < 0 || colon > lineEnd) {
                throw new IllegalArgumentException("a header of the response has no name");
            }
            response.header(head.substring(line, colon), head.substring(colon + 2, lineEnd));
        }
        return response.keepLength();
    }
}
