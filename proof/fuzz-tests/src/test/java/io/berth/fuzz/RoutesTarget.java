package io.berth.fuzz;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.berth.json.Json;
import io.berth.routes.ApiKind;
import io.berth.routes.Authorizer;
import io.berth.routes.Cors;
import io.berth.routes.HttpRoute;
import io.berth.routes.IdentitySource;
import io.berth.routes.PayloadFormat;
import io.berth.routes.RequestPath;
import io.berth.routes.RouteTree;
import io.berth.routes.Site;
import io.berth.routes.SiteJson;
import io.berth.routes.migration.StoredSites;
import java.util.List;

/** A site as a tenant may store it, followed by a line with the path of a request. */
public final class RoutesTarget {
    private RoutesTarget() {}

    static List<byte[]> seeds() {
        final Authorizer token =
                new Authorizer.Lambda(
                        "a",
                        Authorizer.Style.TOKEN,
                        List.of(IdentitySource.AUTHORIZATION),
                        "Bearer .{1,9}",
                        1);
        final Authorizer jwt =
                new Authorizer.Jwt("https://a.example:1/b", List.of("web"), List.of("read"));
        final Cors cors = new Cors(List.of("*"), List.of("GET"), List.of(), List.of(), false, 1);
        final Site site =
                Site.empty("web")
                        .withHosts(List.of("a.example"))
                        .withRoutes(
                                List.of(
                                        new HttpRoute(
                                                "GET",
                                                "/a/{id}",
                                                "f:live",
                                                PayloadFormat.V1,
                                                token,
                                                cors,
                                                true),
                                        new HttpRoute(
                                                "PUT",
                                                "/a/{id}",
                                                "f",
                                                PayloadFormat.V2,
                                                jwt,
                                                null,
                                                false),
                                        new HttpRoute("ANY", "/{proxy+}", "f", PayloadFormat.V2)));
        return List.of((SiteJson.of(site) + "\n/b/..%2Fa/%31").getBytes(UTF_8));
    }

    /** Loads what the first input would have to wait for. */
    public static void fuzzerInitialize() {
        seeds().forEach(RoutesTarget::fuzzerTestOneInput);
    }

    public static void fuzzerTestOneInput(final byte[] input) {
        final String[] parts = new String(input, UTF_8).split("\n", 2);
        final Site site;
        try {
            site = StoredSites.read(Json.objectOf(parts[0].getBytes(UTF_8)));
        } catch (final IllegalArgumentException refusal) {
            return;
        }
        Findings.check(
                site.equals(SiteJson.parse(SiteJson.of(site))), "a site changes when it is stored");
        final RouteTree tree = new RouteTree(site);
        final RequestPath path = new RequestPath(parts[parts.length - 1]);
        final RouteTree.Match match = tree.find("GET", path);
        if (match != null && !tree.isAmbiguous("GET", path, match.route())) {
            final boolean mayBeEmpty = site.api() != ApiKind.REST && match.route().isCatchAll();
            Findings.check(
                    mayBeEmpty || !match.parameters().containsValue(""),
                    "a path parameter is empty");
        }
    }
}
