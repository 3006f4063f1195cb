package io.berth.ops.routes;

import io.berth.ops.cli.Checks;
import io.berth.routes.ApiKind;
import io.berth.routes.Authorizer;
import io.berth.routes.HttpRoute;
import io.berth.routes.KeySource;
import io.berth.routes.PayloadFormat;
import io.berth.routes.Site;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The settings of a route on the command line. */
@Command
final class RouteOptions {
    @Option(
            names = "--format",
            paramLabel = "VERSION",
            description =
                    "API Gateway's format for events and responses: 1.0 as in REST APIs, or 2.0 as in HTTP APIs; or http to pass HTTP through to attached servers (default: http for those, and otherwise 2.0).")
    private String format;

    @Option(
            names = "--sticky",
            paramLabel = "SOURCE",
            description =
                    "Send requests with the same value to the same sandbox or server: header.NAME, cookie.NAME or claim.NAME.")
    private String stickyKey;

    @Option(
            names = "--tenant-id",
            paramLabel = "SOURCE",
            description =
                    "Where requests have the ID for a function with --tenant-isolation: claim.NAME, from a token or an authorizer's context; or header.NAME or cookie.NAME, which the caller chooses.")
    private String tenantId;

    @Option(
            names = "--api",
            paramLabel = "KIND",
            description =
                    "The kind of API whose rules match all routes of the site: rest or http (default: unchanged; for a new site, rest with --format 1.0 and otherwise the stricter result of both).")
    private String api;

    @Mixin private AuthOptions auth;
    @Mixin private CorsOptions cors;

    @Option(names = "--stream", description = "The function streams its response.")
    private boolean isStreamed;

    /**
     * A route to add.
     *
     * @param keepsAuthorizer whether it takes over the authorizer of a route that it replaces.
     * @param api the kind of API that the site becomes, or null if none was given.
     * @param hasFormat whether the route has a format that was asked for.
     */
    record Wanted(HttpRoute route, boolean keepsAuthorizer, ApiKind api, boolean hasFormat) {
        /** Returns the route for a function that has attached servers, or that has not. */
        Wanted to(final boolean takesHttp) {
            Checks.check(
                    takesHttp || route.format() != PayloadFormat.HTTP,
                    "--format http needs a function with servers, which 'berth servers attach' creates");
            return takesHttp && !hasFormat
                    ? new Wanted(
                            with(PayloadFormat.HTTP, route.authorizer()),
                            keepsAuthorizer,
                            api,
                            true)
                    : this;
        }

        ApiKind apiOf(final Site site) {
            if (api != null) {
                return api;
            }
            if (!site.routes().isEmpty()) {
                return site.api();
            }
            // The rules of HTTP APIs alone would open paths that those of REST APIs protect.
            return route.format() == PayloadFormat.V1 ? ApiKind.REST : ApiKind.UNKNOWN;
        }

        HttpRoute replacing(final HttpRoute old) {
            return keepsAuthorizer ? with(route.format(), old.authorizer()) : route;
        }

        private HttpRoute with(final PayloadFormat format, final Authorizer authorizer) {
            return new HttpRoute(
                    route.method(),
                    route.path(),
                    route.function(),
                    format,
                    authorizer,
                    route.cors(),
                    route.isStreamed(),
                    route.stickyKey(),
                    route.tenantId());
        }
    }

    /** The words are those of a {@link RouteKey}, followed by the function. */
    Wanted wanted(final SiteName site, final List<String> words) {
        final String function = words.get(words.size() - 1);
        Checks.check(
                !function.strip().matches("(?s)([A-Z]+\\s+)?(/.*|\\$default)"),
                "name the route's function after its path");
        final RouteKey key = RouteKey.parse(words.subList(0, words.size() - 1));
        final PayloadFormat payload =
                format == null ? PayloadFormat.V2 : Checks.valid(() -> PayloadFormat.parse(format));
        final Authorizer given = auth.authorizer(site, payload);
        final HttpRoute route =
                Checks.valid(
                        () ->
                                new HttpRoute(
                                        key.method(),
                                        key.path(),
                                        site.function(function),
                                        payload,
                                        given == null ? Authorizer.PUBLIC : given,
                                        cors.cors(key.method()),
                                        isStreamed,
                                        stickyKey == null ? null : KeySource.parse(stickyKey),
                                        tenantId == null ? null : KeySource.parse(tenantId)));
        final ApiKind kind = api == null ? null : ApiKind.named(api);
        Checks.check(kind != ApiKind.UNKNOWN, "--api must be rest or http");
        return new Wanted(route, given == null, kind, format != null);
    }
}
