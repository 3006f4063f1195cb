package io.berth.system.lambda;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertLinesMatch;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.berth.client.ClusterHandle;
import io.berth.client.FunctionSettings;
import io.berth.control.AnyNode;
import io.berth.control.ControlException;
import io.berth.control.NodeHealth;
import io.berth.control.RecentCalls;
import io.berth.control.front.FrontEndHealth;
import io.berth.front.FrontEndSettings;
import io.berth.front.access.AccessKey;
import io.berth.front.access.AccessKeys;
import io.berth.ops.BerthCommand;
import io.berth.ops.admin.AdminSession;
import io.berth.ops.local.LocalClusterContext;
import io.berth.ops.local.LocalProcess;
import io.berth.ops.local.Signal;
import io.berth.proof.harness.FunctionJar;
import io.berth.proof.harness.Harness;
import io.berth.routes.Authorizer;
import io.berth.routes.HttpRoute;
import io.berth.routes.PayloadFormat;
import io.berth.routes.Site;
import io.berth.system.Installed;
import io.berth.wire.Identity;
import io.berth.worker.function.FunctionHandler;
import io.berth.worker.function.InvocationContext;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.agrona.CloseHelper;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.services.lambda.LambdaClient;

/** What people see of one cell, by {@code berth logs} and in a browser. Later tests kill. */
@Tag("long")
@Tag("waiting")
@Timeout(400)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class LogsAndPageTest {
    private static final Path FILES = Path.of("src/test/resources/page").toAbsolutePath();
    private static final HttpClient HTTP = HttpClient.newHttpClient();

    // Indexes of tickets.
    private static final int NOBODY = -1;
    private static final int DEFAULT = 0;
    private static final int SHOP = 1;
    private static final int APPS = 2;

    @TempDir static Path home;
    private static LambdaCluster cell;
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
        cell =
                new LambdaCluster(
                        new LocalClusterContext()
                                .nodes(3)
                                .workers(2)
                                .workerLabel(0, "left")
                                .workerLabel(1, "right")
                                .frontEnds(1)
                                .eventMembers(1)
                                .frontEndProperty("berth.front.at.limit", "wait")
                                .frontEndProperty(
                                        FrontEndSettings.ACCESS_KEYS, keys.file().toString()));
        cell.cluster().awaitEventStore(Harness.LIMIT);
        admit("front-end", "owner", "default,shop,apps");
        final String code = FunctionJar.write(home.resolve("printing.jar"), Printing.class);
        berth(
                0,
                "functions create hidden --tenant shop --label left --provisioned 1 --handler",
                code);
        berth(0, "functions publish hidden --tenant shop --alias live");
        berth(0, "functions set hidden --tenant shop --label right");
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

    @AfterAll
    static void end() {
        CloseHelper.close(cell);
    }

    @Test
    @Order(1)
    void shouldShowTheLinesOfAllWorkersAndVersions() {
        cell.await(
                "both workers answer",
                () -> run(new ByteArrayOutputStream(), "logs shop/hidden") == 0);

        assertLinesMatch(
                Stream.of(
                        "\\S+Z worker-0 hidden:1 \\S+ first",
                        "\\S+Z worker-1 hidden \\S+ second\\?"),
                berth(0, "logs hidden --tenant shop --since 1h").lines());
        for (final String first : List.of(":1", ":live", " --invocation " + firstCall)) {
            assertEquals("first\n", berth(0, "logs --text shop/hidden" + first));
        }
        for (final String second : List.of(":$LATEST", " -n 1")) {
            assertEquals("second?\n", berth(0, "logs --text shop/hidden" + second));
        }
        assertSaid("no worker has such lines", berth(0, "logs shop/hidden --since 1ms"));
        assertSaid("no function default/hidden", berth(1, "logs hidden"));
        assertSaid("no function shop/hidden:2", berth(1, "logs shop/hidden:2"));
        assertSaid("--lines is 0 to 10000", berth(2, "logs hidden -n 10001"));
    }

    @Test
    @Order(2)
    void shouldShowLogsToOwnersOfTheTenantAlone() {
        final String needed = "this needs the key of an owner of tenant shop";
        assertSaid("first", berth(0, "logs shop/hidden --key", admit("a", "owner", "shop")));
        assertSaid(needed, berth(1, "logs shop/hidden --key", admit("b", "caller", "shop")));
        assertSaid(needed, berth(1, "logs shop/none --key", admit("c", "owner", "default")));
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
            cell.await(route + " shows shop's function", () -> page(SHOP, route).contains(mark));
            final String other = page(DEFAULT, route + "&tenant=shop");
            assertTrue(
                    other.matches(route.contains("hidden") ? "404 .*" : "200 (?!.*hidden).*"),
                    other);
            assertFalse(other.contains("shop") || other.contains("HANDLER"), other);
            assertSaid("403 ", page(NOBODY, route));
        }
        for (final String route : List.of("nodes", "services", "applications", "triggers")) {
            assertSaid("403 ", page(NOBODY, route));
            assertLinesMatch(List.of("200 (?!.*127.0.0.1).*"), List.of(page(DEFAULT, route)));
        }
        assertSaid("404 ", page(DEFAULT, "calls?function=shop/hidden"));
        assertSaid("400 ", page(DEFAULT, "usage?from=0&to=" + nowMs));

        berth(0, "functions create hidden");
        cell.cluster().ids().forEach(cell::awaitCaughtUp);
        cell.await("the namesake", () -> page(DEFAULT, "calls?function=hidden").startsWith("200"));
        assertSaid("\"calls\":2", page(SHOP, "activity?function=hidden"));
        assertSaid("\"rows\":[]", page(DEFAULT, "activity?function=hidden"));
        assertEquals("200 {\"calls\":[]}", page(DEFAULT, "calls?function=hidden"));
        assertSaid("SYNTHETIC", page(DEFAULT, "function?function=hidden"));
        assertSaid("404 ", page(DEFAULT, "function?function=hidden&version=live"));
        berth(0, "functions delete hidden");
    }

    @Test
    @Order(4)
    void shouldServeTheConsolesRoutesOfNodesToOwnersAlone() {
        final Identity caller = Identity.load(Path.of(admit("d", "caller", "shop")));
        final Identity stranger = Identity.load(Path.of(admit("e", "owner", "default")));
        for (final Identity key : List.of(caller, stranger)) {
            final AnyNode nodes = new AnyNode(cell.cluster().ingress(), () -> key);
            for (final String path :
                    List.of(RecentCalls.PATH, NodeHealth.PATH, FrontEndHealth.PATH)) {
                final String request = path + "?tenant=shop&function=hidden";
                assertSaid(
                        "an owner of tenant shop",
                        assertThrows(ControlException.class, () -> nodes.ask(request, null, 30_000))
                                .getMessage());
            }
        }
    }

    @Test
    @Order(5)
    void shouldShowApplicationsAndTheManualInABrowser() throws Exception {
        requireBrowser();
        for (final String password : List.of("classified", "classified-too")) {
            berth(
                    0,
                    "deploy --tenant apps --no-start-check --param Password=" + password,
                    FILES.resolve("store").toString());
        }
        berth(0, "functions alias store-items live 1 2=25% --tenant apps");
        berth(
                0,
                "functions update store-report --tenant apps --handler broken.handler --code",
                writeBrokenCode());
        berth(0, "functions create loner --tenant apps");

        visit("applications.mjs", APPS, DEFAULT, 0);
    }

    @Test
    @Order(6)
    void shouldServeAVisitorInABrowser() throws Exception {
        requireBrowser();
        berth(
                0,
                "functions create talk --reserved 2 --bookings off --timeout 60s --env TOKEN=classified --code",
                FILES.resolve("talk.py").toString());
        berth(0, "functions publish talk --alias live");
        berth(0, "functions update talk --memory 256");
        berth(0, "functions publish talk");
        berth(0, "functions alias talk canary 1 2=10%");
        berth(0, "functions url talk:live --auth none --endpoint-url " + cell.url(0));
        berth(0, "functions create broken --code", writeBrokenCode());
        cell.own(LambdaCluster.pointed(LambdaClient.builder(), cell.url(0), ownKey).build())
                .putFunctionEventInvokeConfig(
                        config ->
                                config.functionName("talk").qualifier("2").maximumRetryAttempts(0));
        // More than an overview lists, and more than one page of names.
        for (int i = 1; i <= 520; i++) {
            cell.operator().createFunction(FunctionSettings.defaults("shop", "many-" + i));
        }
        berth(0, "functions create off --reserved 0");
        berth(0, "functions create", "<img src=x>");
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
        berth(0, "routes add web GET /items/{id} talk:live --cors-origin *");
        berth(0, "routes add web POST /orders talk --authorizer off");
        berth(0, "routes hosts web --add www.example.com");
        berth(0, "functions create gone");
        berth(0, "routes add web GET /old gone");
        assertSaid("GET /old of site web", berth(0, "functions delete gone"));
        assertSaid("no function default/gone", berth(1, "routes add web GET /new gone"));
        final int leader = cell.cluster().awaitLeader(Harness.LIMIT);

        visit(
                "visit.mjs",
                DEFAULT,
                SHOP,
                cell.cluster().node(leader).identity().orElseThrow().pid());

        cell.startAgain(leader);
        cell.awaitCaughtUp(leader);
    }

    private static void requireBrowser() {
        assumeTrue(
                Files.exists(Path.of("../../node_modules/playwright-core")),
                "playwright-core is missing: npm ci");
        Installed.program("python3");
    }

    private static String writeBrokenCode() throws IOException {
        return Files.writeString(
                        home.resolve("broken.py"), "import marked\ndef handler(e, c): pass\n")
                .toString();
    }

    /** Runs a script with the tickets of two tenants, and the process that it may kill. */
    private static void visit(
            final String script, final int own, final int other, final long leaderPid)
            throws IOException, InterruptedException {
        final ProcessBuilder visitor =
                new ProcessBuilder(
                        Installed.program("node"),
                        FILES.resolve(script).toString(),
                        Installed.program("chromium"),
                        cell.url(0),
                        tickets.get(own),
                        tickets.get(other),
                        Long.toString(leaderPid),
                        "target/page");
        visitor.environment().keySet().retainAll(List.of("PATH"));
        visitor.environment().put("HOME", home.toString());
        final Path said = home.resolve("said");
        final Process visit =
                visitor.redirectErrorStream(true).redirectOutput(said.toFile()).start();
        try {
            assertEquals(0, visit.waitFor(), Files.readString(said));
        } finally {
            visit.descendants().forEach(ProcessHandle::destroyForcibly);
            visit.destroyForcibly();
        }
    }

    @Test
    @Order(7)
    void shouldFollowWhileANodeDiesAndNameAWorkerThatIsSilent() throws InterruptedException {
        final ByteArrayOutputStream followed = new ByteArrayOutputStream();
        final Thread follower = new Thread(() -> run(followed, "logs shop/hidden --follow --text"));
        follower.start();
        try {
            cell.await("the old lines", () -> followed.toString(UTF_8).contains("second"));
            cell.strike(Signal.KILL, cell.cluster().node(0));
            print("hidden", "third");
            cell.await("the new line", () -> followed.toString(UTF_8).contains("third"));

            final LocalProcess silent = cell.cluster().worker(0);
            cell.strike(Signal.STOP, silent);
            assertLinesMatch(
                    Stream.of(
                            "second?",
                            "third",
                            "berth: worker worker-0 did not answer: .*",
                            "berth: lines may be missing.*"),
                    berth(1, "logs shop/hidden --text").lines());
            cell.strike(Signal.KILL, silent);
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
        final ClusterHandle cluster = cell.cluster().handle();
        try (AdminSession session = AdminSession.connect(cluster)) {
            session.sites().change(tenant, "test", sites -> sites.put(site.name(), site));
        }
    }

    /** Returns the status and the body of a console route's response to a ticket. */
    private static String page(final int ticket, final String route) {
        final HttpRequest.Builder request =
                HttpRequest.newBuilder(URI.create(cell.url(0) + "/page/" + route));
        if (ticket != NOBODY) {
            request.header("Authorization", "Bearer " + tickets.get(ticket));
        }
        final HttpResponse<String> response =
                HTTP.sendAsync(request.build(), HttpResponse.BodyHandlers.ofString()).join();
        return response.statusCode() + " " + response.body();
    }

    /** Returns the file of the key. */
    private static String admit(final String name, final String role, final String tenants) {
        final Path file = cell.cluster().directory().resolve("keys/" + name + ".key");
        berth(
                0,
                "keys add %s %s --role %s --tenants %s"
                        .formatted(name, Identity.loadOrMake(file).publicKey(), role, tenants));
        cell.cluster().ids().forEach(cell::awaitCaughtUp);
        return file.toString();
    }

    private static String print(final String function, final String text) {
        return berth(0, "invoke " + function + " --tenant shop --deadline 60s --payload", text);
    }

    private static void assertSaid(final String expected, final String said) {
        assertTrue(said.contains(expected), said);
    }

    private static String berth(final int code, final String line, final String... more) {
        final ByteArrayOutputStream said = new ByteArrayOutputStream();
        assertEquals(code, run(said, line, more), () -> line + ": " + said);
        return said.toString(UTF_8);
    }

    private static int run(
            final ByteArrayOutputStream said, final String line, final String... more) {
        final PrintStream stream = new PrintStream(said, true, UTF_8);
        final String[] where = {"--ingress", cell.cluster().ingress(), "--connect-timeout", "60s"};
        return BerthCommand.execute(
                stream,
                stream,
                Stream.of(line.split(" "), more, where).flatMap(Stream::of).toArray(String[]::new));
    }
}
