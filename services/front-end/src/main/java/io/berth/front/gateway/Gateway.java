package io.berth.front.gateway;

import io.berth.front.http.Caller;
import io.berth.front.http.LambdaError;
import io.berth.front.http.Request;
import io.berth.front.http.Response;
import io.berth.front.jwt.TokenVerifier;
import io.berth.front.pool.ServedPool;
import io.berth.front.url.CorsHeaders;
import io.berth.front.url.EventContext;
import io.berth.front.url.EventV1;
import io.berth.front.url.EventV2;
import io.berth.front.url.HttpCalls;
import io.berth.front.url.Integration;
import io.berth.front.url.UrlRoutes;
import io.berth.routes.Authorizer;
import io.berth.routes.HttpRoute;
import io.berth.routes.PayloadFormat;
import io.berth.routes.RequestPath;
import io.berth.routes.RouteTree;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.LongSupplier;

/** Serves the requests for a site. */
public final class Gateway {
    private final HttpCalls calls;
    private final Authorizers authorizers;
    private final JwtAuthorizers tokens;

    public Gateway(final HttpCalls calls, final TokenVerifier verifier, final LongSupplier clock) {
        this.calls = calls;
        authorizers = new Authorizers(calls, clock);
        tokens = new JwtAuthorizers(verifier);
    }

    /** Returns the tenant whose shares a request uses, or throws a 404 if no route matches. */
    public static String tenantToCharge(final Request head, final ServedSite site) {
        head.countUnder(site.unrouted());
        final RequestPath path = new RequestPath(head.rawPath());
        if (site.cors().preflight(head, path) != null) {
            return site.tenant();
        }
        final HttpRoute route = match(head, site, path).route();
        final Authorizer authorizer = route.authorizer();
        if (streams(head, site, path, route)) {
            head.allowStreamedBody();
        }
        return UrlRoutes.tenantToCharge(
                head,
                site.tenant(),
                authorizer instanceof Authorizer.Public
                        || authorizer instanceof Authorizer.Lambda
                        || authorizer instanceof Authorizer.Jwt);
    }

    /** A signature covers the body, and a method may be overridden in it. */
    private static boolean streams(
            final Request head,
            final ServedSite site,
            final RequestPath path,
            final HttpRoute route) {
        return route.format() == PayloadFormat.HTTP
                && !(route.authorizer() instanceof Authorizer.Iam)
                && !MethodOverrides.mayReadBody(head, site.routes(), path, route);
    }

    private static RouteTree.Match match(
            final Request request, final ServedSite site, final RequestPath path) {
        final RouteTree.Match match = site.routes().find(request.method(), path);
        if (match == null) {
            throw GatewayErrors.notFound();
        }
        request.countUnder(site.names().get(match.route()));
        return match;
    }

    public CompletableFuture<Response> serve(final Request request, final ServedSite site) {

        final RequestPath path = new RequestPath(request.rawPath());
        final Response preflight = site.cors().preflight(request, path);
        if (preflight != null) {
            return CompletableFuture.completedFuture(preflight);
        }
        final RouteTree.Match match = match(request, site, path);
        // Berth has no gateway responses, with which a REST API lets pages read its refusals.
        return HttpCalls.orRefusal(
                () -> authorize(request, site, path, match),
                refusal ->
                        CorsHeaders.add(
                                match.route().cors(),
                                request,
                                responseTo(refusal, site.pools().get(match.route().function()))));
    }

    private static Response responseTo(final LambdaError refusal, final ServedPool pool) {
        final Response response = GatewayErrors.responseTo(refusal);
        return pool == null ? response : pool.inOwnProtocol(response);
    }

    private CompletableFuture<Response> authorize(
            final Request request,
            final ServedSite site,
            final RequestPath path,
            final RouteTree.Match match) {
        final HttpRoute route = match.route();
        if (site.routes().isAmbiguous(request.method(), path, route)) {
            throw GatewayErrors.of(
                    400,
                    "The path is ambiguous or the method is not in upper case, so the request could also mean another protected route");
        }
        if (site.routes().isProtectedWithoutPrefix(request.method(), path, route)) {
            throw GatewayErrors.of(
                    400,
                    "A router that takes {proxy+} for the whole path would serve a protected route: request that route, or give this route's parameter another name");
        }
        MethodOverrides.check(request, site.routes(), path, route);
        if (!request.hasWholeBody() && !streams(request, site, path, route)) {
            throw GatewayErrors.of(503, "The route has just changed: send the request again");
        }
        final Caller signer =
                route.authorizer() instanceof Authorizer.Iam
                        ? UrlRoutes.signerOf(request, site.tenant())
                        : null;
        request.dropUntrustedHeaders();
        final EventContext context =
                new EventContext(
                        site.site().name(),
                        EventContext.pathOf(request.rawPath()),
                        "",
                        route.key(),
                        route.path(),
                        match.parameters(),
                        site.site().stage(),
                        site.site().contract(),
                        site.site().stagePath(),
                        signer,
                        null);
        if (route.authorizer() instanceof final Authorizer.Lambda lambda) {
            final Function<String, RouteArns> arnsOf =
                    method -> RouteArns.of(site.stageArn(), method, path, match);
            final String tenantId = RequestKeys.claimedTenantId(route.tenantId(), request, context);
            return authorizers
                    .check(
                            new Authorizers.Question(
                                    request,
                                    site,
                                    lambda,
                                    context,
                                    arnsOf.apply(request.method()),
                                    tenantId),
                            arnsOf)
                    .thenCompose(grant -> call(request, site, route, context.with(grant)));
        }
        if (route.authorizer() instanceof final Authorizer.Jwt jwt) {
            return tokens.check(request, site, jwt)
                    .thenCompose(claims -> call(request, site, route, context.with(claims)));
        }
        if (signer == null && !(route.authorizer() instanceof Authorizer.Public)) {
            throw GatewayErrors.forbidden();
        }
        return call(request, site, route, context);
    }

    private CompletableFuture<Response> call(
            final Request request,
            final ServedSite site,
            final HttpRoute route,
            final EventContext context) {
        final String key = RequestKeys.valueOf(route.stickyKey(), request, context);
        final CompletableFuture<Response> answer =
                route.format() == PayloadFormat.HTTP
                        ? calls.pass(
                                request,
                                site.function(route.function()),
                                site.pools().get(route.function()),
                                key,
                                context)
                        : calls.answer(
                                request,
                                site.function(route.function()),
                                key,
                                RequestKeys.tenantId(route.tenantId(), request, context),
                                Integration.of(context.contract(), route.format()),
                                route.isStreamed(),
                                () ->
                                        route.format() == PayloadFormat.V1
                                                ? EventV1.of(request, context, true)
                                                : EventV2.of(request, context, true));
        return route.cors() == null
                ? answer
                : answer.thenApply(response -> site.cors().applyToResult(route, request, response));
    }
}
