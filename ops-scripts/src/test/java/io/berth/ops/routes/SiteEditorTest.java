package io.berth.ops.routes;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.berth.catalog.SiteCatalog;
import io.berth.errors.Failure;
import io.berth.errors.UserError;
import io.berth.ops.cli.Output;
import io.berth.routes.ApiKind;
import io.berth.routes.Authorizer;
import io.berth.routes.Cors;
import io.berth.routes.HttpRoute;
import io.berth.routes.IdentitySource;
import io.berth.routes.PayloadFormat;
import io.berth.routes.Site;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;

class SiteEditorTest {
    private static final SiteName SHOP = new SiteName("acme", "shop");

    private final ByteArrayOutputStream err = new ByteArrayOutputStream();
    private final Output output = new Output(System.out, new PrintStream(err, true, UTF_8));
    private final MemoryStorage storage = new MemoryStorage();
    private final SiteCatalog catalog = new SiteCatalog(storage, false);
    private final SiteEditor editor = new SiteEditor(catalog, output);

    @Test
    void shouldCreateASiteAndReplaceOnlyTheRouteOfTheSameShape() {
        add("GET /items/{id} old");
        add("PUT /items/{id} writer");
        add("get items/{key}/ acme/reader:live", "--format", "1.0");

        assertEquals(
                List.of(
                        new HttpRoute("PUT", "/items/{id}", "writer", PayloadFormat.V2),
                        new HttpRoute("GET", "/items/{key}", "reader:live", PayloadFormat.V1)),
                routes());
        assertEquals(Map.of(), editor.list("default"));
        assertTrue(add("PUT /items/{id} writer").isEmpty());
        assertEquals("", told());
    }

    @Test
    void shouldTakeTheKindOfApiFromTheFirstRouteUnlessItIsGiven() {
        assertEquals(ApiKind.UNKNOWN, add("GET /a web").after().api());
        assertEquals(ApiKind.UNKNOWN, add("GET /b web", "--format", "1.0").after().api());
        add("GET /a web", "--api", "REST");
        assertEquals(ApiKind.REST, editor.find(SHOP).api());
        assertEquals("berth: the site's kind of API changes from unknown to rest", told());
        editor.delete(SHOP, null);
        assertEquals(ApiKind.REST, add("GET /b web", "--format", "1.0").after().api());
    }

    @Test
    void shouldWarnIfAPublicRouteTakesRequestsFromAProtectedDirectory() {
        add("ANY /admin/{proxy+} web", "--auth", "iam", "--api", "http");
        add("GET /admin/help/{page} web");
        add("GET /{user} web");
        assertEquals("", told());

        add("GET /{user}/{post} web:live");
        assertEquals("", told());

        add("GET /{user}/{post} blog");
        assertEquals(
                "warning: GET /admin/{post} is public in site shop, because an HTTP API prefers GET /{user}/{post} to the protected route ANY /admin/{proxy+}; add a protected route for that path if this is not intended",
                told());

        err.reset();
        add("GET /admin/{post} web", "--auth", "iam");
        assertEquals("", told());
    }

    @Test
    void shouldNotOpenAPathByDeletingItsProtectedRoute() {
        add("POST /{proxy+} web");
        add("ANY /admin/{id} web:live", "--auth", "iam");
        add("GET /reports web", "--auth", "iam");
        add("POST /reports other", "--auth", "iam");
        final RouteKey admin = new RouteKey("ANY", "/admin/{id}");

        final String refusal =
                assertThrows(UserError.class, () -> editor.delete(SHOP, admin)).getMessage();
        assertTrue(refusal.contains("public route POST /{proxy+}"), refusal);
        assertEquals(4, routes().size());

        editor.delete(SHOP, new RouteKey("GET", "/reports"));
        editor.delete(SHOP, new RouteKey("POST", "/reports"));
        add("ANY /admin/{id} web", "--auth", "none");
        editor.delete(SHOP, admin);
        assertEquals(1, routes().size());
    }

    @Test
    void shouldNotProtectAPathThatOnlyLooksLikeAPattern() {
        assertThrows(UserError.class, () -> add("ANY /admin/* web", "--auth", "iam"));
        assertThrows(UserError.class, () -> add("ANY /users/:id web", "--auth", "iam"));
        assertEquals(Map.of(), editor.list("acme"));

        add("ANY /files/* web");
        assertTrue(told().contains("match only themselves"));
    }

    @Test
    void shouldWriteNotesThatTheAuditLogTakes() {
        add("GET /items/{id} web");
        add("GET /" + "a".repeat(500) + " web");
        editor.delete(SHOP, null);

        assertEquals(
                List.of(
                        "add-route:shop:GET:/items/id",
                        "add-route:shop:GET:/" + "a".repeat(180),
                        "delete-site:shop"),
                storage.notes);
    }

    @Test
    void shouldReadARouteAsOneArgumentOrTwo() {
        assertEquals(
                new RouteKey("GET", "/items/{id}"), RouteKey.parse(List.of(" get  /items/{id}")));
        assertEquals(RouteKey.parse(List.of("*", "$default")), RouteKey.parse(List.of("$default")));
        assertEquals(SHOP, SiteName.parse("acme/Shop", null));
    }

