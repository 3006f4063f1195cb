package io.berth.templates.cloudformation;

import io.berth.document.Node;
import io.berth.routes.Cors;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/** Reads the several forms in which templates configure CORS. */
final class CorsSettings {
    private static final String HEADER = "method.response.header.access-control-";
    private static final List<String> ALL = List.of("*");
    private static final List<String> METHODS =
            List.of("DELETE", "GET", "HEAD", "OPTIONS", "PATCH", "POST", "PUT");
    private static final int MAX_AGE_S = 999_999_999;

    private CorsSettings() {}

    /** Reads the form of HTTP APIs and function URLs. Returns null if there is none. */
    static Cors ofLists(final Property cors) {
        if (!cors.isPresent() || cors.isUndecided()) {
            return null;
        }
        if (cors.peek().node().isScalar()) {
            return cors.bool(false)
                    ? new Cors(ALL, ALL, ALL, List.of(), false, Cors.NO_MAX_AGE)
                    : null;
        }
        return cors.checked(
                () ->
                        new Cors(
                                cors.either("AllowOrigins").texts(),
                                cors.either("AllowMethods").texts(),
                                cors.either("AllowHeaders").texts(),
                                cors.either("ExposeHeaders").texts(),
                                cors.either("AllowCredentials").bool(false),
                                cors.either("MaxAge")
                                        .integer(Cors.NO_MAX_AGE, Cors.NO_MAX_AGE, MAX_AGE_S)));
    }

    /**
     * Reads SAM's form for REST APIs, whose values are in quotes. Returns null if there is none.
     */
    static Cors ofQuoted(final Property cors) {
        if (!cors.isPresent()) {
            return null;
        }
        if (!cors.isMap()) {
            return ofHeaders(cors, Map.of("allow-origin", cors.text()));
        }
        return ofHeaders(
                cors,
                Map.of(
                        "allow-origin", cors.get("AllowOrigin").text("*"),
                        "allow-methods", cors.get("AllowMethods").text(""),
                        "allow-headers", cors.get("AllowHeaders").text(""),
                        "allow-credentials", cors.get("AllowCredentials").text(""),
                        "max-age", cors.get("MaxAge").known().text("")));
    }

    /** Reads the response of a mock integration for preflight requests. Null if it is not one. */
    static Cors ofMock(final Property response) {
        final Map<String, String> headers = new HashMap<>();
        for (final Property parameter : response.either("ResponseParameters").entries()) {
            final String name = parameter.key().toLowerCase(Locale.ROOT);
            if (name.startsWith(HEADER)) {
                headers.put(name.substring(HEADER.length()), parameter.known().text(""));
            } else if (name.endsWith(".vary")) {
                parameter.accept();
            }
        }
        response.either("StatusCode").accept();
        final Property templates = response.either("ResponseTemplates");
        if (!templates.words().contains("Access-Control-Allow-Origin")) {
            templates.accept();
        }
        return headers.containsKey("allow-origin") ? ofHeaders(response, headers) : null;
    }

    private static Cors ofHeaders(final Property at, final Map<String, String> headers) {
        final List<String> methods = values(headers, "allow-methods");
        final List<String> maxAge = values(headers, "max-age");
        return at.checked(
                () ->
                        new Cors(
                                values(headers, "allow-origin"),
                                methods.isEmpty() ? METHODS : methods,
                                values(headers, "allow-headers"),
                                values(headers, "expose-headers"),
                                values(headers, "allow-credentials").contains("true"),
                                maxAge.isEmpty()
                                        ? Cors.NO_MAX_AGE
                                        : Node.text(at.position(), maxAge.get(0)).integer()));
    }

    private static List<String> values(final Map<String, String> headers, final String name) {
        return Arrays.stream(headers.getOrDefault(name, "").replace("'", "").split(","))
                .map(String::strip)
                .filter(one -> !one.isEmpty())
                .toList();
    }
}
