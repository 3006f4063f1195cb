package io.berth.routes;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

class ApiKindTest {
    /** A path that is followed by a colon and a name has the authorizer with that name. */
    private static Site site(final ApiKind api, final String paths) {
        return Site.empty("shop")
                .withApi(api)
                .withRoutes(Stream.of(paths.split(" ")).map(ApiKindTest::route).toList());
    }

    private static HttpRoute route(final String text) {
        final String[] parts = text.split(":");
        final Authorizer authorizer =
                parts.length == 1
                        ? Authorizer.PUBLIC
                        : new Authorizer.Lambda(
                                parts[1], Authorizer.Style.SIMPLE, List.of(), "", 0);
        return new HttpRoute("ANY", parts[0], "f", PayloadFormat.V2, authorizer, null, false);
    }

    private static String outcome(final Site site, final String raw) {
        final RouteTree tree = new RouteTree(site);
        final RequestPath path = new RequestPath(raw);
        final RouteTree.Match match = tree.find("GET", path);
        if (match == null) {
            return "none";
        }
        return tree.isAmbiguous("GET", path, match.route()) ? "ambiguous" : match.route().path();
    }

    @ParameterizedTest
    @CsvSource({
        "/{p+}, /, none, /{p+}, /{p+}",
        "/ /{p+}:x, /, /, /, /",
        "/{p+}:x $default, /, $default, /{p+}, /{p+}",
        "/a/{p+}, /a, none, none, none",
        "/{p+} /a/{p+}:x, /a/, /{p+}, /a/{p+}, /a/{p+}",
        "/{p+} /a/{p+}:x, //a//, /{p+}, /a/{p+}, /a/{p+}",
        "/{p+} /a/{p+}:x, /a, /{p+}, /{p+}, /{p+}",
        "/{p+}:x /a/{p+}, /a/, /{p+}, /a/{p+}, /{p+}",
        "/a /a/{p+}, /a/, /a, /a/{p+}, /a",
        "/a /a/{p+}:x, /a/, /a, /a/{p+}, /a/{p+}",
        "/a:x /a/{p+}, /a/, /a, /a, /a",
        "/a:x /a/{p+}:x, /a/, /a, /a/{p+}, /a",
        "/a:x /a/{p+}:y, /a/, /a, ambiguous, ambiguous",
        "/a:x /{p+}, /a/, /a, /a, /a",
        "/a /{p+}:x, /a/, /a, /a, /a",
        "/a/{p+} /{q}/b:x, /a/b, /a/{p+}, /{q}/b, /{q}/b",
        "/a/{p+} /{q}/b:x, /a/b/, /a/{p+}, /{q}/b, /{q}/b",
        "/a/{p+}:x /{q}/b, /a/b, /a/{p+}, /a/{p+}, /a/{p+}",
        "/a/{p+}:x /{q}/b, /a/b/, /a/{p+}, /a/{p+}, /a/{p+}",
        "/a/{p+}:x /{q}/b:y, /a/b, /a/{p+}, /{q}/b, ambiguous"
    })
    void shouldMatchByTheRulesOfEachKind(
            final String routes,
            final String path,
            final String rest,
            final String http,
            final String unknown) {
        assertEquals(
                List.of(rest, http, unknown),
                Stream.of(ApiKind.values()).map(api -> outcome(site(api, routes), path)).toList());
    }

    @Test
    void shouldPassAnEmptyRestAsAnEmptyParameter() {
        final RouteTree tree = new RouteTree(site(ApiKind.HTTP, "/{p+} /{q}/{p+}"));
        assertEquals(Map.of("p", ""), tree.find("GET", new RequestPath("/")).parameters());
        assertEquals(
                Map.of("q", "a", "p", ""), tree.find("GET", new RequestPath("/a/")).parameters());
    }

    @ParameterizedTest
    @EnumSource
    void shouldStoreTheKindAndTolerateOneOfALaterRelease(final ApiKind api) {
        final Site site = site(api, "/a");
        assertEquals(site, SiteJson.parse(SiteJson.of(site)));
        assertEquals(ApiKind.UNKNOWN, SiteJson.parse(SiteJson.of(site).put("api", "new")).api());
    }
}
