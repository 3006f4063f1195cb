package io.berth.front.gateway;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.berth.front.http.Request;
import io.berth.routes.Authorizer;
import io.berth.routes.HttpRoute;
import io.berth.routes.RequestPath;
import io.berth.routes.RouteTree;
import io.berth.wire.PayloadLimits;
import io.netty.handler.codec.http.HttpHeaderNames;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.zip.GZIPInputStream;
import java.util.zip.InflaterInputStream;

/** Finds the methods that a function's framework may use in place of a request's own. */
final class MethodOverrides {
    private static final Pattern OVERRIDE =
            Pattern.compile("(?i)x[-_](?:http[-_]method(?:[-_]override)?|method[-_]override)");

    /** PHP reads a dot in a parameter's name as an underscore. */
    private static final Pattern PARAMETER = Pattern.compile("(?<!\\w)[_.]method(?!\\w)");

    /** Keeps a small request from causing much more work than its size suggests. */
    private static final int MAX_INFLATION = 32;

    private static final int ALWAYS_INFLATED_BYTES = 16 << 10;

    private MethodOverrides() {}

    /** Refuses a request that has matched this route, but may be taken for a protected one. */
    static void check(
            final Request request,
            final RouteTree routes,
            final RequestPath path,
            final HttpRoute route) {
        if (routes.isPublic()) {
            return;
        }
        final Predicate<String> isGuarded = guarded(routes, path, route);
        if (namesAny(request, readsParameters(request, routes, route, isGuarded), isGuarded)) {
            throw GatewayErrors.of(
                    400,
                    "The request overrides its method with that of a protected route: send it with that method");
        }
    }

    private static Predicate<String> guarded(
            final RouteTree routes, final RequestPath path, final HttpRoute route) {
        return method ->
                routes.isAmbiguous(method, path, route)
                        || routes.isProtectedWithoutPrefix(method, path, route);
    }

    private static boolean readsParameters(
            final Request request,
            final RouteTree routes,
            final HttpRoute route,
            final Predicate<String> isGuarded) {
        return isPost(request)
                && routes.hasOtherAuthorizerThan(route)
                && HttpRoute.METHODS.stream().anyMatch(isGuarded);
    }

    /** Returns whether either check may need all of the request's body. */
    static boolean mayReadBody(
            final Request head,
            final RouteTree routes,
            final RequestPath path,
            final HttpRoute route) {
        return !routes.isPublic()
                && (readsParameters(head, routes, route, guarded(routes, path, route))
                        || isPost(head)
                                && route.authorizer() instanceof final Authorizer.Lambda lambda
                                && lambda.style() != Authorizer.Style.SIMPLE);
    }

    /** Refuses a request that overrides its method with one that its policy does not allow. */
    static void checkPolicy(final Request request, final Predicate<String> isAllowed) {
        if (namesAny(
                request,
                isPost(request),
                method -> !method.equals(HttpRoute.ANY) && !isAllowed.test(method))) {
            throw GatewayErrors.of(
                    403,
                    "The request overrides its method with one that the authorizer's policy does not allow: send it with that method, or allow both in the policy");
        }
    }

    private static boolean isPost(final Request request) {
        return request.method().equalsIgnoreCase("POST");
    }

    private static boolean namesAny(
            final Request request,
            final boolean readsParameters,
            final Predicate<String> isGuarded) {
        for (final String method : inHeaders(request)) {
            if (isGuarded.test(method)) {
                return true;
            }
        }
        if (!readsParameters) {
            return false;
        }
        // Some frameworks ignore Content-Encoding, so the body also counts as it was sent.
        String text = request.rawQuery() + '&' + new String(request.body(), ISO_8859_1);
        final String encoding =
                String.join(",", request.headers().getAll(HttpHeaderNames.CONTENT_ENCODING));
        if (!encoding.isEmpty()
                && !encoding.equalsIgnoreCase("identity")
                && request.body().length > 0) {
            final String inflated = inflated(request.body(), encoding);
            if (inflated == null && HttpRoute.METHODS.stream().anyMatch(isGuarded)) {
                throw GatewayErrors.of(
                        415,
                        "The body could override the method with a protected one, and is not gzip or deflate that grows at most "
                                + MAX_INFLATION
                                + " times: send it without Content-Encoding");
            }
            text += '&' + Objects.toString(inflated, "");
        }
        // Without its zero bytes, JSON in UTF-16 reads as ASCII.
        return hasParameterFor(unescaped(text.replace("\0", "")), isGuarded);
    }

    /**
     * Rails and Laravel obey {@code _method} by default: in forms, and Laravel also in the query
     * and in JSON. Their parsers differ, so a method's name counts wherever it appears.
     */
    private static boolean hasParameterFor(final String text, final Predicate<String> isGuarded) {
        return text.contains("method")
                && PARAMETER.matcher(text).find()
                && HttpRoute.METHODS.stream()
                        .filter(text.toUpperCase(Locale.ROOT)::contains)
                        .anyMatch(isGuarded);
    }

    /** Returns null if the body cannot be read within the limits. */
    private static String inflated(final byte[] body, final String encoding) {
        final boolean isGzip = encoding.equalsIgnoreCase("gzip");
        if (!isGzip && !encoding.equalsIgnoreCase("deflate")) {
            return null;
        }
        final int limit =
                (int)
                        Math.min(
                                PayloadLimits.WHOLE,
                                ALWAYS_INFLATED_BYTES + (long) MAX_INFLATION * body.length);
        final InputStream sent = new ByteArrayInputStream(body);
        try (InputStream in = isGzip ? new GZIPInputStream(sent) : new InflaterInputStream(sent)) {
            final byte[] plain = in.readNBytes(limit + 1);
            return plain.length > limit ? null : new String(plain, ISO_8859_1);
        } catch (final IOException | StackOverflowError malformed) {
            // The JDK's reader recurses for each empty member of a gzip file.
            return null;
        }
    }

    /** Undoes the escapes of forms and of JSON, and keeps those that are malformed. */
    private static String unescaped(final String text) {
        if (text.indexOf('%') < 0 && !text.contains("\\u00")) {
            return text;
        }
        final StringBuilder plain = new StringBuilder(text.length());
        int at = 0;
        while (at < text.length()) {
            final int digits =
                    text.charAt(at) == '%'
                            ? at + 1
                            : text.startsWith("\\u00", at) ? at + 4 : text.length();
            if (digits + 1 < text.length()
                    && HexFormat.isHexDigit(text.charAt(digits))
                    && HexFormat.isHexDigit(text.charAt(digits + 1))) {
                plain.append((char) HexFormat.fromHexDigits(text, digits, digits + 2));
                at = digits + 2;
            } else {
                plain.append(text.charAt(at++));
            }
        }
        return plain.toString();
    }

    private static Set<String> inHeaders(final Request request) {
        final Set<String> values = new HashSet<>();
        request.headers()
                .iteratorCharSequence()
                .forEachRemaining(
                        header -> {
                            final CharSequence name = header.getKey();
                            if ("xX".indexOf(name.charAt(0)) >= 0
                                    && OVERRIDE.matcher(name).matches()) {
                                final String value =
                                        header.getValue().toString().toUpperCase(Locale.ROOT);
                                // Frameworks differ in which of several values they take.
                                HttpRoute.METHODS.stream()
                                        .filter(value::contains)
                                        .forEach(values::add);
                            }
                        });
        return values;
    }
}
