package io.berth.routes;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Compares random sites with a model of API Gateway that scans all routes. */
class DisguisedRequestsTest {
    private static final int SEEDS = 300;
    private static final int REQUESTS = 20;
    private static final List<Authorizer> AUTHORIZERS =
            List.of(
                    Authorizer.PUBLIC,
                    Authorizer.PUBLIC,
                    Authorizer.IAM,
                    new Authorizer.Closed("JWT"));
    private static final List<String> METHODS = List.of("GET", "HEAD", "PUT", "OPTIONS");
    private static final List<String> SLASHES =
            List.of(
                    "//",
                    "%2F",
                    "%252f",
                    "\\",
                    "%5C",
                    "/./",
                    "/x/../",
                    "/x/%2e%2E/",
                    "/x//../../",
                    "/x/..;/",
                    ";x/",
                    "%0A/");

    @ParameterizedTest
    @EnumSource(names = {"REST", "HTTP"})
    void shouldServePlainRequestsAsTheModelDoes(final ApiKind api) {
        for (int seed = 0; seed < SEEDS; seed++) {
            final Random random = new Random(seed);
            final Site site = randomSite(random).withApi(api);
            for (int i = 0; i < REQUESTS; i++) {
                final String method = pick(random, METHODS);
                final String path = randomPath(random);
                assertEquals(
                        modelled(site, method, path),
                        served(site, method, path),
                        "seed " + seed + ": " + method + ' ' + path);
            }
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"REST", "HTTP"})
    void shouldKeepTheAuthorizerInEveryDisguiseEvenIfTheKindIsUnknown(final ApiKind api) {
        int checked = 0;
        for (int seed = 0; seed < SEEDS; seed++) {
            final Random random = new Random(seed);
            final Site site = randomSite(random).withApi(api);
            for (int i = 0; i < REQUESTS; i++) {
                final String method = pick(random, METHODS);
                final String path = randomPath(random) + pick(random, List.of("", "/"));
                final HttpRoute meant = modelled(site, method, path.replace("//", "/"));
                final String sentMethod =
                        random.nextInt(8) == 0 ? method.toLowerCase(Locale.ROOT) : method;
                final String sentPath = disguised(random, path);
                final HttpRoute route =
                        served(
                                site.withApi(pick(random, List.of(api, ApiKind.UNKNOWN))),
                                sentMethod,
                                sentPath);
                if (meant != null && !meant.isPublic() && route != null) {
                    assertEquals(
                            meant.authorizer(),
                            route.authorizer(),
                            "seed " + seed + ": " + sentMethod + ' ' + sentPath);
                    checked++;
                }
            }
        }
        assertTrue(checked > SEEDS, "only " + checked + " protected requests were served");
    }

    @ParameterizedTest
    @EnumSource(ApiKind.class)
    void shouldNotGiveAProtectedPathInAnotherCaseToAPublicCatchAll(final ApiKind api) {
        final HttpRoute open = route("ANY", "/{proxy+}", Authorizer.PUBLIC);
        final HttpRoute admin = route("GET", "/admin", Authorizer.IAM);
        final HttpRoute other = route("GET", "/Admin", Authorizer.PUBLIC);
        final Site site =
                Site.empty("a")
                        .withApi(api)
                        .withRoutes(
                                List.of(
                                        open,
                                        other,
                                        admin,
                                        route("GET", "/myKeys/{id}", Authorizer.IAM)));

        assertNull(served(site, "GET", "/ADMIN"));
        assertNull(served(site, "GET", "/%61DMIN"));
        assertNull(served(site, "GET", "/mykeys/1"));
        assertEquals(admin, served(site, "GET", "/admin"));
        assertEquals(other, served(site, "GET", "/Admin"));
        assertEquals(open, served(site, "GET", "/BOOKS"));
    }

    @Test
    void shouldRejectUnencodedBytesAndTooManyReadingsOnlyIfARouteIsProtected() {
        final HttpRoute open = route("ANY", "$default", Authorizer.PUBLIC);
        final RouteTree guarded =
                new RouteTree(
                        Site.empty("a")
                                .withRoutes(List.of(open, route("GET", "/café", Authorizer.IAM))));
        final RouteTree unguarded = new RouteTree(Site.empty("a").withRoutes(List.of(open)));
        for (final String raw :
                List.of(
                        new String("/café".getBytes(UTF_8), ISO_8859_1),
                        "/%" + "25".repeat(4_000))) {
            assertTrue(guarded.isAmbiguous("GET", new RequestPath(raw), open));
            assertFalse(unguarded.isAmbiguous("GET", new RequestPath(raw), open));
        }
    }

