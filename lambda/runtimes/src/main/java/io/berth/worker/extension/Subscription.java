package io.berth.worker.extension;

import java.net.URI;
import java.net.URISyntaxException;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * A validated request to the Telemetry API or the Logs API. It keeps no host, because telemetry can
 * only go to a port of the subscriber's own sandbox.
 *
 * @param types some of {@code platform}, {@code function} and {@code extension}.
 * @param requestLine the HTTP method and path, or null for lines of JSON over TCP.
 */
record Subscription(
        boolean isLogsApi,
        String schemaVersion,
        List<String> types,
        int port,
        String requestLine,
        int maxItems,
        int maxBytes,
        int timeoutMs) {
    static final String HOST = "sandbox.localdomain";

    private static final Set<String> TYPES = Set.of("platform", "function", "extension");
    private static final List<String> LOGS_SCHEMAS = List.of("2020-08-15", "2021-03-18");
    private static final List<String> SCHEMAS = List.of("2022-07-01", "2022-12-13", "2025-01-29");
    private static final Set<String> ONLY_IN_LOGS =
            Set.of("platform.end", "platform.fault", "platform.logsSubscription");
    private static final Set<String> IN_BOTH =
            Set.of(
                    "platform.start",
                    "platform.report",
                    "platform.extension",
                    "platform.logsDropped");
    private static final int RUNTIME_API_PORT = 9001;
    private static final int LONGEST_URI = 2_048;

    static String apiName(final boolean isLogsApi) {
        return isLogsApi ? "Logs" : "Telemetry";
    }

    static Subscription parse(final String body, final boolean isLogsApi) throws ApiError {
        try {
            return read(object(JsonInput.object(body), "the body"), isLogsApi);
        } catch (final IllegalArgumentException | URISyntaxException invalid) {
            throw new ApiError(400, apiName(isLogsApi) + ".ValidationError", invalid.getMessage());
        }
    }

    private static Subscription read(final Map<?, ?> request, final boolean isLogsApi)
            throws URISyntaxException {
        final List<String> schemas = isLogsApi ? LOGS_SCHEMAS : SCHEMAS;
        final String schema = text(request, "schemaVersion", schemas.get(0));
        require(schemas.contains(schema), "schemaVersion must be one of " + schemas);
        final List<String> types =
                request.get("types") instanceof final List<?> given
                        ? given.stream().map(String::valueOf).distinct().toList()
                        : List.of();
        require(
                !types.isEmpty() && TYPES.containsAll(types),
                "types must list some of platform, function and extension");
        final Map<?, ?> destination = object(request.get("destination"), "destination");
        final String protocol = text(destination, "protocol", "");
        final int port;
        final String requestLine;
        if (protocol.equals("TCP")) {
            port = number(destination, "port", 0, 1, 65_535);
            requestLine = null;
        } else {
            require(protocol.equals("HTTP"), "protocol must be HTTP or TCP");
            final URI uri = uri(text(destination, "URI", ""));
            final String method = text(destination, "method", "POST");
            require(method.equals("POST") || method.equals("PUT"), "method must be POST or PUT");
            port = uri.getPort();
            requestLine =
                    method
                            + " "
                            + (uri.getRawPath().isEmpty() ? "/" : uri.getRawPath())
                            + (uri.getRawQuery() == null ? "" : "?" + uri.getRawQuery());
        }
        require(
                port >= 1 && port <= 65_535 && port != RUNTIME_API_PORT,
                "the destination needs a port from 1 to 65535, other than " + RUNTIME_API_PORT);
        final Map<?, ?> buffering =
                request.get("buffering") == null
                        ? Map.of()
                        : object(request.get("buffering"), "buffering");
        return new Subscription(
                isLogsApi,
                schema,
                types,
                port,
                requestLine,
                number(buffering, "maxItems", 10_000, 1_000, 10_000),
                number(buffering, "maxBytes", 256 << 10, 256 << 10, 1 << 20),
                number(buffering, "timeoutMs", 1_000, 25, 30_000));
    }

    private static URI uri(final String text) throws URISyntaxException {
        require(text.length() <= LONGEST_URI, "URI has more than " + LONGEST_URI + " characters");
        final URI uri = new URI(new URI(text).toASCIIString());
        require(
                "http".equalsIgnoreCase(uri.getScheme())
                        && uri.getRawUserInfo() == null
                        && (HOST.equalsIgnoreCase(uri.getHost())
                                || "sandbox".equalsIgnoreCase(uri.getHost())),
                "URI must have the form http://" + HOST + ":PORT/PATH");
        return uri;
    }

    private static Map<?, ?> object(final Object value, final String name) {
        require(value instanceof Map, name + " must be a JSON object");
        return (Map<?, ?>) value;
    }

    /** Treats an empty string as missing, because Go's clients send it for an unset field. */
    private static String text(final Map<?, ?> fields, final String name, final String otherwise) {
        final Object value = fields.get(name);
        return value == null || value.equals("") ? otherwise : value.toString();
    }

    private static int number(
            final Map<?, ?> fields,
            final String name,
            final int otherwise,
            final int least,
            final int most) {
        final Object value = fields.get(name);
        if (value == null) {
            return otherwise;
        }
        require(
                value instanceof final Double number && number >= least && number <= most,
                name + " must be a number from " + least + " to " + most);
        return ((Double) value).intValue();
    }

    private static void require(final boolean holds, final String otherwise) {
        if (!holds) {
            throw new IllegalArgumentException(otherwise);
        }
    }

    /** Returns whether the subscriber gets events of a type such as {@code platform.start}. */
    boolean wants(final String type) {
        if (!type.startsWith("platform.")) {
            return types.contains(type);
        }
        if (!types.contains("platform")) {
            return type.equals("platform.logsDropped");
        }
        if (type.equals("platform.runtimeDone")) {
            return !schemaVersion.equals(LOGS_SCHEMAS.get(0));
        }
        return IN_BOTH.contains(type) || ONLY_IN_LOGS.contains(type) == isLogsApi;
    }

    /** Returns whether a line of a JSON log is sent as an object rather than as a string. */
    boolean takesObjects() {
        return SCHEMAS.indexOf(schemaVersion) > 0;
    }
}
