package io.berth.front.url;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.berth.front.http.Chunks;
import io.berth.front.http.LambdaError;
import io.berth.front.http.Request;
import io.berth.front.http.Response;
import io.berth.transport.HttpHeads;
import io.berth.wire.PassThrough;
import io.netty.handler.codec.http.HttpHeaderNames;
import java.util.Arrays;
import java.util.Base64;
import java.util.Iterator;
import java.util.Map;
import java.util.function.Function;

/**
 * Writes requests for attached servers and reads their responses, as {@link PassThrough} describes.
 */
public final class PassedHttp {
    /** Tells a server, as JSON in Base64, what the route's authorizer knows about the caller. */
    static final String AUTHORIZER = "X-Berth-Authorizer";

    private static final String FOR = "X-Forwarded-For";
    private static final String PROTO = "X-Forwarded-Proto";
    private static final String PREFIX = "X-Forwarded-Prefix";
    private static final String REQUEST_ID = "X-Amzn-RequestId";

    /** The headers that Berth sets, and that a caller must not. */
    private static final String[] OWN = {
        AUTHORIZER, FOR, PROTO, PREFIX, REQUEST_ID, "Content-Length"
    };

    /**
     * Servers believe these from their proxy. They change the path, and so lead past a route's
     * authorizer, or become the variable HTTP_PROXY.
     */
    private static final String[] STEERING = {
        "Script-Name", "Path-Info", "X-Script-Name", "X-Original-URL", "X-Rewrite-URL", "Proxy"
    };

    private static final String CRLF = "\r\n";

    private PassedHttp() {}

    /** Returns the payload of the call for a request. */
    public static byte[] payloadOf(final Request request, final EventContext context) {
        final String query = request.afterPath();
        if (query.startsWith("#")) {
            // A server might take it for a part of the path, which the route was not chosen by.
            throw LambdaError.invalidParameter("A request's path must not contain '#'.");
        }
        final StringBuilder head =
                HttpHeads.begin()
                        .append((char) PassThrough.MARK)
                        .append(request.method())
                        .append(' ')
                        .append(context.path())
                        .append(query)
                        .append(CRLF);
        final boolean namesHeaders = request.headers().contains(HttpHeaderNames.CONNECTION);
        final Iterator<Map.Entry<CharSequence, CharSequence>> all =
                request.headers().iteratorCharSequence();
        while (all.hasNext()) {
            final Map.Entry<CharSequence, CharSequence> header = all.next();
            final String name = header.getKey().toString();
            if (!isAmong(OWN, name)
                    && !isAmong(STEERING, name)
                    && !PassThrough.isOfAConnection(name)
                    && !(namesHeaders
                            && request.headers()
                                    .containsValue(HttpHeaderNames.CONNECTION, name, true))) {
                add(head, name, header.getValue().toString());
            }
        }
        add(head, FOR, request.sourceIp());
        add(head, PROTO, request.isSecure() ? "https" : "http");
        add(head, REQUEST_ID, request.id());
        if (!context.prefix().isEmpty()) {
            add(head, PREFIX, context.prefix());
        }
        if (context.authorizer() != null) {
            add(
                    head,
                    AUTHORIZER,
                    Base64.getEncoder()
                            .encodeToString(context.authorizer().json().getBytes(UTF_8)));
        }
        return joined(HttpHeads.end(head), request.body());
    }

    /** Many servers read an underscore in a name as a hyphen. */
    private static boolean isAmong(final String[] names, final String name) {
        for (final String one : names) {
            if (one.length() == name.length() && one.equalsIgnoreCase(name.replace('_', '-'))) {
                return true;
            }
        }
        return false;
    }

    private static void add(final StringBuilder head, final String name, final String value) {
        head.append(name).append(": ").append(value).append(CRLF);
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
