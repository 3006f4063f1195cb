package io.berth.routes;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/**
 * Finds requests that an HTTP API takes from a protected greedy route and gives to a public one,
 * although a REST API would not. That is API Gateway's rule, but it is easy to overlook. The two
 * routes call different functions, or {@link RouteTree} would keep the protection.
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
