package io.berth.system.lambda;

import static io.berth.system.TestCluster.oneNode;
import static io.berth.testing.Texts.assertHas;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import io.berth.catalog.Change;
import io.berth.client.FunctionVersions;
import io.berth.code.CodeClient;
import io.berth.front.FrontEndSettings;
import io.berth.front.access.AccessKey;
import io.berth.front.access.AccessKeys;
import io.berth.ops.admin.AdminSession;
import io.berth.system.TestCluster;
import io.berth.testing.Berth;
import io.berth.testing.Program;
import io.berth.wire.Identity;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The hosts of two tenants, on two front ends with access keys. */
@Tag("long")
@Tag("concurrent")
@Timeout(300)
class HostsTest {
    private static final Path RESOURCES = Path.of("src/test/resources").toAbsolutePath();

    @TempDir static Path home;
    @AutoClose private static TestCluster cluster;
    private static Berth berth;
    private static AccessKey shopKey;
    private static AccessKey otherKey;

    @BeforeAll
    static void start() throws IOException {
        Program.require("node");
        final AccessKeys keys = AccessKeys.loadOrMake(home.resolve("access.keys"));
        shopKey = keys.add("shop");
        otherKey = keys.add("default");
        cluster =
                TestCluster.of(
                        oneNode()
                                .frontEnds(2)
                                .frontEndProperty(
                                        FrontEndSettings.ACCESS_KEYS, keys.file().toString())
                                .frontEndProperty(FrontEndSettings.DOMAIN, "*.Apps.test")
                                .frontEndProperty(
                                        FrontEndSettings.HOSTS,
                                        Files.writeString(
                                                        home.resolve("hosts"),
                                                        "www.shop.test = shop\n")
                                                .toString()));
        berth = cluster.berthByAddress();
        berth.ok(
                "keys add front-end "
                        + Identity.load(cluster.directory().resolve("keys/front-end.key"))
                                .publicKey()
                        + " --role owner --tenants default,shop,late");
        for (final String tenant : List.of("shop", "default")) {
            berth.ok(
                    "functions create Login_App --runtime node --handler index.handler --tenant "
                            + tenant
                            + " --code "
                            + RESOURCES.resolve("hosts"));
            berth.ok("routes add web ANY $default Login_App --tenant " + tenant);
        }
        berth.ok("functions publish Login_App --tenant shop --alias live");
        berth.ok("functions url Login_App:live --tenant shop --auth none --add-host");
    }

    @Test
    void shouldKeepALoginInABrowserAndHideItFromAnotherTenant() {
        ClientScripts.isolated(
                        home,
                        "node",
                        RESOURCES.resolve("page/login.mjs"),
                        Program.require("chromium"),
                        cluster.port(0))
                .ok();
    }

    @Test
    void shouldServeACustomHostOnEveryFrontEndOnlyForItsAssignee() {
        berth.ok("routes hosts web --tenant default --add www.shop.test");
        assertEquals("404", status(0, "www.shop.test", "/cookies"));
        berth.ok("routes hosts web --tenant shop --add www.shop.test");
        assertEquals(
                List.of("200", "200"),
                List.of(
                        status(0, "www.shop.test", "/cookies"),
                        status(1, "www.shop.test", "/cookies")));
    }

    @Test
    void shouldNotFindTheHostOfATenantThatItDoesNotServe() {
        assertEquals("404", status(0, "web.none.apps.test", "/"));
    }

    @Test
    void shouldServeTheApiAtALocalHostUntilItsTenantIsCreated() {
        final String host = "web.late.localhost";
        final String path = "/2015-03-31/functions";
        final String[] signed = {
            "--aws-sigv4",
            "aws:amz:us-east-1:lambda",
            "--user",
            shopKey.id() + ':' + shopKey.secret()
        };
        assertEquals(
                List.of("200", "403"),
                List.of(status(0, host, path, signed), status(0, host, path)));

        berth.ok(
                "functions create app --runtime node --handler index.handler --tenant late --code "
                        + RESOURCES.resolve("hosts"));
        berth.ok("routes add web GET /cookies app --tenant late");
        assertEquals(
                List.of("404", "200"),
                List.of(status(0, host, path, signed), status(0, host, "/cookies")));
    }

