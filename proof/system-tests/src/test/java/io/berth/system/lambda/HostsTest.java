package io.berth.system.lambda;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.berth.catalog.Change;
import io.berth.client.FunctionVersions;
import io.berth.code.CodeClient;
import io.berth.front.FrontEndSettings;
import io.berth.front.access.AccessKey;
import io.berth.front.access.AccessKeys;
import io.berth.ops.BerthCommand;
import io.berth.ops.admin.AdminSession;
import io.berth.ops.local.LocalClusterContext;
import io.berth.system.Installed;
import io.berth.wire.Identity;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.agrona.CloseHelper;
import org.junit.jupiter.api.AfterAll;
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
    private static LambdaCluster cell;
    private static AccessKey shopKey;
    private static AccessKey otherKey;

    @BeforeAll
    static void start() throws IOException {
        Installed.program("node");
        final AccessKeys keys = AccessKeys.loadOrMake(home.resolve("access.keys"));
        shopKey = keys.add("shop");
        otherKey = keys.add("default");
        cell =
                new LambdaCluster(
                        new LocalClusterContext()
                                .nodes(1)
                                .workers(1)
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
        berth(
                "keys add front-end "
                        + Identity.load(cell.cluster().directory().resolve("keys/front-end.key"))
                                .publicKey()
                        + " --role owner --tenants default,shop,late");
        for (final String tenant : List.of("shop", "default")) {
            berth(
                    "functions create Login_App --runtime node --handler index.handler --tenant "
                            + tenant
                            + " --code "
                            + RESOURCES.resolve("hosts"));
            berth("routes add web ANY $default Login_App --tenant " + tenant);
        }
        berth("functions publish Login_App --tenant shop --alias live");
        berth("functions url Login_App:live --tenant shop --auth none");
    }

    @AfterAll
    static void end() {
        CloseHelper.close(cell);
    }

    @Test
    void shouldKeepALoginInABrowserAndHideItFromAnotherTenant()
            throws IOException, InterruptedException {
        run(
                Installed.program("node"),
                RESOURCES.resolve("page/login.mjs").toString(),
                Installed.program("chromium"),
                Integer.toString(URI.create(cell.url(0)).getPort()));
    }

    @Test
    void shouldServeACustomHostOnEveryFrontEndOnlyForItsAssignee()
            throws IOException, InterruptedException {
        berth("routes hosts web --tenant default --add www.shop.test");
        assertEquals("404", status(0, "www.shop.test", "/cookies"));
        berth("routes hosts web --tenant shop --add www.shop.test");
        assertEquals(
                List.of("200", "200"),
                List.of(
                        status(0, "www.shop.test", "/cookies"),
                        status(1, "www.shop.test", "/cookies")));
    }

    @Test
    void shouldNotFindTheHostOfATenantThatItDoesNotServe()
            throws IOException, InterruptedException {
        assertEquals("404", status(0, "web.none.apps.test", "/"));
    }

    @Test
    void shouldServeTheApiAtALocalHostUntilItsTenantIsCreated()
            throws IOException, InterruptedException {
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

        berth(
                "functions create app --runtime node --handler index.handler --tenant late --code "
                        + RESOURCES.resolve("hosts"));
        berth("routes add web GET /cookies app --tenant late");
        assertEquals(
                List.of("404", "200"),
                List.of(status(0, host, path, signed), status(0, host, "/cookies")));
    }

    @Test
    void shouldKeepAPublicUrlOfRelease2OffItsHostUntilItsOwnerAsks()
            throws IOException, InterruptedException {
        berth(
                "functions create old --runtime node --handler index.handler --code "
                        + RESOURCES.resolve("hosts"));
        final String id = "0".repeat(32);
        final String notes =
                "{\"$LATEST\":{\"Url\":{\"AuthType\":\"NONE\",\"Id\":\"" + id + "\"}}}";
        final String digest =
                new CodeClient(cell.cluster().ingress(), () -> null)
                        .put("default", notes.getBytes(UTF_8));
        try (AdminSession admin = AdminSession.connect(cell.cluster().handle())) {
            final FunctionVersions stored = admin.versions("default", "old").withDocument(digest);
            admin.catalog(line -> {}).apply(stored, Change.NOTES);
        }
        berth("functions url old --auth none");
        assertEquals("200", status(0, "127.0.0.1", "/url/default/old/" + id + "/"));
        assertEquals("404", status(0, "old.default.apps.test", "/"));

        berth("functions url old --add-host");
        assertEquals("200", status(1, "old.default.apps.test", "/"));
        assertEquals("200", status(1, "127.0.0.1", "/url/default/old/" + id + "/"));
    }

    @Test
    void shouldProtectARouteOnEveryFrontEndWhenTheCommandReturns()
            throws IOException, InterruptedException {
        final String host = "web.shop.apps.test";
        assertEquals(
                List.of("200", "200"),
                List.of(status(0, host, "/admin"), status(1, host, "/admin")));
        berth("routes add web GET /admin Login_App:live --tenant shop --auth iam");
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
            final int frontEnd, final String host, final String path, final String... options)
            throws IOException, InterruptedException {
        final List<String> curl =
                new ArrayList<>(
                        List.of(
                                Installed.program("curl"),
                                "--silent",
                                "--output",
                                "/dev/null",
                                "--write-out",
                                "%{http_code}",
                                "--connect-to",
                                "::" + URI.create(cell.url(frontEnd)).getAuthority(),
                                "http://" + host + path));
        curl.addAll(List.of(options));
        return run(curl.toArray(String[]::new));
    }

    private static String run(final String... command) throws IOException, InterruptedException {
        final ProcessBuilder builder = new ProcessBuilder(command);
        builder.environment().keySet().retainAll(List.of("PATH"));
        builder.environment().put("HOME", home.toString());
        final Path said = Files.createTempFile(home, "said", "");
        final Process process =
                builder.redirectErrorStream(true).redirectOutput(said.toFile()).start();
        try {
            assertEquals(0, process.waitFor(), Files.readString(said));
            return Files.readString(said);
        } finally {
            process.descendants().forEach(ProcessHandle::destroyForcibly);
            process.destroyForcibly();
        }
    }

    private static void berth(final String line) {
        final ByteArrayOutputStream said = new ByteArrayOutputStream();
        final PrintStream stream = new PrintStream(said, true, UTF_8);
        assertEquals(
                0,
                BerthCommand.execute(
                        stream,
                        stream,
                        (line + " --connect-timeout 60s --ingress " + cell.cluster().ingress())
                                .split(" ")),
                () -> line + ": " + said);
    }
}
