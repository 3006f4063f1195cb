package io.berth.worker.forward;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.berth.transport.HttpHeads;
import io.berth.wire.CallAttributes;
import io.berth.wire.PassThrough;
import io.berth.wire.ServerAddress;
import java.util.Arrays;
import java.util.regex.Pattern;

/**
 * Writes the requests to one server. It states each body's length itself and checks what it passes
 * on, so that no caller can make one call into two requests.
 */
final class RequestWriter {
    private static final byte[] NOTHING = {};
    private static final String CRLF = "\r\n";

    /**
     * Matches a path with a segment that some server reads as "..", which would leave {@link
     * #path}.
     */
    private static final Pattern PARENT =
            Pattern.compile("(?i)[^?]*(?:[/\\\\]|%2f|%5c)(?:\\.|%2e){2}(?:[/\\\\;?#]|%2f|%5c|$)");

    /** A request, ready to be sent. */
    record Request(String method, byte[] head, byte[] body) {
        /** Whether HTTP promises that the request changes nothing, so that it may be sent again. */
        boolean isSafe() {
            return method.equals("GET") || method.equals("HEAD") || method.equals("OPTIONS");
        }
    }

    private final String hostLine;
    private final String path;
    private final String check;
    private final boolean sendsName;

    RequestWriter(final ServerAddress address) {
        hostLine = "Host: " + address.uri().getRawAuthority() + CRLF;
        path = address.uri().getRawPath();
        check = address.check();
        sendsName = address.sendsName();
    }

    Request healthCheck() {
        final StringBuilder head =
                begin("GET", check).append(hostLine).append("User-Agent: berth-health-check\r\n");
        return new Request("GET", HttpHeads.end(head), NOTHING);
    }

    /** Returns the request for an Invoke or an event. */
    Request invoke(final byte[] payload, final String requestId, final CallAttributes attributes) {
        final StringBuilder head =
                begin("POST", path.isEmpty() ? "/" : path)
                        .append(hostLine)
                        .append("Content-Type: application/json\r\n");
        addIfPlain(head, "X-Amzn-RequestId", requestId);
        addIfPlain(head, "X-Amzn-Trace-Id", attributes.traceId());
        return new Request("POST", HttpHeads.end(withLength(head, payload.length)), payload);
    }

    private static void addIfPlain(
            final StringBuilder head, final String name, final String value) {
        if (!value.isEmpty() && value.chars().allMatch(one -> one >= ' ' && one <= '~')) {
            head.append(name).append(": ").append(value).append(CRLF);
        }
    }

    /**
     * Returns the request that a payload holds as {@link PassThrough} describes, or null if it is
     * invalid.
     */
    Request passed(final byte[] payload) {
        final int end = PassThrough.endOfHead(payload);
        final String text =
                end < 0 ? "" : new String(payload, 1, end - 1 - CRLF.length(), ISO_8859_1);
        final int space = text.indexOf(' ');
        final int headers = text.indexOf(CRLF) + CRLF.length();
        if (space < 1
                || space >= headers
                || !isToken(text, 0, space)
                || !isTarget(text, space + 1, headers - CRLF.length())) {
            return null;
        }
        int hostAt = -1;
        boolean hasForwardedHost = false;
        for (int line = headers;
                line < text.length();
                line = text.indexOf(CRLF, line) + CRLF.length()) {
            final String name = nameAt(text, line);
            if (name == null
                    || PassThrough.isOfAConnection(name)
                    || name.equalsIgnoreCase("content-length")) {
                return null;
            }
            hostAt = name.equalsIgnoreCase("host") ? line : hostAt;
            hasForwardedHost |= name.equalsIgnoreCase("x-forwarded-host");
        }
        final String target = text.substring(space + 1, headers - CRLF.length());
        if (!path.isEmpty() && PARENT.matcher(target).lookingAt()) {
            return null;
        }
        final String method = text.substring(0, space);
        final StringBuilder head = begin(method, path + target);
        if (hostAt < 0 || !sendsName) {
            head.append(hostAt < 0 ? hostLine : "").append(text.substring(headers));
        } else {
            // The caller's line becomes X-Forwarded-Host, unless a trusted proxy has set that.
            final int rest = hasForwardedHost ? text.indexOf(CRLF, hostAt) + CRLF.length() : hostAt;
            head.append(hostLine)
                    .append(text, headers, hostAt)
                    .append(hasForwardedHost ? "" : "X-Forwarded-")
                    .append(text.substring(rest));
        }
        final byte[] body =
                end == payload.length ? NOTHING : Arrays.copyOfRange(payload, end, payload.length);
        final boolean needsLength = body.length > 0 || method.charAt(0) == 'P';
        return new Request(
                method, HttpHeads.end(needsLength ? withLength(head, body.length) : head), body);
    }

    /** Returns the name of the header in this line, or null if the line is not a header. */
    private static String nameAt(final String text, final int line) {
        final int colon = text.indexOf(':', line);
        final int end = text.indexOf(CRLF, line);
        if (colon <= line || colon > end || !isToken(text, line, colon)) {
            return null;
        }
        for (int i = colon; i < end; i++) {
            if (text.charAt(i) < ' ' && text.charAt(i) != '\t') {
                return null;
            }
        }
        return text.substring(line, colon);
    }

    private static boolean isToken(final String text, final int from, final int to) {
        for (int i = from; i < to; i++) {
            if (text.charAt(i) <= ' ' || text.charAt(i) > '~') {
                return false;
            }
        }
        return true;
    }

    private static boolean isTarget(final String text, final int from, final int to) {
        for (int i = from; i < to; i++) {
            if (text.charAt(i) <= ' ') {
                return false;
            }
        }
        return from < to && text.charAt(from) == '/';
    }

    private static StringBuilder begin(final String method, final String target) {
        return HttpHeads.begin().append(method).append(' ').append(target).append(" HTTP/1.1\r\n");
    }

    private static StringBuilder withLength(final StringBuilder head, final int length) {
        return head.append("Content-Length: ").append(length).append(CRLF);
    }
}
