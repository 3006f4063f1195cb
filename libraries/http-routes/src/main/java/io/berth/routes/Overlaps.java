package io.berth.routes;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Finds requests that an HTTP API takes from a protected greedy route and gives to a public one,
 * although a REST API would not. That is API Gateway's rule, but it is easy to overlook.
 */
public final class Overlaps {
    private Overlaps() {}

    /** Returns a warning about the first such request, if the site has one. */
    public static Optional<String> warningAbout(final Site site) {
        final RouteTree actual = new RouteTree(site);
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
