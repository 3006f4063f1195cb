package io.berth.deploy;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.berth.routes.ApiKind;
import io.berth.routes.Authorizer;
import io.berth.routes.Cors;
import io.berth.routes.HttpRoute;
import io.berth.routes.PayloadFormat;
import io.berth.routes.Site;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class SiteChangesTest {
    private static Site oldSite(final PayloadFormat format) {
        final Cors cors = new Cors(List.of("*"), List.of(), List.of(), List.of(), false, 1);
        return new Site(
                "web",
                "shop",
                List.of(),
                new Site.Stage("prod", Map.of(), List.of()),
                List.of(new HttpRoute("GET", "/", "f", format, Authorizer.PUBLIC, cors, false)));
    }

    @Test
    void shouldNameWhatChangesWhenAnOldHttpApiIsDeployedAgain() {
        final Site old = oldSite(PayloadFormat.V2);
        final Site next = old.withApi(ApiKind.HTTP).withRegion("eu-west-1");
        assertEquals(
                List.of(
                        "API from unknown to http",
                        "region from none to eu-west-1",
                        "events in format 2.0 now omit headers.cookie",
                        "rawPath now starts with /prod",
                        "the CORS headers of functions are now all replaced",
                        "a preflight request for a path without a route now gets status 204"),
                SiteChanges.differences(old, next).list());
        assertEquals(List.of(), SiteChanges.differences(next, next).list());
    }

    @Test
    void shouldNameARouteThatIsNoLongerClosed() {
        final Site closed = siteWith("/{id}", new Authorizer.Closed("a JWT authorizer"));
        final Authorizer jwt = new Authorizer.Jwt("https://a.test", List.of("web"), List.of());
        assertEquals(
                List.of(
                        "route GET /{id} changed",
                        "route GET /{id} was closed and is now open with jwt (https://a.test, audience web)"),
                SiteChanges.differences(closed, siteWith("/{id}", jwt)).list());
        assertEquals(
                "route GET /{key} was closed and is now public",
                SiteChanges.differences(closed, siteWith("/{key}", Authorizer.PUBLIC))
                        .list()
                        .get(2));
        assertEquals(
                List.of("route GET /{id} changed"),
                SiteChanges.differences(closed, siteWith("/{id}", new Authorizer.Closed("other")))
                        .list());
    }

    private static Site siteWith(final String path, final Authorizer authorizer) {
        return Site.empty("web")
                .withRoutes(
                        List.of(
                                new HttpRoute(
                                        "GET",
                                        path,
                                        "f",
                                        PayloadFormat.V2,
                                        authorizer,
                                        null,
                                        false)));
    }

    @Test
    void shouldNameWhatARollbackToAnOldRestApiUndoes() {
        final Site old = oldSite(PayloadFormat.V1).withApi(ApiKind.REST);
        assertEquals(
                List.of(
                        "region from us-east-1 to none",
                        "response headers that differ only in case are no longer all sent",
                        "functions no longer need to return their own CORS headers",
                        "a preflight request no longer gets a fixed response with status 200"),
                SiteChanges.differences(old.withRegion("us-east-1"), old).list());
    }
}