    /** Returns null if the request is rejected. */
    private static HttpRoute served(final Site site, final String method, final String raw) {
        final RouteTree tree = new RouteTree(site);
        final RequestPath path = new RequestPath(raw);
        final RouteTree.Match match = tree.find(method, path);
        return match == null || tree.isAmbiguous(method, path, match.route())
                ? null
                : match.route();
    }

    /**
     * Unlike API Gateway, Berth keeps a function's protected directory from its public patterns.
     */
    private static HttpRoute modelled(final Site site, final String method, final String path) {
        final HttpRoute route = onAws(site, method, path);
        final HttpRoute leftmost = onAws(site.withApi(ApiKind.REST), method, path);
        return leftmost != null
                        && !leftmost.isPublic()
                        && route.isPublic()
                        && !route.isCatchAll()
                        && leftmost.function().equals(route.function())
                ? leftmost
                : route;
    }

    private static HttpRoute onAws(final Site site, final String method, final String path) {
        final boolean isHttp = site.api() == ApiKind.HTTP;
        final List<String> methods = List.of(method, method.replace("HEAD", "GET"), "ANY");
        return site.routes().stream()
                .filter(one -> methods.contains(one.method()) && path.matches(regexOf(one, isHttp)))
                .min(
                        Comparator.comparing((HttpRoute one) -> isHttp && one.isCatchAll())
                                .thenComparing(DisguisedRequestsTest::rankOf)
                                .thenComparing(one -> methods.indexOf(one.method())))
                .orElse(null);
    }

    private static String regexOf(final HttpRoute route, final boolean isHttp) {
        return PathPattern.shapeOf(route.path())
                        .replace("$default", ".*")
                        .replace("{+}", isHttp ? ".*" : ".+")
                        .replace("{}", "[^/]+")
                + "/?";
    }

    private static String rankOf(final HttpRoute route) {
        return PathPattern.shapeOf(route.path())
                .replace("$", "~")
                .replace("{}", "y")
                .replace("{+}", "z");
    }

    private static String disguised(final Random random, final String path) {
        final StringBuilder sent = new StringBuilder("/");
        for (final char c : path.substring(1).toCharArray()) {
            if (random.nextInt(3) > 0) {
                sent.append(c);
            } else if (c == '/') {
                sent.append(pick(random, SLASHES));
            } else {
                sent.append(pick(random, List.of("%", "%25"))).append(Integer.toHexString(c));
            }
        }
        return sent + (random.nextInt(8) == 0 ? pick(random, List.of("\u00a0", "%20", "\1")) : "");
    }

    private static String randomPath(final Random random) {
        return random.ints(random.nextInt(4), 'a', 'd')
                .mapToObj(Character::toString)
                .collect(Collectors.joining("/", "/", ""));
    }

    private static Site randomSite(final Random random) {
        final Map<String, HttpRoute> routes = new TreeMap<>();
        for (int i = 0; i < 8; i++) {
            final StringBuilder path = new StringBuilder();
            for (int depth = random.nextInt(3); depth > 0; depth--) {
                path.append(pick(random, List.of("/a", "/b", "/{p" + depth + '}')));
            }
            path.append(pick(random, List.of("/", "/{rest+}")));
            final HttpRoute route =
                    new HttpRoute(
                            random.nextBoolean() ? "ANY" : pick(random, METHODS),
                            path.toString(),
                            pick(random, List.of("f", "g")),
                            PayloadFormat.V2,
                            pick(random, AUTHORIZERS),
                            null,
                            false);
            routes.put(route.shape(), route);
        }
        if (random.nextBoolean()) {
            routes.put("$default", route("ANY", "$default", pick(random, AUTHORIZERS)));
        }
        return Site.empty("shop").withRoutes(List.copyOf(routes.values()));
    }

    private static HttpRoute route(
            final String method, final String path, final Authorizer authorizer) {
        return new HttpRoute(method, path, "f", PayloadFormat.V2, authorizer, null, false);
    }

    private static <T> T pick(final Random random, final List<T> values) {
        return values.get(random.nextInt(values.size()));
    }
}
