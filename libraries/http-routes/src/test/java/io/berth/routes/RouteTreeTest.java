package io.berth.routes;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;

import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RouteTreeTest {
    private static final RouteTree TREE =
            treeOf(
                    "GET /",
                    "GET /items",
                    "GET /items/new",
                    "GET /items/{id}",
                    "ANY /items/{key}",
                    "PUT /items/{id}/tags/{tag}",
                    "GET /files/{path+}",
                    "GET /café",
                    "ANY /{proxy+}");

    private static HttpRoute route(final String key, final Authorizer authorizer) {
        final String[] parts = key.split(" ");
        return new HttpRoute(parts[0], parts[1], "f", PayloadFormat.V2, authorizer, null, false);
    }

    private static RouteTree treeOf(final String... keys) {
        return new RouteTree(
                Site.empty("shop")
                        .withApi(ApiKind.REST)
                        .withRoutes(
                                Stream.of(keys)
                                        .map(key -> route(key, Authorizer.PUBLIC))
                                        .toList()));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "GET|/|GET / {}",
                "GET|/items/|GET /items {}",
                "GET|//items|GET /items {}",
                "HEAD|/items|GET /items {}",
                "GET|/items/new|GET /items/new {}",
                "GET|/items/%6Eew|GET /items/new {}",
                "GET|/caf%C3%A9|GET /café {}",
                "GET|/items/a%20b|GET /items/{id} {id=a%20b}",
                "POST|/items/new|ANY /items/{key} {key=new}",
                "PUT|/items/new/tags/red|PUT /items/{id}/tags/{tag} {id=new, tag=red}",
                "GET|/files/a//b/|GET /files/{path+} {path=a//b}",
                "GET|/files|ANY /{proxy+} {proxy=files}",
                "POST|/items|ANY /{proxy+} {proxy=items}",
                "GET|/100%|ANY /{proxy+} {proxy=100%}"
            })
    void shouldFindTheMostSpecificRoute(
            final String method, final String path, final String expected) {
        final RouteTree.Match match = TREE.find(method, new RequestPath(path));
        assertEquals(expected, match.route().key() + " " + match.parameters());
    }

    @Test
    void shouldLeaveTheRootToTheDefaultRouteInARestApi() {
        assertNull(treeOf("ANY /{proxy+}").find("GET", new RequestPath("/")));
        assertEquals(
                "$default",
                treeOf("ANY /{proxy+}", "ANY $default")
                        .find("GET", new RequestPath("/"))
                        .route()
                        .key());
    }

    @ParameterizedTest
    @CsvSource({
        "/open/../admin/1,true",
        "/open/%2e%2E/admin/1,true",
        "/admin%2F1,true",
        "/admin%5C1,true",
        "/./admin/1,true",
        "/admin/a/../1,true",
        "/open/..%2Fadmin/1,true",
        "/admin%2F%zz,true",
        "/%2561dmin/1,true",
        "/admin;a=b/1,true",
        "/open/..;/admin/1,true",
        "/ad%09min/1,true",
        "/open/../admin//../1,true",
        "/\\host/admin/1,true",
        "http://user@host/admin/1,true",
        "//open/admin/1,false",
        "/admin/a;b,false",
        "/admin/100%25,false",
        "/admin/user%231,false",
        "/admin/.profile,false",
        "/open/https%3A%2F%2Fa.test%2Fcaf%C3%A9%2520b;c%0A,false",
        "/admin/1,false",
        "/admin/a%2Fb,false",
        "/open/a%2Fb,false",
        "/open/../other,false"
    })
    void shouldNoticeAPathThatAFrameworkMayTakeForAProtectedOne(
            final String raw, final boolean expected) {
        final RouteTree tree =
                new RouteTree(
                        Site.empty("shop")
                                .withApi(ApiKind.REST)
                                .withRoutes(
                                        List.of(
                                                route("GET /admin/{id}", Authorizer.IAM),
                                                route("ANY /{proxy+}", Authorizer.PUBLIC))));
        final RequestPath path = new RequestPath(raw);
        assertEquals(expected, tree.isAmbiguous("GET", path, tree.find("GET", path).route()));
    }

    @Test
    void shouldAgreeWithAScanOfAllRoutes() {
        final Random random = new Random(34);
        for (int round = 0; round < 300; round++) {
            final Map<String, HttpRoute> routes = new HashMap<>();
            for (int i = 0; i < 12; i++) {
                final StringBuilder path = new StringBuilder();
                for (int depth = random.nextInt(4); depth > 0; depth--) {
                    path.append(
                            List.of(
                                            "/a",
                                            "/b",
                                            "/{p"
                                                    + depth
                                                    + (depth == 1 && random.nextBoolean()
                                                            ? "+}"
                                                            : "}"))
                                    .get(random.nextInt(3)));
                }
                final HttpRoute route =
                        route((random.nextBoolean() ? "GET /" : "ANY /") + path, Authorizer.PUBLIC);
                routes.put(route.shape(), route);
            }
            final RouteTree tree =
                    new RouteTree(
                            Site.empty("shop")
                                    .withApi(ApiKind.REST)
                                    .withRoutes(List.copyOf(routes.values())));
            for (int i = 0; i < 20; i++) {
                final String path =
                        random.ints(random.nextInt(5), 0, 3)
                                .mapToObj(n -> "/" + "abc".charAt(n))
                                .collect(Collectors.joining());
                final HttpRoute expected =
                        routes.values().stream()
                                .filter(
                                        one ->
                                                path.matches(
                                                        one.path()
                                                                .replaceAll("/$", "")
                                                                .replaceAll("\\{\\w+\\+}", ".+")
                                                                .replaceAll("\\{\\w+}", "[^/]+")))
                                .min(
                                        Comparator.comparing(
                                                        (HttpRoute one) ->
                                                                one.shape()
                                                                        .substring(4)
                                                                        .replace("{}", "y")
                                                                        .replace("{+}", "z"))
                                                .thenComparing(one -> one.method().equals("ANY")))
                                .orElse(null);
                final RouteTree.Match found = tree.find("GET", new RequestPath(path));
                assertEquals(expected, found == null ? null : found.route(), path);
            }
        }
    }

    @Test
    void shouldMatchAnyTextWithoutFailing() {
        final Random random = new Random(35);
        final List<String> pieces =
                List.of(
                        "/", "/", "%", "2F", "2e", ".", "..", "\\", "+", "items", "files", "\u00ff",
                        "{", "%00", "%-1");
        for (int i = 0; i < 20_000; i++) {
            final RequestPath path =
                    new RequestPath(
                            "/x"
                                    + random.ints(random.nextInt(40), 0, pieces.size())
                                            .mapToObj(pieces::get)
                                            .collect(Collectors.joining()));
            assertFalse(TREE.isAmbiguous("GET", path, TREE.find("GET", path).route()));
        }
    }
}