    @Test
    void shouldKeepAStoredPublicUrlOffItsGuessableHostUntilItsOwnerAsks() throws IOException {
        berth.ok(
                "functions create old --runtime node --handler index.handler --code "
                        + RESOURCES.resolve("hosts"));
        final String id = "0".repeat(32);
        final String notes =
                "{\"$LATEST\":{\"Url\":{\"AuthType\":\"NONE\",\"HasHost\":true,\"Id\":\""
                        + id
                        + "\"}}}";
        final String digest =
                new CodeClient(cluster.ingress(), () -> null).put("default", notes.getBytes(UTF_8));
        try (AdminSession admin = AdminSession.connect(cluster.local().handle())) {
            final FunctionVersions stored = admin.versions("default", "old").withDocument(digest);
            admin.catalog(line -> {}).apply(stored, Change.NOTES);
        }
        assertHas(
                berth.expect(0, "functions url old --auth none").err(),
                "--add-host opens it again");
        assertEquals("200", status(0, "127.0.0.1", "/url/default/old/" + id + "/"));
        assertEquals("404", status(0, "old.default.apps.test", "/"));

        berth.ok("functions url old --add-host");
        assertEquals("200", status(1, "old.default.apps.test", "/"));
        assertEquals("200", status(1, "127.0.0.1", "/url/default/old/" + id + "/"));
    }

    @Test
    void shouldServeAPublicUrlOnlyAtAHostThatCannotBeGuessed() {
        berth.ok(
                "functions create hook --runtime node --handler index.handler --code "
                        + RESOURCES.resolve("hosts"));
        final String host = hostOf("functions url hook --auth none");
        assertEquals(
                List.of("200", "404", "404"),
                Stream.of(host, "hook.default.apps.test", "hook.default.localhost")
                        .map(one -> status(1, one, "/"))
                        .toList());

        assertEquals("hook.default.apps.test", hostOf("functions url hook --add-host"));
        assertEquals("200", status(1, "hook.default.apps.test", "/"));
        assertEquals(host, hostOf("functions url hook --remove-host"));
        assertEquals("404", status(1, "hook.default.apps.test", "/"));

        berth.ok("functions url hook --delete");
        assertEquals("404", status(1, host, "/"));
        assertNotEquals(host, hostOf("functions url hook --auth none"));
        assertEquals("404", status(1, host, "/"));
    }

    private static String hostOf(final String command) {
        final String report = berth.expect(0, command + " --domain apps.test --json").out();
        return URI.create(TestCluster.parse(report).path("hostUrl").asText()).getHost();
    }

    @Test
    void shouldProtectARouteOnEveryFrontEndWhenTheCommandReturns() {
        final String host = "web.shop.apps.test";
        assertEquals(
                List.of("200", "200"),
                List.of(status(0, host, "/admin"), status(1, host, "/admin")));
        berth.ok("routes add web GET /admin Login_App:live --tenant shop --auth iam");
        assertEquals(
                List.of("403", "403"),
                List.of(status(0, host, "/admin"), status(1, host, "/admin")));
        for (final AccessKey key : List.of(shopKey, otherKey)) {
            assertEquals(
                    key == shopKey ? "200" : "403",
                    status(
                            1,
                            host,
                            "/admin",
                            "--aws-sigv4",
                            "aws:amz:us-east-1:execute-api",
                            "--user",
                            key.id() + ':' + key.secret()));
        }
    }

    private static String status(
            final int frontEnd, final String host, final String path, final String... options) {
        return ClientScripts.isolated(
                        home,
                        Program.require("curl"),
                        "--silent --output /dev/null --write-out %{http_code}".split(" "),
                        "--connect-to",
                        "::127.0.0.1:" + cluster.port(frontEnd),
                        "http://" + host + path,
                        options)
                .ok();
    }
}
