package io.berth.front.url;

import com.fasterxml.jackson.databind.JsonNode;
import io.berth.front.http.Request;
import io.berth.front.http.Response;
import io.netty.handler.codec.http.HttpHeaders;
import java.util.stream.Collectors;

/**
 * The settings of a function URL.
 *
 * @param isPublic whether the URL can be called without an access key.
 * @param cors the CORS settings in Lambda's format, or empty if the function handles CORS itself.
 */
public record UrlSettings(boolean isPublic, boolean isStreamed, JsonNode cors) {
    private static final String PREFIX = "Access-Control-";
    private static final String METHOD = PREFIX + "Request-Method";

    boolean isPreflight(final Request request) {
        return !cors.isEmpty()
                && request.method().equals("OPTIONS")
                && request.header(METHOD) != null;
    }

    /** Adds the CORS headers if the request's origin is allowed. */
    Response withCors(final Request request, final Response response) {
        if (cors.isEmpty()) {
            return response;
        }
        final HttpHeaders headers = response.headers().add("Vary", "Origin");
        final String origin = request.header("Origin");
        if (origin == null
                || !allows("AllowOrigins", origin)
                || isPreflight(request) && !allows("AllowMethods", request.header(METHOD))) {
            return response;
        }
        // Browsers reject the wildcard origin "*" on requests with credentials.
        final boolean credentials = cors.path("AllowCredentials").asBoolean();
        set(headers, "Allow-Origin", allows("AllowOrigins", "*") && !credentials ? "*" : origin);
        set(headers, "Allow-Credentials", credentials ? "true" : "");
        set(headers, "Expose-Headers", joined("ExposeHeaders"));
        if (isPreflight(request)) {
            set(
                    headers,
                    "Allow-Methods",
                    allows("AllowMethods", "*") ? request.header(METHOD) : joined("AllowMethods"));
            set(
                    headers,
                    "Allow-Headers",
                    allows("AllowHeaders", "*")
                            ? request.headers().get(PREFIX + "Request-Headers", "")
                            : joined("AllowHeaders"));
            set(headers, "Max-Age", cors.path("MaxAge").asText());
        }
        return response;
    }

    private boolean allows(final String list, final String value) {
        return cors.path(list)
                .valueStream()
                .map(JsonNode::asText)
                .anyMatch(
                        one ->
                                one.equals("*")
                                        || one.equalsIgnoreCase(value)
                                        || one.endsWith("://*")
                                                && value.startsWith(one.replace("*", "")));
    }

    private String joined(final String list) {
        return cors.path(list).valueStream().map(JsonNode::asText).collect(Collectors.joining(","));
    }

    private static void set(final HttpHeaders headers, final String name, final String value) {
        if (!value.isEmpty()) {
            headers.set(PREFIX + name, value);
        }
    }
}
