package io.berth.ops.routes;

import io.berth.errors.UserError;
import io.berth.routes.Authorizer;
import io.berth.routes.Cors;
import io.berth.routes.HttpRoute;
import io.berth.routes.IdentitySource;
import io.berth.routes.PayloadFormat;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;
import picocli.CommandLine;

/**
 * Reads and writes the settings of a route to servers, under the names of the options of {@code
 * berth routes add}.
 */
public final class RouteSettings {
    /** The options that a route to servers can use, without their dashes. */
    public static final List<String> NAMES =
            List.of(
                    "sticky",
                    "auth",
                    "authorizer",
                    "authorizer-type",
                    "identity-source",
                    "authorizer-cache",
                    "jwt-issuer",
                    "jwt-audience",
                    "jwt-scope",
                    "cors-origin",
                    "cors-method",
                    "cors-header",
                    "cors-expose-header",
                    "cors-credentials",
                    "cors-max-age",
                    "format",
                    "stream");

    private RouteSettings() {}

    /**
     * Returns the route, or throws a {@link UserError}.
     *
     * @param key such as {@code POST /chat} or {@code $default}.
     */
    public static HttpRoute read(
            final String tenant,
            final String function,
            final String key,
            final Map<String, List<String>> settings) {
        final RouteOptions options = new RouteOptions();
        final List<String> arguments = new ArrayList<>();
        settings.forEach(
                (name, values) ->
                        values.forEach(value -> arguments.add("--" + name + '=' + value)));
        try {
            new CommandLine(options)
                    .setExpandAtFiles(false)
                    .parseArgs(arguments.toArray(String[]::new));
            final HttpRoute route =
                    options.wanted(new SiteName(tenant, ""), List.of(key, function))
                            .to(true)
                            .route();
            SiteEditor.looksLikePattern(route);
            return route;
        } catch (final CommandLine.ParameterException | UserError ex) {
            throw new UserError(ex.getMessage().replaceAll("(?<![\\w-])--(?=[a-z])", ""), ex);
        }
    }

    /** Returns the settings that differ from their defaults. */
    public static Map<String, List<String>> of(final HttpRoute route) {
        final Map<String, List<String>> settings = new LinkedHashMap<>();
        settings.put("sticky", textsOf(Stream.ofNullable(route.stickyKey()).toList()));
        if (route.authorizer() instanceof Authorizer.Iam) {
            settings.put("auth", List.of("iam"));
        } else if (route.authorizer() instanceof final Authorizer.Lambda lambda) {
            settings.put("authorizer", List.of(lambda.function()));
            settings.put(
                    "authorizer-type",
                    List.of(
                            lambda.style()
                                    .name()
                                    .replaceFirst("_.*", "")
                                    .toLowerCase(Locale.ROOT)));
            settings.put("identity-source", identityOf(lambda.sources()));
            settings.put(
                    "authorizer-cache",
                    lambda.cacheS() == 0 ? List.of() : List.of(lambda.cacheS() + "s"));
        } else if (route.authorizer() instanceof final Authorizer.Jwt jwt) {
            settings.put("jwt-issuer", jwt.issuers());
            settings.put("jwt-audience", jwt.audiences());
            settings.put("jwt-scope", jwt.scopes());
            settings.put("identity-source", identityOf(List.of(jwt.source())));
        }
        if (route.cors() != null) {
            addCors(route.cors(), settings);
        }
        settings.put(
                "format",
                route.format() == PayloadFormat.HTTP
                        ? List.of()
                        : List.of(route.format().toString()));
        settings.put("stream", route.isStreamed() ? List.of("true") : List.of());
        settings.values().removeIf(List::isEmpty);
        return settings;
    }

    private static void addCors(final Cors cors, final Map<String, List<String>> settings) {
        settings.put("cors-origin", cors.origins());
        settings.put("cors-method", cors.methods());
        settings.put("cors-header", cors.headers());
        settings.put("cors-expose-header", cors.exposedHeaders());
        settings.put("cors-credentials", cors.allowsCredentials() ? List.of("true") : List.of());
        settings.put(
                "cors-max-age",
                cors.maxAgeS() == Cors.NO_MAX_AGE ? List.of() : List.of(cors.maxAgeS() + "s"));
    }

    private static List<String> identityOf(final List<IdentitySource> sources) {
        if (sources.isEmpty()) {
            return List.of("none");
        }
        return sources.equals(List.of(IdentitySource.AUTHORIZATION)) ? List.of() : textsOf(sources);
    }

    private static List<String> textsOf(final List<?> values) {
        return values.stream().map(Object::toString).toList();
    }
}
