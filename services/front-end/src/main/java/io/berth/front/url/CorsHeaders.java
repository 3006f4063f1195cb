package io.berth.front.url;

import io.berth.front.http.Request;
import io.berth.front.http.Response;
import io.berth.routes.Cors;
import io.netty.handler.codec.http.HttpHeaders;
import java.util.List;

/** Applies CORS settings to responses. */
public final class CorsHeaders {
    public static final String ALLOW_ORIGIN = "Access-Control-Allow-Origin";

    private static final String PREFIX = "Access-Control-";
    private static final String METHOD = PREFIX + "Request-Method";
    private static final List<String> RESPONSE_HEADERS =
            List.of(
                    ALLOW_ORIGIN,
                    PREFIX + "Allow-Credentials",
                    PREFIX + "Allow-Methods",
                    PREFIX + "Allow-Headers",
                    PREFIX + "Expose-Headers",
                    PREFIX + "Max-Age");

    private CorsHeaders() {}

    /** Returns the method that a preflight request asks about, or null for any other request. */
    public static String preflightMethod(final Request request) {
        return request.method().equals("OPTIONS") ? request.header(METHOD) : null;
    }

    /** Adds the CORS headers if {@code cors} is not null and allows the request's origin. */
    public static Response add(final Cors cors, final Request request, final Response response) {
        if (cors == null) {
            return response;
        }
        final HttpHeaders headers = response.headers().add("Vary", "Origin");
        final String origin = request.header("Origin");
        final String method = preflightMethod(request);
        if (origin == null
                || !allows(cors.origins(), origin)
                || method != null && !allows(cors.methods(), method)) {
            return response;
        }
        // Browsers reject the wildcard origin "*" on requests with credentials.
        headers.set(
                ALLOW_ORIGIN,
                cors.origins().contains("*") && !cors.allowsCredentials() ? "*" : origin);
        set(headers, "Allow-Credentials", cors.allowsCredentials() ? "true" : "");
        set(headers, "Expose-Headers", String.join(",", cors.exposedHeaders()));
        if (method != null) {
            set(
                    headers,
                    "Allow-Methods",
                    cors.methods().contains("*") ? method : String.join(",", cors.methods()));
            set(
                    headers,
                    "Allow-Headers",
                    cors.headers().contains("*")
                            ? request.headers().get(PREFIX + "Request-Headers", "")
                            : String.join(",", cors.headers()));
            set(headers, "Max-Age", maxAgeOf(cors));
        }
        return response;
    }

    /** Returns a REST API's response to OPTIONS, which leaves all checks to the browser. */
    public static Response fixedResponse(final Cors cors, final Request request) {
        final Response response = Response.empty(200);
        final HttpHeaders headers = response.headers().add("Vary", "Origin");
        final String origin = request.header("Origin");
        // The header holds one origin, so the frameworks' mock integrations choose among several.
        if (cors.origins().contains("*")) {
            headers.set(ALLOW_ORIGIN, "*");
        } else if (!cors.origins().isEmpty()) {
            headers.set(
                    ALLOW_ORIGIN,
                    origin != null && allows(cors.origins(), origin)
                            ? origin
                            : cors.origins().get(0));
        }
        set(headers, "Allow-Credentials", cors.allowsCredentials() ? "true" : "");
        set(headers, "Expose-Headers", String.join(",", cors.exposedHeaders()));
        set(headers, "Allow-Methods", String.join(",", cors.methods()));
        set(headers, "Allow-Headers", String.join(",", cors.headers()));
        set(headers, "Max-Age", maxAgeOf(cors));
        return response;
    }

    /** Removes the CORS headers that a function has returned. */
    public static void removeAll(final Response response) {
        RESPONSE_HEADERS.forEach(response.headers()::remove);
    }

    private static boolean allows(final List<String> allowed, final String value) {
        return allowed.stream()
                .anyMatch(one -> one.equalsIgnoreCase(value) || matchesWildcard(one, value));
    }

    /** Matches {@code *}, {@code https://*} and {@code https://*.example.com}. */
    private static boolean matchesWildcard(final String pattern, final String value) {
        final int star = pattern.indexOf('*');
        return star >= 0
                && value.length() >= pattern.length() - 1
                && value.startsWith(pattern.substring(0, star))
                && value.endsWith(pattern.substring(star + 1));
    }

    private static void set(final HttpHeaders headers, final String name, final String value) {
        if (!value.isEmpty()) {
            headers.set(PREFIX + name, value);
        }
    }

    private static String maxAgeOf(final Cors cors) {
        return cors.maxAgeS() == Cors.NO_MAX_AGE ? "" : Integer.toString(cors.maxAgeS());
    }
}
