package io.berth.front.gateway;

import io.berth.aws.Arn;
import io.berth.aws.FunctionName;
import io.berth.control.requests.RouteName;
import io.berth.front.pool.ServedPool;
import io.berth.routes.HttpRoute;
import io.berth.routes.RouteTree;
import io.berth.routes.Site;
import java.util.IdentityHashMap;
import java.util.Map;

/**
 * A tenant's site, prepared for serving.
 *
 * @param names those under which requests are counted, by the identity of their route.
 * @param unrouted the name for requests that match no route.
 * @param pools the tenant's, by function.
 */
public record ServedSite(
        String tenant,
        Site site,
        RouteTree routes,
        SiteCors cors,
        Map<HttpRoute, RouteName> names,
        RouteName unrouted,
        Map<String, ServedPool> pools) {
    public ServedSite(final String tenant, final Site site) {
        this(tenant, site, new RouteTree(site));
    }

    private ServedSite(final String tenant, final Site site, final RouteTree routes) {
        this(
                tenant,
                site,
                routes,
                new SiteCors(site, routes),
                namesOf(tenant, site),
                new RouteName(tenant, site.name(), RouteName.NO_ROUTE, ""),
                Map.of());
    }

    public ServedSite with(final Map<String, ServedPool> others) {
        return new ServedSite(tenant, site, routes, cors, names, unrouted, others);
    }

    private static Map<HttpRoute, RouteName> namesOf(final String tenant, final Site site) {
        final Map<HttpRoute, RouteName> names = new IdentityHashMap<>();
        for (final HttpRoute route : site.routes()) {
            final String function = route.function().split(":", 2)[0];
            names.put(route, new RouteName(tenant, site.name(), route.key(), function));
        }
        return names;
    }

    private String region() {
        return site.region().isEmpty() ? Arn.DEFAULT_REGION : site.region();
    }

    /** Returns the start of every ARN in the site's policies, up to the slash before the method. */
    String stageArn() {
        return Arn.of("execute-api", region(), site.name()) + '/' + site.stage().name() + '/';
    }

    /** Returns the tenant's function for {@code NAME} or {@code NAME:QUALIFIER}. */
    FunctionName function(final String name) {
        final int colon = name.indexOf(':');
        return new FunctionName(
                tenant,
                region(),
                colon < 0 ? name : name.substring(0, colon),
                colon < 0 ? null : name.substring(colon + 1));
    }
}
