package io.berth.front.url;

import com.fasterxml.jackson.databind.JsonNode;
import io.berth.front.http.Request;
import io.berth.front.http.Response;
import io.netty.handler.codec.http.HttpHeaders;
import java.util.stream.Collectors;

/**
 * How a function URL answers.
 *
 * @param isPublic it needs no access key.
 * @param cors as Lambda's API has it; empty: the function itself answers browsers.
 */
public record UrlSettings(boolean isPublic, boolean isStreamed, JsonNode cors) {
    private static final String PREFIX = "Access-Control-";
    private static final String METHOD = PREFIX + "Request-Method";

    boolean isPreflight(final Request request) {
        return !cors.isEmpty()
                && request.method().equals("OPTIONS")
                && request.header(METHOD) != null;
    }

    /** Adds the headers for the request's origin, if that is allowed. */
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
        // With credentials, browsers take no star.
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
