package io.berth.front.gateway;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.berth.front.http.Request;
import io.berth.routes.HttpRoute;
import io.berth.routes.RequestPath;
import io.berth.routes.RouteTree;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Pattern;

/** Finds the methods that a function's framework may use in place of a request's own. */
final class MethodOverrides {
    private static final Pattern OVERRIDE =
            Pattern.compile("(?i)x[-_](?:http[-_]method(?:[-_]override)?|method[-_]override)");

    /** PHP reads a dot in a parameter's name as an underscore. */
    private static final Pattern PARAMETER = Pattern.compile("(?<!\\w)[_.]method(?!\\w)");

    private MethodOverrides() {}

    /**
     * Returns whether the request, which has matched this route, may be taken for a protected one.
     */
    static boolean reachProtectedRoute(
            final Request request,
            final RouteTree routes,
            final RequestPath path,
            final HttpRoute route) {
        if (routes.isPublic()) {
            return false;
        }
        for (final String method : inHeaders(request)) {
            if (routes.isAmbiguous(method, path, route)) {
                return true;
            }
        }
        if (!route.isPublic() || !request.method().equalsIgnoreCase("POST")) {
            return false;
        }
        final List<String> guarded =
                HttpRoute.METHODS.stream()
                        .filter(method -> routes.isAmbiguous(method, path, route))
                        .toList();
        return !guarded.isEmpty() && hasParameterFor(request, guarded);
    }

    /**
     * Rails and Laravel obey {@code _method} by default: in forms, and Laravel also in the query
     * and in JSON. Their parsers differ, so a method's name counts wherever it appears.
     */
    private static boolean hasParameterFor(final Request request, final List<String> methods) {
        final String text =
                unescaped(request.rawQuery() + '&' + new String(request.body(), ISO_8859_1));
        return PARAMETER.matcher(text).find()
                && methods.stream().anyMatch(text.toUpperCase(Locale.ROOT)::contains);
    }

    /** Undoes the escapes of forms and of JSON, and keeps those that are malformed. */
    private static String unescaped(final String text) {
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
