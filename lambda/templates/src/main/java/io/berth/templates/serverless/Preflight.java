package io.berth.templates.serverless;

import io.berth.document.Node;
import io.berth.document.Position;
import java.util.Arrays;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/** The response to a REST API's preflight requests, which combines the events of one path. */
final class Preflight {
    private static final String HEADER = "method.response.header.Access-Control-";

    private final Position position;
    private final Set<String> origins = new LinkedHashSet<>();
    private final Set<String> headers = new LinkedHashSet<>();
    private final Set<String> methods = new LinkedHashSet<>(List.of("OPTIONS"));
    private boolean allowsCredentials;
    private Integer maxAgeS;

    Preflight(final Position position) {
        this.position = position;
    }

    Position position() {
        return position;
    }

    void add(final Section cors, final String method) {
        final List<String> named =
                Stream.concat(cors.texts("origins").stream(), cors.texts("origin").stream())
                        .flatMap(text -> Arrays.stream(text.split(",")))
                        .map(String::strip)
                        .toList();
        origins.addAll(named.isEmpty() ? List.of("*") : named);
        headers.addAll(
                cors.get("headers").isAbsent() ? ServiceCors.API_HEADERS : cors.texts("headers"));
        methods.addAll(ServiceCors.methodsOf(method));
        cors.texts("methods").forEach(more -> methods.addAll(ServiceCors.methodsOf(more)));
        allowsCredentials |= cors.needed("allowCredentials").bool(false);
        if (!cors.needed("maxAge").isAbsent()) {
            maxAgeS = cors.needed("maxAge").integer();
        }
        cors.note("cacheControl", "Berth's preflight responses have no Cache-Control header");
    }

    Node integration() {
        final Node response =
                Nodes.map(
                        position,
                        HEADER + "Allow-Origin",
                        quoted(origins),
                        HEADER + "Allow-Headers",
                        quoted(headers),
                        HEADER + "Allow-Methods",
                        quoted(methods),
                        HEADER + "Allow-Credentials",
                        allowsCredentials ? "'true'" : null,
                        HEADER + "Max-Age",
                        maxAgeS == null ? null : "'" + maxAgeS + "'");
        return Nodes.map(
                position,
                "Type",
                "MOCK",
                "IntegrationResponses",
                List.of(Nodes.map(position, "StatusCode", "200", "ResponseParameters", response)));
    }

    private static String quoted(final Set<String> values) {
        return "'" + String.join(",", values) + "'";
    }
}
