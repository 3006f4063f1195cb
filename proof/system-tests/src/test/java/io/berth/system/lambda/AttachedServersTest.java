package io.berth.system.lambda;

import static io.berth.system.lambda.SlotServer.respond;
import static io.berth.testing.Texts.assertFinds;
import static io.berth.testing.Texts.assertHas;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.net.httpserver.HttpExchange;
import io.berth.client.FunctionSettings;
import io.berth.ops.local.Signal;
import io.berth.schemas.protocol.SandboxKind;
import io.berth.system.Callers;
import io.berth.system.TestCluster;
import io.berth.testing.Berth;
import io.berth.testing.Http;
import io.berth.wire.PassThrough;
import io.berth.wire.ServerAddress;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.FutureTask;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Ordinary HTTP servers behind two front ends and two workers. */
@Tag("long")
@Timeout(180)
class AttachedServersTest {
    private static final String TENANT = "default";
    private static final Duration LONG = Duration.ofSeconds(30);

    private static TestCluster cluster;

    @BeforeAll
    static void start() {
        cluster =
                TestCluster.of(
                        TestCluster.productionNodes().workers(2).frontEnds(2).eventMembers(1));
        cluster.local().frontEnds().awaitReady();
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    @Test
    void shouldPassARequestAndItsResponseThroughAsHttp() {
        final SlotServer server = server().route("/base/echo", AttachedServersTest::echo);
        create("echo", LONG);
        attach("echo", server.url() + "/base/", "", 1);

        final String response =
                exchange(
                        0,
                        "echo",
                        "PUT /echo/a%20b?x=1&x=2",
                        "Cookie: a=b\r\nX-Forwarded-Proto: ftp\r\nX_Berth_Authorizer: forged\r\n"
                                + "SCRIPT_NAME: /forged\r\nPath_Info: /forged\r\nX-Original-URL: /forged\r\nX-Rewrite-Url: /forged\r\n",
                        "the body");

        assertTrue(response.startsWith("HTTP/1.1 418"), response);
        for (final String part :
                List.of(
                        "Set-Cookie: one=1\r\nSet-Cookie: two=2\r\n",
                        "PUT /base/echo/a%20b?x=1&x=2 the body",
                        "Cookie=[a=b]",
                        "Host=[echo.default.localhost]",
                        "X-forwarded-for=[127.0.0.1]",
                        "X-forwarded-proto=[http]")) {
            assertTrue(response.contains(part), () -> part + " is missing in " + response);
        }
        assertFalse(response.contains("forged") || response.contains("Connection=["), response);
        assertTrue(exchange(0, "echo", "GET /%2e%2e/other", "", "").startsWith("HTTP/1.1 400"));
    }

    @Test
    void shouldPassAnEmptyQueryAndAnyStatusButNoFragment() {
        final SlotServer server =
                server().route(
                                "/odd",
                                exchange ->
                                        respond(
                                                exchange,
                                                799,
                                                exchange.getRequestURI().toString()));
        create("odd", LONG);
        attach("odd", server.url(), "", 1);

        final String response = exchange(0, "odd", "GET /odd?", "", "");

        assertTrue(response.startsWith("HTTP/1.1 799") && response.endsWith("/odd?"), response);
        assertTrue(exchange(0, "odd", "GET /odd#/../a", "", "").startsWith("HTTP/1.1 400"));
    }

    @Test
    void shouldNameTheServerInTheHostHeaderIfAskedTo() {
        final SlotServer server = server().route("/echo", AttachedServersTest::echo);
        create("named", LONG);
        cluster.berthByAddress().ok("servers attach named --host-header server", server.url());
        cluster.berthByAddress().ok("servers attach named --slots 2", server.url());

        assertHas(
                exchange(0, "named", "GET /echo", "", ""),
                "Host=[127.0.0.1:" + server.port() + "]",
                "X-forwarded-host=[named.default.localhost]");
    }

    @Test
    void shouldRestAServerThatFailsEveryRequestUnlessItIsTheLast() {
        final SlotServer good = server().route("/work", exchange -> respond(exchange, 200, "good"));
        final SlotServer broken =
                server().route("/work", exchange -> respond(exchange, 503, "mine"));
        create("rested", LONG);
        final Berth berth = cluster.berthByAddress();
        berth.ok("servers attach rested", good.url() + ',' + broken.url());

        final long failed =
                Stream.generate(() -> exchange(0, "rested", "GET /work", "", ""))
                        .dropWhile(response -> response.startsWith("HTTP/1.1 200"))
                        .limit(100)
                        .filter(response -> response.startsWith("HTTP/1.1 503"))
                        .count();
        assertTrue(failed <= 12, failed + " requests failed");
        assertFinds(berth.ok("servers list rested"), broken.port() + " .*responses were all 5xx");

        berth.ok("servers detach rested", good.url());
        for (int i = 0; i < 10; i++) {
            assertHas(exchange(0, "rested", "GET /work", "", ""), "mine");
        }
    }

    private static void echo(final HttpExchange exchange) throws IOException {
        exchange.getResponseHeaders().put("Set-Cookie", List.of("one=1", "two=2"));
        respond(
                exchange,
                418,
                "%s %s %s %s"
                        .formatted(
                                exchange.getRequestMethod(),
                                exchange.getRequestURI(),
                                new String(exchange.getRequestBody().readAllBytes(), UTF_8),
                                new TreeMap<>(exchange.getRequestHeaders())));
    }

    @Test
    void shouldPassLargeBodiesThroughAFunctionUrl() {
        final byte[] body = new byte[3 << 20];
        new Random(1).nextBytes(body);
        final SlotServer server =
                server().route(
                                "/twice",
                                exchange -> {
                                    final byte[] sent = exchange.getRequestBody().readAllBytes();
                                    try (exchange) {
                                        exchange.sendResponseHeaders(200, 0);
                                        exchange.getResponseBody().write(sent);
                                    }
                                });
        create("large", LONG);
        attach("large", server.url(), "", 1);
        final String url =
                TestCluster.parse(
                                cluster.send(
                                                "POST",
                                                "/2021-10-31/functions/large/url",
                                                "{'AuthType':'NONE'}")
                                        .body())
                        .path("FunctionUrl")
                        .asText();
        cluster.berthByAddress().ok("functions url large --auth none");

        assertArrayEquals(body, Http.request("POST", url + "twice", body).download());
    }

    @Test
    void shouldStreamAResponseAsItIsWrittenAndEndItWhenTheCallerLeaves() throws IOException {
        final CountDownLatch isRead = new CountDownLatch(1);
        try (ServerSocket listener = new ServerSocket(0, 0, InetAddress.getLoopbackAddress())) {
            final FutureTask<Void> server =
                    new FutureTask<>(() -> streamUntilTold(listener, isRead));
            new Thread(server).start();
            create("events", Duration.ofSeconds(100));
            attach("events", "127.0.0.1:" + listener.getLocalPort(), "", 1);

            for (int caller = 0; caller < 2; caller++) {
                try (Socket socket = send(caller, "events", "GET /events", "", "")) {
                    final BufferedReader lines =
                            new BufferedReader(
                                    new InputStreamReader(socket.getInputStream(), UTF_8));
                    assertTrue(lines.lines().anyMatch("data: 0"::equals));
                    isRead.countDown();
                    assertTrue(lines.lines().anyMatch("data: 3"::equals));
                }
            }
        }
    }

    @Test
    void shouldTellTheServerOfAQuietStreamThatItsCallerHasLeft() throws IOException {
        try (ServerSocket listener = new ServerSocket(0, 0, InetAddress.getLoopbackAddress())) {
            listener.setSoTimeout((int) LONG.toMillis());
            create("quiet", Duration.ofMinutes(10));
            attach("quiet", "127.0.0.1:" + listener.getLocalPort(), "", 1);

            final Socket caller = send(0, "quiet", "GET /events", "", "");
            try (caller;
                    Socket server = acceptRequest(listener)) {
                server.getOutputStream()
                        .write("HTTP/1.0 200 OK\r\n\r\ndata: x\n\n".getBytes(UTF_8));
                assertTrue(
                        new BufferedReader(new InputStreamReader(caller.getInputStream(), UTF_8))
                                .lines()
                                .anyMatch("data: x"::equals));

                caller.close();

                assertEquals(-1, server.getInputStream().read());
            }
        }
    }

    /** Skips the health checks, which send nothing. */
    private static Socket acceptRequest(final ServerSocket listener) throws IOException {
        while (true) {
            final Socket socket = listener.accept();
            socket.setSoTimeout(listener.getSoTimeout());
            if (socket.getInputStream().read(new byte[4_096]) > 0) {
                return socket;
            }
            socket.close();
        }
    }

    @Test
    void shouldNotSendTheRequestOfACallerWhoHasLeftTheQueue() throws IOException {
        final CompletableFuture<Void> mayRespond = new CompletableFuture<>();
        final List<String> received = new CopyOnWriteArrayList<>();
        final SlotServer server =
                server().route(
                                "/wait",
                                exchange -> {
                                    received.add(exchange.getRequestURI().getQuery());
                                    mayRespond.join();
                                    respond(exchange, 200, "ok");
                                });
        create("left", LONG);
        attach("left", server.url(), "", 1);

        try (Socket first = send(0, "left", "GET /wait?first", "", "")) {
            cluster.await("the first request", () -> !received.isEmpty());
            try (Socket left = send(1, "left", "GET /wait?left", "", "")) {
                cluster.await("a queue", () -> queued("left") == 1);
                left.shutdownOutput();

                assertEquals(
                        "HTTP/1.1 499", new String(left.getInputStream().readNBytes(12), UTF_8));
                cluster.await("an empty queue", () -> queued("left") == 0);
            }
            mayRespond.complete(null);
            assertEquals("HTTP/1.1 200", new String(first.getInputStream().readNBytes(12), UTF_8));
        } finally {
            mayRespond.complete(null);
        }

        assertTrue(exchange(1, "left", "GET /wait?last", "", "").startsWith("HTTP/1.1 200"));
        assertEquals(List.of("first", "last"), received);
    }

    private static long queued(final String function) {
        return cluster.ask(operator -> operator.describeFunction(TENANT, function).queued());
    }

    /** Serves one endless stream at a time, until its input ends, as model servers do. */
    private static Void streamUntilTold(final ServerSocket listener, final CountDownLatch isRead)
            throws IOException, InterruptedException {
        while (true) {
            try (Socket socket = listener.accept()) {
                // A health check sends nothing.
                boolean isWanted = socket.getInputStream().read(new byte[4_096]) > 0;
                socket.setSoTimeout(10);
                for (int i = 0; isWanted; i++) {
                    final String head = i == 0 ? "HTTP/1.0 200 OK\r\n\r\n" : "";
                    socket.getOutputStream().write((head + "data: " + i + "\n\n").getBytes(UTF_8));
                    isRead.await();
                    try {
                        isWanted = socket.getInputStream().read() >= 0;
                    } catch (final SocketTimeoutException stillOpen) {
                        isWanted = true;
                    }
                }
            }
        }
    }

    @Test
    void shouldKeepTheLengthOfALargeResponse() {
        final String body = "x".repeat(3 << 20);
        create("download", LONG);
        attach(
                "download",
                server().route("/file", exchange -> respond(exchange, 200, body)).url(),
                "",
                1);

        final String[] response = exchange(0, "download", "GET /file", "", "").split("\r\n\r\n");

        assertTrue(response[0].contains("Content-length: " + body.length()), response[0]);
        assertEquals(body.length(), response[1].length());
    }

    @Test
    void shouldPostAnInvokeAndAnEventAndReportAnErrorStatus() {
        final Set<String> seen = ConcurrentHashMap.newKeySet();
        final SlotServer server =
                server().route(
                                "/predict",
                                exchange -> {
                                    final String body =
                                            new String(
                                                    exchange.getRequestBody().readAllBytes(),
                                                    UTF_8);
                                    seen.add(exchange.getRequestMethod() + ' ' + body);
                                    respond(
                                            exchange,
                                            body.contains("bad") ? 422 : 200,
                                            "[" + body + "]");
                                });
        create("predict", LONG);
        attach("predict", server.url() + "/predict", "", 1);

        assertEquals("[1]", Http.invoke(cluster.url(1), "predict", "1").expect(200));
        final HttpResponse<String> failed =
                Http.invoke(cluster.url(0), "predict", "\"bad\"").send();
        Http.invoke(cluster.url(0), "predict", "2")
                .header("X-Amz-Invocation-Type", "Event")
                .expect(202);

        assertEquals("Unhandled", failed.headers().firstValue("X-Amz-Function-Error").orElse(""));
        assertTrue(failed.body().contains("bad"), failed.body());
        cluster.await("the event", () -> seen.contains("POST 2"));
    }

    @Test
    void shouldKeepTheSlotOfARequestThatHasTimedOut() {
        final SlotServer server = server();
        create("slow", Duration.ofMillis(300));
        attach("slow", server.url(), "/health", 1);

        assertTrue(exchange(0, "slow", "POST /", "", "4000").startsWith("HTTP/1.1 504"));
        assertEquals(1, server.open());
        assertEquals("200 " + server.port(), get(1, "slow", ""));
        assertEquals(1, server.mostOpen());
    }

    @Test
    void shouldSendCallsOnlyToHealthyServersAndLoseNone() {
        final AtomicInteger health = new AtomicInteger(200);
        final SlotServer steady =
                server().route("/health", exchange -> respond(exchange, health.get(), ""));
        final SlotServer crashing = server();
        create("pair", LONG);
        attach("pair", steady.url(), "/health", 1);
        attach("pair", crashing.url(), "/health", 1);
        final int port = crashing.port();

        crashing.close();
        for (int i = 0; i < 10; i++) {
            assertEquals("200 " + steady.port(), get(i % 2, "pair", ""));
        }
        health.set(503);
        cluster.await("no healthy server", () -> get(0, "pair", "").startsWith("503 "));
        cluster.own(new SlotServer(port));

        cluster.await("the server's return", () -> get(0, "pair", "").equals("200 " + port));
    }

    @Test
    void shouldLetADrainedServerFinishItsRequestAndSendItNoOther() {
        final SlotServer leaving = server();
        final SlotServer staying = server();
        create("drained", LONG);
        attach("drained", leaving.url(), "", 1);
        final CompletableFuture<HttpResponse<String>> running =
                Http.invoke(cluster.url(0), "drained", "1500").sendAsync();
        cluster.await("the request", () -> leaving.open() == 1);
        attach("drained", staying.url(), "", 1);

        assertTrue(
                cluster.ask(
                                operator ->
                                        operator.ask(
                                                admin ->
                                                        admin.servers()
                                                                .drain(
                                                                        TENANT,
                                                                        "drained",
                                                                        leaving.url())))
                        .isDone());

        assertEquals(Integer.toString(leaving.port()), running.join().body());
        for (int i = 0; i < 6; i++) {
            assertEquals("200 " + staying.port(), get(i % 2, "drained", ""));
        }
    }

    @Test
    void shouldServeDeployedRoutesToServersThatWereAttachedBeforeOrAfter(
            @TempDir final Path project) throws IOException {
        final SlotServer server = server();
        final String api =
                "Resources: {Api: {Type: 'AWS::ApiGatewayV2::Api', Properties: {Target: pool}}}";
        final Path template = Files.writeString(project.resolve("template.yaml"), api);
        cluster.berth().ok("deploy --name before", template);
        cluster.berth().ok("servers attach pool", server.url());
        cluster.berth().ok("deploy --name after", template);

        cluster.await("the older route", () -> get(0, "before", "").equals("200 " + server.port()));
        assertEquals("200 " + server.port(), get(1, "after", ""));
    }

    @Test
    void shouldKeepKeysAndSlotsAcrossAKilledLeader() {
        final List<SlotServer> servers = IntStream.range(0, 4).mapToObj(i -> server()).toList();
        create("sticky", LONG);
        servers.forEach(server -> attach("sticky", server.url(), "/health", 1));
        cluster.berthByAddress().ok("routes add sticky ANY $default sticky --sticky cookie.user");
        cluster.await(
                "the route's key", () -> homes(0).equals(homes(1)) && homes(0).equals(homes(0)));
        final Map<Integer, String> before = homes(0);
        final int leader = cluster.local().awaitLeader(LONG);
        final AtomicInteger calls = new AtomicInteger();

        try (Callers load =
                Callers.of(
                        6,
                        () -> {
                            final ThreadLocalRandom random = ThreadLocalRandom.current();
                            Http.invoke(
                                            cluster.url(random.nextInt(2)),
                                            "sticky",
                                            Integer.toString(random.nextInt(8)))
                                    .expect(200);
                            calls.incrementAndGet();
                        })) {
            cluster.await("calls", () -> calls.get() > 300);
            cluster.strike(Signal.KILL, cluster.node(leader));
            cluster.awaitLeaderOtherThan(leader);
            final int atElection = calls.get();
            cluster.await("further calls", () -> calls.get() > atElection + 300);
        }

        cluster.await("the same homes", () -> homes(1).equals(before));
        assertNotEquals(1, Set.copyOf(before.values()).size());
        servers.forEach(server -> assertEquals(1, server.mostOpen()));
        cluster.startAgain(leader);
        cluster.assertSound();
    }

    private static Map<Integer, String> homes(final int frontEnd) {
        return IntStream.range(0, 24)
                .boxed()
                .collect(
                        Collectors.toMap(
                                user -> user,
                                user ->
                                        get(
                                                frontEnd,
                                                "sticky",
                                                "Cookie: a=b; user=" + user + "\r\n")));
    }

    private static SlotServer server() {
        return cluster.own(new SlotServer(0));
    }

    private static void create(final String function, final Duration timeout) {
        final FunctionSettings settings =
                FunctionSettings.defaults(TENANT, function)
                        .with(
                                draft -> {
                                    draft.kind = SandboxKind.SERVER;
                                    draft.code = PassThrough.CODE;
                                    draft.memoryMb = 1;
                                    draft.timeoutNs = timeout.toNanos();
                                });
        cluster.ask(operator -> operator.createFunction(settings));
        cluster.berthByAddress().ok("routes add %s ANY $default %1$s".formatted(function));
    }

    private static void attach(
            final String function, final String url, final String check, final int slots) {
        cluster.ask(
                operator -> {
                    final long before = operator.describeFunction(TENANT, function).idle();
                    assertTrue(
                            operator.ask(
                                            admin ->
                                                    admin.servers()
                                                            .attach(
                                                                    TENANT,
                                                                    function,
                                                                    new ServerAddress(url, check),
                                                                    slots))
                                    .isDone());
                    cluster.await(
                            "the seats",
                            () ->
                                    operator.describeFunction(TENANT, function).idle()
                                            >= before + slots);
                    return url;
                });
    }

    /** Returns the status and the body. */
    private static String get(final int frontEnd, final String site, final String headers) {
        return exchange(frontEnd, site, "GET /", headers, "")
                .replaceFirst("(?s)HTTP/1.1 (\\d+).*?\r\n\r\n", "$1 ");
    }

    private static String exchange(
            final int frontEnd,
            final String site,
            final String line,
            final String headers,
            final String body) {
        try (Socket socket = send(frontEnd, site, line, headers, body)) {
            return new String(socket.getInputStream().readAllBytes(), UTF_8);
        } catch (final IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    private static Socket send(
            final int frontEnd,
            final String site,
            final String line,
            final String headers,
            final String body)
            throws IOException {
        final Socket socket = new Socket("127.0.0.1", cluster.port(frontEnd));
        socket.setSoTimeout((int) LONG.toMillis());
        socket.getOutputStream()
                .write(
                        "%s HTTP/1.1\r\nHost: %s.default.localhost\r\nConnection: close\r\n%sContent-Length: %d\r\n\r\n%s"
                                .formatted(line, site, headers, body.length(), body)
                                .getBytes(UTF_8));
        return socket;
    }
}
