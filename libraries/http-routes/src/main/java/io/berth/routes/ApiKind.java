package io.berth.routes;

import java.util.List;
import java.util.Locale;

/** The kind of API in API Gateway whose rules match a site's routes. */
public enum ApiKind {
    /** The leftmost part of the path decides, and {@code {name+}} needs at least one part. */
    REST,
    /** A full match takes precedence over {@code {name+}}, which may be empty after a slash. */
    HTTP,
    /** Either kind. A request is protected if the rules of one of them protect it. */
    UNKNOWN;

    /** Returns the kind with this name, or {@link #UNKNOWN} for any other text. */
    public static ApiKind named(final String name) {
        return switch (name.strip().toLowerCase(Locale.ROOT)) {
            case "rest" -> REST;
            case "http" -> HTTP;
            default -> UNKNOWN;
        };
    }

    /**
     * Returns the kind of a site that records none. It is never {@link #HTTP}: release 0.3 applied
     * the rules of REST APIs to all sites, and an upgrade must not open what those rules protected.
     */
    static ApiKind inferredFrom(final Site.Stage stage, final List<HttpRoute> routes) {
        final boolean hasRestFeature =
                !stage.binaryTypes().isEmpty()
                        || routes.stream().anyMatch(ApiKind::hasTokenAuthorizer);
        return hasRestFeature
                        && routes.stream().allMatch(route -> route.format() == PayloadFormat.V1)
                ? REST
                : UNKNOWN;
    }

    private static boolean hasTokenAuthorizer(final HttpRoute route) {
        return route.authorizer() instanceof final Authorizer.Lambda lambda
                && lambda.style() == Authorizer.Style.TOKEN;
    }

    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT);
    }
}
