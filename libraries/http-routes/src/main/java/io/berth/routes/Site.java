package io.berth.routes;

import io.berth.aws.Arn;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/**
 * The routes of one host, which correspond to one API of API Gateway. It belongs to a tenant.
 *
 * @param name the first label of the host {@code NAME.TENANT.DOMAIN}.
 * @param application the application whose template defines the site, or empty.
 * @param hosts custom host names, which are served only if an operator assigns them to the tenant.
 * @param api the kind of API whose rules match the routes.
 * @param region the region of the site's template, or empty if it records none.
 */
public record Site(
        String name,
        String application,
        List<String> hosts,
        Stage stage,
        List<HttpRoute> routes,
        ApiKind api,
        String region) {
    public static final int MAX_ROUTES = 2_000;
    public static final int MAX_HOSTS = 20;

    /**
     * What API Gateway sets for a whole API.
     *
     * @param name the stage in events. It is never part of a URL.
     * @param binaryTypes the media types, possibly with {@code *}, whose request bodies are in
     *     base64 in format 1.0. Bodies that are not UTF-8 always are.
     */
    public record Stage(String name, Map<String, String> variables, List<String> binaryTypes) {

        private static final Pattern NAME = Pattern.compile("\\$default|[\\w-]{1,128}");

        public static final Stage DEFAULT = new Stage("$default", Map.of(), List.of());

        public Stage {
            if (!NAME.matcher(name).matches()) {
                throw new IllegalArgumentException(
                        "a stage's name must have 1 to 128 letters, digits, '-' or '_', not '"
                                + name
                                + "'");
            }
            variables = Collections.unmodifiableMap(new TreeMap<>(variables));
            binaryTypes = List.copyOf(binaryTypes);
        }
    }

    /**
     * Throws {@link IllegalArgumentException} with a message for the user if a value is invalid.
     */
    public Site {
        HostNames.checkLabel(name);
        Objects.requireNonNull(api, "api");
        if (!region.isEmpty() && !Arn.isRegion(region)) {
            throw new IllegalArgumentException(
                    "'" + region + "' is not a region such as eu-west-1");
        }
        hosts = hosts.stream().map(HostNames::custom).distinct().sorted().toList();
        if (routes.size() > MAX_ROUTES || hosts.size() > MAX_HOSTS) {
            throw new IllegalArgumentException(
                    "a site has at most %s routes and %s custom hosts"
                            .formatted(MAX_ROUTES, MAX_HOSTS));
        }
        routes =
                routes.stream()
                        .sorted(
                                Comparator.comparing(HttpRoute::path)
                                        .thenComparing(HttpRoute::method))
                        .toList();
        final Map<String, HttpRoute> byShape = new HashMap<>();
        for (final HttpRoute route : routes) {
            final HttpRoute other = byShape.put(route.shape(), route);
            if (other != null) {
                throw new IllegalArgumentException(
                        "the routes "
                                + other.key()
                                + " and "
                                + route.key()
                                + " match the same requests: remove one");
            }
        }
    }

    /** Creates a site that follows the rules of both kinds of API. */
    public Site(
            final String name,
            final String application,
            final List<String> hosts,
            final Stage stage,
            final List<HttpRoute> routes) {
        this(name, application, hosts, stage, routes, ApiKind.UNKNOWN, "");
    }

    /** Returns a site without routes that belongs to no application. */
    public static Site empty(final String name) {
        return new Site(name, "", List.of(), Stage.DEFAULT, List.of());
    }

    public Site withRoutes(final List<HttpRoute> others) {
        return new Site(name, application, hosts, stage, others, api, region);
    }

    /** Returns the site with the format {@code http} for each route whose function matches. */
    public Site passingHttpTo(final Predicate<String> functions) {
        return withRoutes(
                routes.stream()
                        .map(
                                one ->
                                        functions.test(one.function())
                                                ? new HttpRoute(
                                                        one.method(),
                                                        one.path(),
                                                        one.function(),
                                                        PayloadFormat.HTTP,
                                                        one.authorizer(),
                                                        one.cors(),
                                                        one.isStreamed(),
                                                        one.stickyKey(),
                                                        one.tenantId())
                                                : one)
                        .toList());
    }

    public Site withHosts(final List<String> others) {
        return new Site(name, application, others, stage, routes, api, region);
    }

    public Site withApi(final ApiKind other) {
        return new Site(name, application, hosts, stage, routes, other, region);
    }

    public Site withRegion(final String other) {
        return new Site(name, application, hosts, stage, routes, api, other);
    }

    /**
     * Returns the kind of API whose events, responses and CORS the site has. Without a region it is
     * unknown, and each route's format decides, as the functions of such a site expect.
     */
    public ApiKind contract() {
        return region.isEmpty() ? ApiKind.UNKNOWN : api;
    }

    /**
     * Returns what an HTTP API puts before the path in events, such as {@code /prod}, or nothing.
     */
    public String stagePath() {
        return contract() == ApiKind.HTTP && !stage.name().equals(Stage.DEFAULT.name())
                ? '/' + stage.name()
                : "";
    }
}
