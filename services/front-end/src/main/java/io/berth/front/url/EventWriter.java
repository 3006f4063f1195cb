package io.berth.front.url;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.core.io.JsonStringEncoder;
import io.berth.aws.Arn;
import io.berth.front.http.Request;
import io.berth.json.JsonText;
import io.netty.handler.codec.http.HttpHeaderNames;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/** Writes the event for one HTTP request, with what both payload formats have in common. */
abstract class EventWriter {
    private static final int USUAL_LENGTH = 1_536;
    private static final DateTimeFormatter TIME =
            DateTimeFormatter.ofPattern("dd/MMM/uuuu:HH:mm:ss Z", Locale.US)
                    .withZone(ZoneOffset.UTC);
    private static final List<String> FOR_THIS_HOP =
            List.of("connection", "transfer-encoding", "expect");

    private static volatile Time lastTime = new Time(-1, "");

    final Request request;
    final EventContext context;
    final long nowMs = System.currentTimeMillis();
    final JsonText json = new JsonText(USUAL_LENGTH);

    /** A header with its name as first sent. */
    record Header(String name, List<String> values) {}

    private record Time(long second, String text) {}

    EventWriter(final Request request, final EventContext context) {
        this.request = request;
        this.context = context;
    }

    /** Writes every field except the body. */
    abstract void writeHead();

    /** Writes the fields for a request without a body. */
    abstract void writeNoBody();

    /** Returns whether the body's content type allows passing it as text. */
    abstract boolean mayBeText();

    final byte[] write(final boolean withBody) {
        writeHead();
        if (!withBody) {
            return json.finish();
        }
        final byte[] body = request.body();
        if (body.length == 0) {
            writeNoBody();
            return json.finish();
        }
        final String text = mayBeText() ? textOf(body) : null;
        json.putJson("isBase64Encoded", Boolean.toString(text == null));
        return json.finishWith(
                "body",
                text == null
                        ? Base64.getEncoder().encode(body)
                        : JsonStringEncoder.getInstance().quoteAsUTF8(text));
    }

    /** Returns the headers that the function gets, by their names in lower case. */
    final Map<String, Header> headers() {
        final Map<String, Header> headers = new LinkedHashMap<>();
        for (final Map.Entry<String, String> header : request.headers()) {
            final String name = header.getKey();
            headers.computeIfAbsent(
                            name.toLowerCase(Locale.ROOT),
                            first -> new Header(name, new ArrayList<>(1)))
                    .values
                    .add(header.getValue());
        }
        // Frameworks read no body without a length. An HTTP API also states a length of 0.
        if (headers.containsKey("transfer-encoding")
                || context.isHttpApi() && !headers.containsKey("content-length")) {
            put(
                    headers,
                    "content-length",
                    "Content-Length",
                    Integer.toString(request.body().length));
        }
        FOR_THIS_HOP.forEach(headers::remove);
        // Routers build a URL from the host and the path, so a second Host could replace the path.
        final Header host = headers.get("host");
        if (host != null && host.values.size() > 1) {
            put(headers, "host", host.name, host());
        }
        if (context.signer() != null) {
            headers.remove("authorization");
        }

        final boolean isSecure = request.isSecure();
        put(headers, "x-forwarded-for", "X-Forwarded-For", request.sourceIp());
        put(headers, "x-forwarded-proto", "X-Forwarded-Proto", isSecure ? "https" : "http");
        put(headers, "x-forwarded-port", "X-Forwarded-Port", port(isSecure));
        if (!context.prefix().isEmpty()) {
            put(headers, "x-forwarded-prefix", "X-Forwarded-Prefix", context.prefix());
        }
        return headers;
    }

    private static void put(
            final Map<String, Header> headers,
            final String key,
            final String name,
            final String value) {
        headers.put(key, new Header(name, List.of(value)));
    }

    private String port(final boolean isSecure) {
        final String host = host();
        final int colon = host.lastIndexOf(':');
        if (colon >= 0 && !host.endsWith("]")) {
            return host.substring(colon + 1);
        }
        return isSecure ? "443" : "80";
    }

    final String host() {
        return request.headers().get(HttpHeaderNames.HOST, "localhost");
    }

    final String time() {
        Time time = lastTime;
        if (time.second != nowMs / 1_000) {
            time = new Time(nowMs / 1_000, TIME.format(Instant.ofEpochMilli(nowMs)));
            lastTime = time;
        }
        return time.text;
    }

    final String userArn() {
        return Arn.of("iam", "", "user/") + context.signer().accessKeyId();
    }

    /** Returns null if the body is not UTF-8. */
    private static String textOf(final byte[] body) {
        try {
            return UTF_8.newDecoder().decode(ByteBuffer.wrap(body)).toString();
        } catch (final CharacterCodingException ex) {
            return null;
        }
    }
}
