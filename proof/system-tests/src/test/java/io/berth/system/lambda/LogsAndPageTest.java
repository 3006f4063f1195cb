package io.berth.system.lambda;

import static io.berth.system.TestCluster.threeNodes;
import static io.berth.testing.Texts.assertHas;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertLinesMatch;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.berth.client.FunctionSettings;
import io.berth.control.AnyNode;
import io.berth.control.ControlException;
import io.berth.control.NodeHealth;
import io.berth.control.RecentCalls;
import io.berth.control.front.FrontEndHealth;
import io.berth.front.FrontEndSettings;
import io.berth.front.access.AccessKey;
import io.berth.front.access.AccessKeys;
import io.berth.ops.admin.AdminSession;
import io.berth.ops.local.LocalProcess;
import io.berth.ops.local.Signal;
import io.berth.proof.harness.FunctionJar;
import io.berth.proof.harness.Harness;
import io.berth.routes.Authorizer;
import io.berth.routes.HttpRoute;
import io.berth.routes.PayloadFormat;
import io.berth.routes.Site;
import io.berth.system.TestCluster;
import io.berth.testing.Berth;
import io.berth.testing.Http;
import io.berth.testing.Program;
import io.berth.wire.Identity;
import io.berth.worker.function.FunctionHandler;
import io.berth.worker.function.InvocationContext;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** What people see of one cluster, by {@code berth logs} and in a browser. Later tests kill. */
@Tag("long")
@Tag("concurrent")
@Timeout(400)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class LogsAndPageTest {
    private static final Path FILES = Path.of("src/test/resources/page").toAbsolutePath();

    // Indexes of tickets.
    private static final int NOBODY = -1;
    private static final int DEFAULT = 0;
    private static final int SHOP = 1;
    private static final int APPS = 2;

    @TempDir static Path home;
    @AutoClose private static TestCluster cluster;
    private static Berth berth;
    private static List<String> tickets;
    private static AccessKey ownKey;
    private static String firstCall;

    public static final class Printing implements FunctionHandler {
        @Override
        public byte[] handle(final byte[] payload, final InvocationContext context) {
            System.err.println(new String(payload, UTF_8));
            return new byte[0];
        }
    }

    @BeforeAll
    static void start() throws IOException {
        final AccessKeys keys = AccessKeys.loadOrMake(home.resolve("access.keys"));
        final Instant until = Instant.now().plusSeconds(3_600);
        ownKey = keys.add("default");
        tickets =
                List.of(
                        ownKey.ticket(until),
                        keys.add("shop").ticket(until),
                        keys.add("apps").ticket(until));
        cluster =
                TestCluster.of(
                        threeNodes()
                                .workers(2)
                                .workerLabel(0, "left")
                                .workerLabel(1, "right")
                                .frontEnds(1)
                                .eventMembers(1)
                                .frontEndProperty("berth.front.at.limit", "wait")
                                .frontEndProperty(
                                        FrontEndSettings.ACCESS_KEYS, keys.file().toString()));
        berth = cluster.berthByAddress();
        admit("front-end", "owner", "default,shop,apps");
        final String code = FunctionJar.write(home.resolve("printing.jar"), Printing.class);
        berth.ok(
                "functions create hidden --tenant shop --label left --provisioned 1 --handler",
                code);
        berth.ok("functions publish hidden --tenant shop --alias live");
        berth.ok("functions set hidden --tenant shop --label right");
        storeSite(
                "shop",
                Site.empty("pages")
                        .withRoutes(
                                IntStream.range(0, Site.MAX_ROUTES)
                                        .mapToObj(
                                                i ->
                                                        new HttpRoute(
                                                                "GET",
                                                                "/pages/" + i,
                                                                "hidden:live",
                                                                PayloadFormat.V2))
                                        .toList()));
        firstCall = print("hidden:live", "first").split("berth explain ")[1].strip();
        print("hidden", "\033[31msecond\033[0m\007");
    }

    @Test
    @Order(1)
    void shouldShowTheLinesOfAllWorkersAndVersions() {
        cluster.await("both workers answer", () -> berth.run("logs shop/hidden").code() == 0);

        assertLinesMatch(
                Stream.of(
                        "\\S+Z worker-0 hidden:1 \\S+ first",
                        "\\S+Z worker-1 hidden \\S+ second\\?"),
                berth.expect(0, "logs hidden --tenant shop --since 1h").text().lines());
        for (final String first : List.of(":1", ":live", " --invocation " + firstCall)) {
            assertEquals("first\n", berth.expect(0, "logs --text shop/hidden" + first).text());
        }
        for (final String second : List.of(":$LATEST", " -n 1")) {
            assertEquals("second?\n", berth.expect(0, "logs --text shop/hidden" + second).text());
        }
        berth.expect(0, "logs shop/hidden --since 1ms").has("no worker has such lines");
        berth.expect(1, "logs hidden").has("no function default/hidden");
        berth.expect(1, "logs shop/hidden:2").has("no function shop/hidden:2");
        berth.expect(2, "logs hidden -n 10001").has("--lines is 0 to 10000");
    }

    @Test
    @Order(2)
    void shouldShowLogsToOwnersOfTheTenantAlone() {
        final String needed = "this needs the key of an owner of tenant shop";
        berth.expect(0, "logs shop/hidden --key", admit("a", "owner", "shop")).has("first");
        berth.expect(1, "logs shop/hidden --key", admit("b", "caller", "shop")).has(needed);
        berth.expect(1, "logs shop/none --key", admit("c", "owner", "default")).has(needed);
    }

    @Test
    @Order(3)
    void shouldShowATenantNothingOfAnother() {
        final long nowMs = System.currentTimeMillis();
        final String usage = "usage?from=%s&to=%s".formatted(nowMs - 7_200_000, nowMs + 7_200_000);
        for (final String route :
                List.of(
                        "overview?",
                        "names?",
                        "sites?",
                        "activity?",
                        usage,
                        "calls?function=hidden",
                        "function?function=hidden")) {
            final String mark = route.startsWith("function") ? "HANDLER" : "hidden";
            cluster.await(route + " shows shop's function", () -> page(SHOP, route).contains(mark));
            final String other = page(DEFAULT, route + "&tenant=shop");
            assertTrue(
                    other.matches(route.contains("hidden") ? "404 .*" : "200 (?!.*hidden).*"),
                    other);
            assertFalse(other.contains("shop") || other.contains("HANDLER"), other);
            assertHas(page(NOBODY, route), "403 ");
        }
        for (final String route : List.of("nodes", "services", "applications", "triggers")) {
            assertHas(page(NOBODY, route), "403 ");
            assertLinesMatch(List.of("200 (?!.*127.0.0.1).*"), List.of(page(DEFAULT, route)));
        }
        assertHas(page(DEFAULT, "calls?function=shop/hidden"), "404 ");
        assertHas(page(DEFAULT, "usage?from=0&to=" + nowMs), "400 ");

        berth.ok("functions create hidden");
        cluster.local().ids().forEach(cluster::awaitCaughtUp);
        cluster.await(
                "the namesake", () -> page(DEFAULT, "calls?function=hidden").startsWith("200"));
        assertHas(page(SHOP, "activity?function=hidden"), "\"calls\":2");
        assertHas(page(DEFAULT, "activity?function=hidden"), "\"rows\":[]");
        assertEquals("200 {\"calls\":[]}", page(DEFAULT, "calls?function=hidden"));
        assertHas(page(DEFAULT, "function?function=hidden"), "SYNTHETIC");
        assertHas(page(DEFAULT, "function?function=hidden&version=live"), "404 ");
        berth.ok("functions delete hidden");
    }

    @Test
    @Order(4)
    void shouldServeTheConsolesRoutesOfNodesToOwnersAlone() {
        final Identity caller = Identity.load(Path.of(admit("d", "caller", "shop")));
        final Identity stranger = Identity.load(Path.of(admit("e", "owner", "default")));
        for (final Identity key : List.of(caller, stranger)) {
            final AnyNode nodes = new AnyNode(cluster.ingress(), () -> key);
            for (final String path :
                    List.of(RecentCalls.PATH, NodeHealth.PATH, FrontEndHealth.PATH)) {
                final String request = path + "?tenant=shop&function=hidden";
                assertHas(
                        assertThrows(ControlException.class, () -> nodes.ask(request, null, 30_000))
                                .getMessage(),
                        "an owner of tenant shop");
            }
        }
    }

    @Test
    @Order(5)
    void shouldShowApplicationsAndTheManualInABrowser() throws Exception {
        requireBrowser();
        for (final String password : List.of("classified", "classified-too")) {
            berth.ok(
                    "deploy --tenant apps --no-start-check --param Password=" + password,
                    FILES.resolve("store").toString());
        }
        berth.ok("functions alias store-items live 1 2=25% --tenant apps");
        berth.ok(
                "functions update store-report --tenant apps --handler broken.handler --code",
                writeBrokenCode());
        berth.ok("functions create loner --tenant apps");

        visit("applications.mjs", APPS, DEFAULT, 0);
    }

    @Test
    @Order(6)
    void shouldServeAVisitorInABrowser() throws Exception {
        requireBrowser();
        berth.ok(
                "functions create talk --reserved 2 --bookings off --timeout 60s --env TOKEN=classified --code",
                FILES.resolve("talk.py").toString());
        berth.ok("functions publish talk --alias live");
        berth.ok("functions update talk --memory 256");
        berth.ok("functions publish talk");
        berth.ok("functions alias talk canary 1 2=10%");
        berth.ok("functions url talk:live --auth none --endpoint-url " + cluster.url(0));
        berth.ok("functions create broken --code", writeBrokenCode());
        cluster.sdk(cluster.url(0), ownKey)
                .putFunctionEventInvokeConfig(
                        config ->
                                config.functionName("talk").qualifier("2").maximumRetryAttempts(0));
        // More than an overview lists, and more than one page of names.
        for (int i = 1; i <= 520; i++) {
            cluster.operator().createFunction(FunctionSettings.defaults("shop", "many-" + i));
        }
        berth.ok("functions create off --reserved 0");
        berth.ok("functions create", "<img src=x>");
        final HttpRoute closed =
                new HttpRoute(
                        "ANY",
                        "/admin/{proxy+}",
                        "talk",
                        PayloadFormat.V1,
                        new Authorizer.Closed("<img src=x>"),
                        null,
                        false);
        storeSite("default", Site.empty("web").withRoutes(List.of(closed)));
        berth.ok("routes add web GET /items/{id} talk:live --cors-origin *");
        berth.ok("routes add web POST /orders talk --authorizer off");
        berth.ok("routes hosts web --add www.example.com");
        berth.ok("functions create gone");
        berth.ok("routes add web GET /old gone");
        berth.expect(0, "functions delete gone").has("GET /old of site web");
        berth.expect(1, "routes add web GET /new gone").has("no function default/gone");
        final int leader = cluster.local().awaitLeader(Harness.LIMIT);

        visit("visit.mjs", DEFAULT, SHOP, cluster.node(leader).identity().orElseThrow().pid());

        cluster.startAgain(leader);
        cluster.awaitCaughtUp(leader);
    }

    private static void requireBrowser() {
        assumeTrue(
                Files.exists(Path.of("../../node_modules/playwright-core")),
                "playwright-core is missing: npm ci");
        Program.require("python3");
    }

    private static String writeBrokenCode() throws IOException {
        return Files.writeString(
                        home.resolve("broken.py"), "import marked\ndef handler(e, c): pass\n")
                .toString();
    }

    /** Runs a script with the tickets of two tenants, and the process that it may kill. */
    private static void visit(
            final String script, final int own, final int other, final long leaderPid) {
        ClientScripts.isolated(
                        home,
                        Program.require("node"),
                        FILES.resolve(script),
                        Program.require("chromium"),
                        cluster.url(0),
                        tickets.get(own),
                        tickets.get(other),
                        leaderPid,
                        "target/page")
                .within(Duration.ofMinutes(7))
                .ok();
    }

    @Test
    @Order(7)
    void shouldFollowWhileANodeDiesAndNameAWorkerThatIsSilent() throws InterruptedException {
        final ByteArrayOutputStream followed = new ByteArrayOutputStream();
        final Thread follower =
                new Thread(() -> berth.runPrinting(followed, "logs shop/hidden --follow --text"));
        follower.start();
        try {
            cluster.await("the old lines", () -> followed.toString(UTF_8).contains("second"));
            cluster.strike(Signal.KILL, cluster.node(0));
            print("hidden", "third");
            cluster.await("the new line", () -> followed.toString(UTF_8).contains("third"));

            final LocalProcess silent = cluster.worker(0);
            cluster.strike(Signal.STOP, silent);
            assertLinesMatch(
                    Stream.of(
                            "second?",
                            "third",
                            "berth: worker worker-0 did not answer: .*",
                            "berth: lines may be missing.*"),
                    berth.expect(1, "logs shop/hidden --text").text().lines());
            cluster.strike(Signal.KILL, silent);
        } finally {
            follower.interrupt();
            follower.join();
        }
        assertEquals(
                List.of("first", "second?", "third"),
                followed.toString(UTF_8)
                        .lines()
                        .filter(line -> !line.startsWith("berth: "))
                        .sorted()
                        .toList());
    }

    private static void storeSite(final String tenant, final Site site) throws IOException {

        try (AdminSession session = AdminSession.connect(cluster.local().handle())) {
            session.sites().change(tenant, "test", sites -> sites.put(site.name(), site));
        }
    }

    /** Returns the status and the body of a console route's response to a ticket. */
    private static String page(final int ticket, final String route) {
        final Http request = Http.get(cluster.url(0) + "/page/" + route);
        if (ticket != NOBODY) {
            request.header("Authorization", "Bearer " + tickets.get(ticket));
        }
        final HttpResponse<String> response = request.send();
        return response.statusCode() + " " + response.body();
    }

    /** Returns the file of the key. */
    private static String admit(final String name, final String role, final String tenants) {
        final Path file = cluster.directory().resolve("keys/" + name + ".key");
        berth.ok(
                "keys add %s %s --role %s --tenants %s"
                        .formatted(name, Identity.loadOrMake(file).publicKey(), role, tenants));
        cluster.local().ids().forEach(cluster::awaitCaughtUp);
        return file.toString();
    }

    private static String print(final String function, final String text) {
        return berth.expect(
                        0, "invoke " + function + " --tenant shop --deadline 60s --payload", text)
                .text();
    }
}
