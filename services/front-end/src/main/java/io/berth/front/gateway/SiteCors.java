package io.berth.front.gateway;

import io.berth.front.http.Request;
import io.berth.front.http.Response;
import io.berth.front.url.CorsHeaders;
import io.berth.routes.ApiKind;
import io.berth.routes.Authorizer;
import io.berth.routes.Cors;
import io.berth.routes.HttpRoute;
import io.berth.routes.PayloadFormat;
import io.berth.routes.RequestPath;
import io.berth.routes.RouteTree;
import io.berth.routes.Site;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/** Applies a site's CORS settings as its kind of API does. Immutable. */
final class SiteCors {
    private static final String OPTIONS = "OPTIONS";

    private final ApiKind contract;

    /** The settings of any route, or null. An HTTP API has the same for all paths. */
    private final Cors common;

    private final RouteTree routes;

    SiteCors(final Site site, final RouteTree all) {
        contract = site.contract();
        common =
                site.routes().stream()
                        .map(HttpRoute::cors)
                        .filter(Objects::nonNull)
                        .findFirst()
                        .orElse(null);
        routes = contract == ApiKind.REST && common != null ? optionsOf(site) : all;
    }

    /**
     * Returns what takes OPTIONS at each path of a REST API. Only fixed responses have settings.
     */
    private static RouteTree optionsOf(final Site site) {
        final Map<String, HttpRoute> byShape = new HashMap<>();
        for (final HttpRoute route : site.routes()) {
            final boolean isOwn = route.method().equals(OPTIONS);
            final boolean isFixed = !isOwn && route.cors() != null;
            final boolean isDefault = route.path().equals(HttpRoute.DEFAULT);
            final HttpRoute options =
                    new HttpRoute(
                            isFixed && !isDefault ? OPTIONS : route.method(),
                            route.path(),
                            route.function(),
                            route.format(),
                            Authorizer.PUBLIC,
                            isFixed ? route.cors() : null,
                            false);
            byShape.merge(options.shape(), options, (first, next) -> isOwn ? next : first);
        }
        return new RouteTree(site.withRoutes(List.copyOf(byShape.values())));
    }

    /** Returns the response to a preflight request, or null if the request is for a route. */
    Response preflight(final Request request, final RequestPath path) {
        if (common == null || !request.method().equals(OPTIONS)) {
            return null;
        }
        final RouteTree.Match own = routes.find(OPTIONS, path);
        if (contract == ApiKind.REST) {
            return own == null || own.route().cors() == null
                    ? null
                    : CorsHeaders.fixedResponse(own.route().cors(), request);
        }
        final String method = CorsHeaders.preflightMethod(request);
        if (method == null) {
            return null;
        }
        final RouteTree.Match match =
                own != null && own.route().method().equals(OPTIONS)
                        ? own
                        : routes.find(method, path);
        final Cors withoutRoute = contract == ApiKind.HTTP ? common : null;
        final Cors cors = match == null ? withoutRoute : match.route().cors();
        return cors == null ? null : CorsHeaders.add(cors, request, Response.empty(204));
    }

    /** A REST API leaves the headers to the function, whereas an HTTP API replaces them. */
    Response applyToResult(final HttpRoute route, final Request request, final Response response) {
        if (contract == ApiKind.HTTP) {
            CorsHeaders.removeAll(response);
        } else if (contract == ApiKind.REST
                || route.format() == PayloadFormat.V1
                        && response.headers().contains(CorsHeaders.ALLOW_ORIGIN)) {
            return response;
        } else {
            response.headers().remove(CorsHeaders.ALLOW_ORIGIN);
        }
        return CorsHeaders.add(route.cors(), request, response);
    }
}
