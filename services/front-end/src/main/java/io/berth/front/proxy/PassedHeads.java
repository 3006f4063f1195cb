package io.berth.front.proxy;

import io.berth.front.http.Request;
import io.berth.front.http.Response;
import io.berth.upstream.HopHeaders;
import io.netty.handler.codec.http.DefaultHttpHeaders;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaderValues;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.util.AsciiString;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Gives the heads of a passed request and its responses the headers of the next connection. */
final class PassedHeads {
    private static final AsciiString GRPC_TIMEOUT = AsciiString.cached("grpc-timeout");
    private static final AsciiString KEEP_ALIVE = AsciiString.cached("keep-alive");
    private static final Pattern DEADLINE = Pattern.compile("(\\d{1,8})([HMSmun])");
    private static final Pattern KEPT = Pattern.compile("(?i)\\btimeout=(\\d{1,6})");
    private static final long MILLISECOND_NS = TimeUnit.MILLISECONDS.toNanos(1);
    private static final long LONGEST_DEADLINE_MS = 99_999_999;

    private PassedHeads() {}

    /**
     * Returns the request for a server, or only its head if the body follows. It is null if the
     * target is invalid.
     */
    static HttpRequest requestOf(
            final PassedCall call,
            final ServerPool server,
            final boolean isWhole,
            final long queuedNs) {
        final Request request = call.request();
        final boolean usesHttp2 = server.address.options().usesHttp2();
        final boolean isUpgrade = call.isUpgrade() && !usesHttp2 && request.exchange().mayUpgrade();
        final boolean isPlain =
                isWhole && !isUpgrade && !call.readsTrailers() && queuedNs < MILLISECOND_NS;
        // The request may go to another server yet.
        final HttpHeaders headers =
                isPlain ? request.headers() : new DefaultHttpHeaders().add(request.headers());
        if (isUpgrade) {
            headers.add(HttpHeaderNames.UPGRADE, HttpHeaderValues.WEBSOCKET)
                    .add(HttpHeaderNames.CONNECTION, "Upgrade");
        } else if (call.readsTrailers()) {
            headers.add(HttpHeaderNames.TE, HttpHeaderValues.TRAILERS);
        }
        if (!isWhole && !headers.contains(HttpHeaderNames.CONTENT_LENGTH)) {
            headers.add(HttpHeaderNames.TRANSFER_ENCODING, HttpHeaderValues.CHUNKED);
        }
        if (request.exchange().awaitsContinue()) {
            headers.add(HttpHeaderNames.EXPECT, HttpHeaderValues.CONTINUE);
        }
        if (queuedNs >= MILLISECOND_NS) {
            shortenDeadline(headers, queuedNs);
        }
        return server.requests.passed(
                HttpMethod.valueOf(request.method()),
                call.target(),
                headers,
                isWhole ? request.body() : null);
    }

    /** A deadline of gRPC is a duration, of which the queue has used a part. */
    private static void shortenDeadline(final HttpHeaders headers, final long queuedNs) {
        final Matcher deadline = DEADLINE.matcher(headers.get(GRPC_TIMEOUT, ""));
        if (deadline.matches()) {
            final TimeUnit unit =
                    switch (deadline.group(2)) {
                        case "H" -> TimeUnit.HOURS;
                        case "M" -> TimeUnit.MINUTES;
                        case "S" -> TimeUnit.SECONDS;
                        case "m" -> TimeUnit.MILLISECONDS;
                        case "u" -> TimeUnit.MICROSECONDS;
                        default -> TimeUnit.NANOSECONDS;
                    };
            final long leftMs =
                    (unit.toNanos(Long.parseLong(deadline.group(1))) - queuedNs) / MILLISECOND_NS;
            if (leftMs <= LONGEST_DEADLINE_MS) {
                headers.set(GRPC_TIMEOUT, Math.max(1, leftMs) + "m");
            }
        }
    }

    static Response responseOf(final HttpResponse head, final ServerPool server) {
        final HttpHeaders headers = head.headers();
        final String kept = server.isAnnounced() ? null : headers.get(KEEP_ALIVE);
        final Matcher seconds = kept == null ? null : KEPT.matcher(kept);
        if (seconds != null && seconds.find()) {
            server.onKept(TimeUnit.SECONDS.toNanos(Long.parseLong(seconds.group(1))), true);
        }
        HopHeaders.removeFrom(headers);
        if (head.status().code() == HttpResponseStatus.SWITCHING_PROTOCOLS.code()) {
            headers.add(HttpHeaderNames.UPGRADE, HttpHeaderValues.WEBSOCKET)
                    .add(HttpHeaderNames.CONNECTION, "Upgrade");
        }
        return Response.passed(head.status().code(), headers);
    }

    /**
     * Keeps only the links of early hints, because no route's rules are applied to a 1xx response.
     */
    static HttpHeaders interimOf(final HttpResponse head) {
        return new DefaultHttpHeaders().add("Link", head.headers().getAll("Link"));
    }
}