    @Test
    void shouldKeepARouteProtectedUntilItIsOpenedExplicitly() {
        add("GET /admin old", "--auth", "iam");

        add("GET /admin new");

        assertEquals(
                List.of(
                        new HttpRoute(
                                "GET",
                                "/admin",
                                "new",
                                PayloadFormat.V2,
                                Authorizer.IAM,
                                null,
                                false)),
                routes());
        assertEquals(
                "berth: the route keeps its protection, iam; --auth none makes it public", told());
        add("GET /admin new", "--auth", "none");
        assertEquals(Authorizer.PUBLIC, routes().get(0).authorizer());
    }

    @Test
    void shouldStoreAnAuthorizerAndCorsSettings() {
        add(
                "ANY /{proxy+} web",
                ("--format 1.0 --authorizer check:live --identity-source header.Key,querystring.user --authorizer-cache 5m --stream"
                                + " --cors-origin https://Example.com/ --cors-header key --cors-expose-header etag --cors-credentials --cors-max-age 600")
                        .split(" "));

        final List<IdentitySource> sources =
                List.of(
                        IdentitySource.parse("header.Key"),
                        IdentitySource.parse("querystring.user"));
        assertEquals(
                List.of(
                        new HttpRoute(
                                "ANY",
                                "/{proxy+}",
                                "web",
                                PayloadFormat.V1,
                                new Authorizer.Lambda(
                                        "check:live",
                                        Authorizer.Style.REQUEST_V1,
                                        sources,
                                        "",
                                        300),
                                new Cors(
                                        List.of("https://example.com"),
                                        List.of("*"),
                                        List.of("key"),
                                        List.of("etag"),
                                        true,
                                        600),
                                true)),
                routes());
    }

    @Test
    void shouldDeleteARouteByItsShapeAndASiteAsAWhole() {
        add("GET /items/{id} reader");
        add("$default web");
        add("POST /items writer");

        editor.delete(SHOP, new RouteKey("GET", "/items/{other}"));

        assertEquals(
                List.of("$default", "POST /items"), routes().stream().map(HttpRoute::key).toList());
        assertEquals(
                "site acme/shop has no route GET /items: see 'berth routes list acme/shop'",
                assertThrows(
                                Failure.class,
                                () -> editor.delete(SHOP, new RouteKey("GET", "/items")))
                        .getMessage());
        assertEquals(2, editor.delete(SHOP, null).removed().size());
        assertEquals(
                "no site acme/shop: see 'berth routes list'",
                assertThrows(Failure.class, () -> editor.delete(SHOP, null)).getMessage());
    }

    @Test
    void shouldChangeHostsOnlyOfAnExistingSite() {
        final List<String> pasted = List.of("https://Shop.Example.com/", "old.example.com");
        assertThrows(Failure.class, () -> editor.changeHosts(SHOP, pasted, List.of()));
        add("$default web");

        editor.changeHosts(SHOP, pasted, List.of());
        editor.changeHosts(SHOP, List.of(), List.of("OLD.example.com"));

        assertThrows(
                Failure.class,
                () -> editor.changeHosts(SHOP, List.of(), List.of("old.example.com")));
        assertThrows(
                UserError.class,
                () -> editor.changeHosts(SHOP, List.of("shop.other.localhost"), List.of()));
        assertEquals(List.of("shop.example.com"), editor.find(SHOP).hosts());
    }

    @Test
    void shouldWarnThatADeploymentUndoesAChange() throws IOException {
        final List<HttpRoute> routes = List.of(new HttpRoute("GET", "/", "web", PayloadFormat.V2));
        catalog.change(
                "acme",
                "deploy",
                sites ->
                        sites.put(
                                "shop",
                                new Site("shop", "store", List.of(), Site.Stage.DEFAULT, routes)));

        add("GET / web");
        assertEquals("", told());
        add("GET /new web");

        assertEquals(
                "warning: site acme/shop belongs to the application store, whose next deployment undoes this change",
                told());
        assertEquals("store", editor.find(SHOP).application());
    }

    @Test
    void shouldNameTheRoutesThatUseADeletedFunction() {
        add("GET /a web:live");
        add("GET /b other", "--authorizer", "web");
        add("GET /c webhook");

        DanglingRoutes.warn(catalog, "default", "web", output);
        DanglingRoutes.warn(catalog, "acme", "web:test", output);
        assertEquals("", told());
        DanglingRoutes.warn(catalog, "acme", "web", output);

        assertEquals(
                "warning: these routes use the function, and fail until it exists again: GET /a of site shop, GET /b of site shop; 'berth routes delete' removes a route",
                told());
    }

    @Test
    void shouldExplainWhyTheRoutesAreUnavailable() {
        add("GET / web");
        storage.isReachable = false;

        assertEquals(
                "cannot change site acme/shop: no node responds",
                assertThrows(Failure.class, () -> add("GET /a web")).getMessage());
        DanglingRoutes.warn(catalog, "acme", "web", output);
        assertEquals(
                "warning: cannot check whether routes use the function: no node responds", told());
    }

    private SiteEditor.Change add(final String words, final String... flags) {
        final RouteOptions options = new RouteOptions();
        new CommandLine(options).parseArgs(flags);
        return editor.add(SHOP, options.wanted(SHOP, List.of(words.split(" "))));
    }

    private List<HttpRoute> routes() {
        return editor.find(SHOP).routes();
    }

    private String told() {
        return err.toString(UTF_8).strip();
    }
}
