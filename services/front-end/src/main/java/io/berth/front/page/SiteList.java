package io.berth.front.page;

import io.berth.routes.Authorizer;
import io.berth.routes.HttpRoute;
import io.berth.routes.Site;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.function.Function;

/**
 * A tenant's sites as the web console shows them. It omits stage variables, which may be secrets.
 */
record SiteList(List<SiteRow> sites) {
    /** {@code unassignedHosts} are the custom hosts that no operator has given to the tenant. */
    record SiteRow(
            String name,
            String application,
            List<String> urls,
            List<String> unassignedHosts,
            List<RouteRow> routes) {}

    /**
     * @param access {@code public}, {@code iam}, {@code authorizer}, {@code jwt} or {@code closed}.
     * @param detail the authorizer's function or issuers, the reason why the route is closed, or
     *     empty.
     */
    record RouteRow(
            String method,
            String path,
            String function,
            String format,
            boolean isStreamed,
            boolean hasCors,
            String access,
            String detail) {}

    /**
     * @param function if it is not empty, only the routes that it serves or authorizes are listed.
     * @param urls returns the URLs at which a site is served.
     */
    static SiteList of(
            final Collection<Site> sites,
            final String function,
            final Function<Site, List<String>> urls) {
        final List<SiteRow> rows = new ArrayList<>();
        for (final Site site : sites) {
            final List<RouteRow> routes =
                    site.routes().stream()
                            .filter(route -> function.isEmpty() || route.uses(function))
                            .map(SiteList::rowOf)
                            .toList();
            if (!routes.isEmpty()) {
                final List<String> served = urls.apply(site);
                final List<String> unassigned =
                        site.hosts().stream()
                                .filter(
                                        host ->
                                                served.stream()
                                                        .noneMatch(
                                                                url ->
                                                                        url.contains(
                                                                                        "//" + host
                                                                                                + ':')
                                                                                || url.contains(
                                                                                        "//" + host
                                                                                                + '/')))
                                .toList();
                rows.add(new SiteRow(site.name(), site.application(), served, unassigned, routes));
            }
        }
        return new SiteList(rows);
    }

    private static RouteRow rowOf(final HttpRoute route) {
        if (route.authorizer() instanceof final Authorizer.Lambda lambda) {
            return rowOf(route, "authorizer", lambda.function());
        }
        if (route.authorizer() instanceof final Authorizer.Jwt jwt) {
            return rowOf(route, "jwt", String.join(" or ", jwt.issuers()));
        }
        if (route.authorizer() instanceof final Authorizer.Closed closed) {
            return rowOf(route, "closed", closed.reason());
        }
        return rowOf(route, route.authorizer().toString(), "");
    }

    private static RouteRow rowOf(final HttpRoute route, final String access, final String detail) {
        return new RouteRow(
                route.method(),
                route.path(),
                route.function(),
                route.format().toString(),
                route.isStreamed(),
                route.cors() != null,
                access,
                detail);
    }
}
