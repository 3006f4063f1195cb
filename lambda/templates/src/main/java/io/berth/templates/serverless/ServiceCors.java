package io.berth.templates.serverless;

import io.berth.document.Node;
import java.util.List;
import java.util.stream.Stream;

/** Translates the {@code cors} of function URLs and HTTP APIs, with the framework's defaults. */
final class ServiceCors {
    private static final List<String> URL_HEADERS =
            List.of(
                    "Content-Type",
                    "X-Amz-Date",
                    "Authorization",
                    "X-Api-Key",
                    "X-Amz-Security-Token",
                    "X-Amzn-Trace-Id");

    static final List<String> API_HEADERS =
            Stream.concat(URL_HEADERS.stream(), Stream.of("X-Amz-User-Agent")).toList();

    private ServiceCors() {}

    /** Returns the methods that a route's method stands for. */
    static List<String> methodsOf(final String method) {
        return method.equals("ANY")
                ? List.of("DELETE", "GET", "HEAD", "PATCH", "POST", "PUT")
                : List.of(method);
    }

    static Node ofUrl(final Section url) {
        return of(url, URL_HEADERS, List.of("*"));
    }

    /** Returns CloudFormation's form of the {@code cors} in a section, or null if it is off. */
    static Node of(final Section owner, final List<String> headers, final List<String> methods) {
        if (!Nodes.isOn(owner.needed("cors"))) {
            return null;
        }
        final Section cors = owner.settings("cors");
        return Nodes.map(
                cors.position(),
                "AllowOrigins",
                list(cors, "allowedOrigins", List.of("*")),
                "AllowHeaders",
                list(cors, "allowedHeaders", headers),
                "AllowMethods",
                list(cors, "allowedMethods", methods),
                "ExposeHeaders",
                list(cors, "exposedResponseHeaders", null),
                "AllowCredentials",
                cors.get("allowCredentials"),
                "MaxAge",
                cors.get("maxAge"));
    }

    /** A key that is set to null turns the default off. */
    private static List<?> list(
            final Section cors, final String key, final List<String> byDefault) {
        return cors.keys().contains(key) ? Nodes.oneOrMany(cors.get(key)) : byDefault;
    }
}
