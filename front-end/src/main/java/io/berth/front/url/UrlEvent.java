package io.berth.front.url;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.berth.front.cell.FunctionName;
import io.berth.front.http.Caller;
import io.berth.front.http.Json;
import io.berth.front.http.Request;
import io.netty.handler.codec.http.QueryStringDecoder;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Converts an HTTP request to a Lambda event in payload format 2.0. */
final class UrlEvent {
    private static final String DEFAULT = "$default";
    private static final Pattern TEXT =
            Pattern.compile("(?i)(text/[^;]*|application/(json|xml|javascript)) *(;.*)?");
    private static final DateTimeFormatter TIME =
            DateTimeFormatter.ofPattern("dd/MMM/uuuu:HH:mm:ss Z", Locale.US)
                    .withZone(ZoneOffset.UTC);

    private UrlEvent() {}

    /** Returns the event as JSON. {@code signer} is null if the URL is public. */
    static byte[] of(final Request request, final FunctionUrl url, final Caller signer) {
        final String path = pathOf(request);
        final ObjectNode event =
                Json.object()
                        .put("version", "2.0")
                        .put("routeKey", DEFAULT)
                        .put("rawPath", path)
                        .put("rawQueryString", request.rawQuery());
        for (final String line : request.headers().getAll("Cookie")) {
            Stream.of(line.split(";"))
                    .filter(one -> !one.isBlank())
                    .forEach(one -> event.withArrayProperty("cookies").add(one.strip()));
        }
        final ObjectNode headers = headers(request, url);
        if (signer != null) {
            headers.remove("authorization");
        }
        event.set("headers", headers);
        request.query()
                .forEach(
                        (name, values) ->
                                event.withObjectProperty("queryStringParameters")
                                        .put(name, String.join(",", values)));
        event.set("requestContext", context(request, url, path, signer));
        final String text = request.body().length == 0 ? "" : textOf(request);
        if (text == null) {
            event.put("body", request.body());
        } else if (!text.isEmpty()) {
            event.put("body", text);
        }
        return Json.bytes(event.put("isBase64Encoded", text == null));
    }

    /** A URL ends in a slash, and callers often append a path that starts with another one. */
    private static String pathOf(final Request request) {
        final String rest = request.rest();
        return rest.startsWith("//") ? rest.replaceFirst("/+", "/") : rest;
    }

    /** Returns the path without percent-encoding, or unchanged if its encoding is invalid. */
    private static String decoded(final String path) {
        try {
            return QueryStringDecoder.decodeComponent(path.replace("+", "%2B"));
        } catch (final IllegalArgumentException ex) {
            return path;
        }
    }

    /** Returns the body as text, or null if its content type is binary or it is not valid UTF-8. */
    private static String textOf(final Request request) {
        try {
            return TEXT.matcher(request.headers().get("Content-Type", "")).matches()
                    ? UTF_8.newDecoder().decode(ByteBuffer.wrap(request.body())).toString()
                    : null;
        } catch (final CharacterCodingException ex) {
            return null;
        }
    }

    private static ObjectNode headers(final Request request, final FunctionUrl url) {
        final ObjectNode headers = Json.object();
        for (final String name : request.headers().names()) {
            headers.put(
                    name.toLowerCase(Locale.ROOT),
                    String.join(
                            name.equalsIgnoreCase("cookie") ? "; " : ",",
                            request.headers().getAll(name)));
        }
        final String base = request.baseUrl();
        final boolean isSecure = base.startsWith("https:");
        final String port = base.substring(base.lastIndexOf(':') + 1);
        final String usualPort = isSecure ? "443" : "80";
        final String before = headers.path("x-forwarded-for").asText();
        return headers.remove(List.of("connection", "transfer-encoding", "expect"))
                .put(
                        "x-forwarded-for",
                        (before.isEmpty() ? "" : before + ", ") + request.sourceIp())
                .put("x-forwarded-proto", isSecure ? "https" : "http")
                .put(
                        "x-forwarded-port",
                        port.chars().allMatch(Character::isDigit) ? port : usualPort)
                .put("x-forwarded-prefix", url.path());
    }

    private static ObjectNode context(
            final Request request, final FunctionUrl url, final String path, final Caller signer) {
        final Instant now = Instant.now();
        final ObjectNode context =
                Json.object()
                        .put("accountId", signer == null ? "anonymous" : FunctionName.ACCOUNT)
                        .put("apiId", url.id())
                        .put("domainName", request.headers().get("Host", "localhost"))
                        .put("domainPrefix", url.id())
                        .put("requestId", request.id())
                        .put("routeKey", DEFAULT)
                        .put("stage", DEFAULT)
                        .put("time", TIME.format(now))
                        .put("timeEpoch", now.toEpochMilli());
        context.putObject("http")
                .put("method", request.method())
                .put("path", decoded(path))
                .put("protocol", "HTTP/1.1")
                .put("sourceIp", request.sourceIp())
                .put("userAgent", request.header("User-Agent"));
        if (signer != null) {
            final String key = signer.accessKeyId();
            context.putObject("authorizer")
                    .putObject("iam")
                    .put("accessKey", key)
                    .put("accountId", FunctionName.ACCOUNT)
                    .put("callerId", key)
                    .put("userId", key)
                    .put("userArn", "arn:aws:iam::" + FunctionName.ACCOUNT + ":user/" + key)
                    .putNull("cognitoIdentity")
                    .putNull("principalOrgId");
        }
        return context;
    }
}
