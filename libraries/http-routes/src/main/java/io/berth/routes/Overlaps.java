package io.berth.routes;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/** Finds the routes of a site that overlap in a way that is easy to overlook. */
public final class Overlaps {
    private Overlaps() {}

    /** Returns a warning about the first such overlap, if the site has one. */
    public static Optional<String> warningAbout(final Site site) {
        final RouteTree tree = new RouteTree(site);
        return aboutPublicRoute(site, tree).or(() -> aboutClosedRoute(site, tree));
    }

    /** A protected catch-all route matches whatever follows another route's prefix. */
    private static Optional<String> aboutClosedRoute(final Site site, final RouteTree tree) {
        for (final HttpRoute route : site.routes()) {
            for (final String method : HttpRoute.METHODS) {
                if (route.path().contains("{proxy")
                        && selects(tree, method, route.path(), route)
                        && tree.isProtectedWithoutPrefix(
                                method, new RequestPath(route.path()), route)) {
                    return Optional.of(
                            "warning: %s is closed in site %s, because a router that takes the parameter 'proxy' for the whole path would serve a route with another authorizer; give the parameter another name, such as {path+}"
                                    .formatted(route.key(), site.name()));
                }
            }
        }
        return Optional.empty();
    }

    /**
     * An HTTP API takes some requests from a protected greedy route and gives them to a public one,
     * as API Gateway does. The two routes call different functions, or {@link RouteTree} would keep
     * the protection.
     */
    private static Optional<String> aboutPublicRoute(final Site site, final RouteTree actual) {
        final RouteTree asRest = new RouteTree(site.withApi(ApiKind.REST));
        final List<HttpRoute> guarded =
                site.routes().stream()
                        .filter(one -> !one.isPublic() && PathPattern.isGreedy(one.path()))
                        .toList();
        final List<HttpRoute> open =
                site.routes().stream()
                        .filter(
                                one ->
                                        one.isPublic()
                                                && !one.isCatchAll()
                                                && one.path().contains("{"))
                        .toList();
        for (final HttpRoute greedy : guarded) {
            for (final HttpRoute full : open) {
                final String method =
                        (full.method().equals(HttpRoute.ANY) ? greedy : full).method();
                final String path = merged(greedy, full);
                if (selects(actual, method, path, full) && selects(asRest, method, path, greedy)) {
                    return Optional.of(
                            "warning: %s %s is public in site %s, because an HTTP API prefers %s to the protected route %s; add a protected route for that path if this is not intended"
                                    .formatted(
                                            method, path, site.name(), full.key(), greedy.key()));
                }
            }
        }
        return Optional.empty();
    }

    /**
     * Returns the public route through which a deleted route's requests would reach its function,
     * if that route was protected.
     */
    public static Optional<HttpRoute> publicHeirOf(
            final HttpRoute deleted, final Site before, final Site after) {
        if (deleted.isPublic() || deleted.path().equals(HttpRoute.DEFAULT)) {
            return Optional.empty();
        }
        final RouteTree former = new RouteTree(before);
        final RouteTree tree = new RouteTree(after);
        return HttpRoute.METHODS.stream()
                .filter(method -> selects(former, method, deleted.path(), deleted))
                .map(method -> tree.find(method, new RequestPath(deleted.path())))
                .filter(Objects::nonNull)
                .map(RouteTree.Match::route)
                .filter(heir -> heir.isPublic() && heir.sharesFunctionWith(deleted))
                .findFirst();
    }

    /** Fills the parameters of one route with the text that the greedy route has in their place. */
    private static String merged(final HttpRoute greedy, final HttpRoute full) {
        final List<String> prefix = PathPattern.segments(greedy.path());
        final List<String> path = new ArrayList<>(PathPattern.segments(full.path()));
        for (int i = 0; i < Math.min(prefix.size(), path.size()); i++) {
            if (PathPattern.isParameter(path.get(i)) && !PathPattern.isParameter(prefix.get(i))) {
                path.set(i, prefix.get(i));
            }
        }
        return '/' + String.join("/", path);
    }

    private static boolean selects(
            final RouteTree tree, final String method, final String path, final HttpRoute route) {
        final RouteTree.Match match = tree.find(method, new RequestPath(path));
        return match != null && match.route().equals(route);
    }
}
