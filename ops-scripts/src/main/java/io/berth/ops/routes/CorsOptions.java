package io.berth.ops.routes;

import io.berth.ops.cli.Checks;
import io.berth.ops.cli.DurationConverter;
import io.berth.routes.Cors;
import io.berth.routes.HttpRoute;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import picocli.CommandLine.Option;

/** The options that let pages of other origins call a route. */
final class CorsOptions {
    @Option(
            names = "--cors-origin",
            split = ",",
            paramLabel = "ORIGIN",
            description =
                    "An origin whose pages may call the route, such as https://example.com, or *; repeatable. Without it, the function handles CORS itself.")
    private List<String> origins;

    @Option(
            names = "--cors-method",
            split = ",",
            paramLabel = "METHOD",
            description = "A method that those pages may use; repeatable (default: the route's).")
    private List<String> methods;

    @Option(
            names = "--cors-header",
            split = ",",
            paramLabel = "NAME",
            description = "A request header that they may send, or *; repeatable.")
    private List<String> headers;

    @Option(
            names = "--cors-expose-header",
            split = ",",
            paramLabel = "NAME",
            description = "A response header that they may read; repeatable.")
    private List<String> exposedHeaders;

    @Option(names = "--cors-credentials", description = "Let them send cookies.")
    private boolean allowsCredentials;

    @Option(
            names = "--cors-max-age",
            paramLabel = "DURATION",
            converter = DurationConverter.OfLength.class,
            description = "How long browsers may cache a preflight response.")
    private Duration maxAge;

    /** Returns the settings for a route with this method, or null if no origin was given. */
    Cors cors(final String method) {
        if (origins == null) {
            Checks.check(
                    methods == null
                            && headers == null
                            && exposedHeaders == null
                            && !allowsCredentials
                            && maxAge == null,
                    "the other --cors options need --cors-origin");
            return null;
        }
        final List<String> allowed = tidy(origins).stream().map(CorsOptions::origin).toList();
        Checks.check(!allowed.isEmpty(), "--cors-origin must name an origin");
        Checks.check(
                !allowsCredentials || !allowed.contains("*"),
                "browsers send no cookies to a route that allows the origin *: name the origins, or omit --cors-credentials");
        final List<String> used =
                tidy(methods == null ? List.of(method) : methods).stream()
                        .map(one -> one.toUpperCase(Locale.ROOT))
                        .map(one -> one.equals(HttpRoute.ANY) ? "*" : one)
                        .toList();
        return Checks.valid(
                () ->
                        new Cors(
                                allowed,
                                used,
                                tidy(headers),
                                tidy(exposedHeaders),
                                allowsCredentials,
                                maxAge == null ? Cors.NO_MAX_AGE : (int) maxAge.toSeconds()));
    }

    /** Browsers send an origin in lower case, and without the slash that a pasted URL has. */
    private static String origin(final String written) {
        final String origin = written.toLowerCase(Locale.ROOT).replaceFirst("/$", "");
        Checks.check(
                origin.matches("\\*|[a-z][a-z0-9+.-]*://[^/?#\\s]+"),
                "--cors-origin must be * or a scheme and a host, such as https://example.com");
        return origin;
    }

    private static List<String> tidy(final List<String> values) {
        return Stream.ofNullable(values)
                .flatMap(List::stream)
                .map(String::strip)
                .filter(one -> !one.isEmpty())
                .distinct()
                .toList();
    }
}
