package io.berth.worker.forward;

import static io.berth.worker.forward.ScriptedServer.OK;
import static io.berth.worker.forward.ScriptedServer.write;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertLinesMatch;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.berth.schemas.protocol.SandboxKind;
import io.berth.upstream.ServerDialer;
import io.berth.wire.PassThrough;
import io.berth.wire.ResultAttributes;
import io.berth.worker.sandbox.HostDriver;
import io.berth.worker.sandbox.HostDriver.Box;
import io.berth.worker.sandbox.HostDriver.Call;
import io.netty.handler.ssl.NotSslRecordException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.UnknownHostException;
import java.nio.file.Path;
import java.security.KeyStore;
import java.util.List;
import java.util.Properties;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

@Timeout(60)
class ForwarderTest {
    private static final long SHORT_NS = TimeUnit.MILLISECONDS.toNanos(40);
    private static final long LONG_NS = TimeUnit.HOURS.toNanos(1);
    private static final Forwarder.Timings CALM =
            new Forwarder.Timings(LONG_NS, LONG_NS, LONG_NS, LONG_NS);
    private static final Forwarder.Timings CHECKING =
            new Forwarder.Timings(SHORT_NS, LONG_NS, LONG_NS, LONG_NS);
    private static final String PASSWORD = "password";

    private final HostDriver driver = new HostDriver(null, null);
    @AutoClose private ScriptedServer server;
    @AutoClose private Forwarder forwarder;

    @BeforeEach
    void listen() throws IOException {
        server = new ScriptedServer(new ServerSocket(0, 0, InetAddress.getLoopbackAddress()));
    }

    private Box seat(final Forwarder.Timings timings, final String check) {
        forwarder = new Forwarder(null, timings, InetAddress::getAllByName);
        driver.host.forwardBy(forwarder);
        return seat("http://127.0.0.1", check);
    }

    private Box seat(final String origin, final String check) {
        return driver.start(SandboxKind.SERVER, origin + ':' + server.port() + ' ' + check, 1);
    }

    private static Call pass(final Box seat, final String method) {
        return seat.send((char) PassThrough.MARK + method + " /a\r\n\r\n");
    }

    private static String resultOf(final Call call) {
        return call.text().replace("\r\n", "|");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = ';',
            value = {
                "GET;HTTP/1.1 200 OK|Keep-Alive: timeout=5|Content-Length: 1||a;200|Content-Length: 1||a",
                "GET;HTTP/1.1 500 No|Transfer-Encoding: chunked||1|a|1|b|0|X: y||;500||ab",
                "GET;HTTP/1.1 200 OK|Connection: keep-alive, x-hop|X-Hop: 1|Content-Length: 1||a;200|Content-Length: 1||a",
                "GET;HTTP/1.1 200 OK|Content-Length: 1|Content-Length: 1||a;200|content-length: 1||a",
                "GET;HTTP/1.0 200 OK|A: b||until the end;200|A: b||until the end",
                "PUT;HTTP/1.1 100 Continue||HTTP/1.1 103 Hints|Link: x||HTTP/1.1 204 None||;204||",
                "HEAD;HTTP/1.1 200 OK|Content-Length: 999999||;200|Content-Length: 999999||",
            })
    void shouldReadEveryWayInWhichAResponseEnds(
            final String method, final String response, final String result) {
        server.script =
                (request, socket) -> {
                    write(socket, response);
                    if (response.startsWith("HTTP/1.0")) {
                        socket.close();
                    }
                };
        final Box seat = seat(CALM, "").started();

        assertEquals(result, resultOf(pass(seat, method)));
        assertEquals(result, resultOf(pass(seat, method)));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "SSH-2.0-OpenSSH||",
                "HTTP/1.1 200 OK|Content-Le",
                "HTTP/1.1 200 OK|Content-Length: 9||cut",
                "HTTP/1.1 200 OK|Content-Length: 1|Content-Length: 2||ab",
                "HTTP/1.1 200 OK|Transfer-Encoding: chunked||3|cut|",
                "HTTP/1.1 101 Switching Protocols|Upgrade: websocket||",
            })
    void shouldFailACallWhoseResponseIsBrokenAndNotRepeatIt(final String response) {
        final Box seat = seat(CALM, "/health").started();
        server.script =
                (request, socket) -> {
                    write(socket, response);
                    socket.close();
                };

        final Call call = pass(seat, "POST");

        assertTrue(call.error().startsWith("the server failed: "), call.error());
        assertEquals("Server.ConnectionLost", call.attributes.errorType());
        assertEquals(1, server.requests.stream().filter(one -> one.startsWith("POST")).count());
    }

    @Test
    void shouldAcceptLinesThatEndWithoutACarriageReturn() {
        server.script =
                (request, socket) -> write(socket, "HTTP/1.1 200 OK\nA: b|Content-Length: 2\n\nok");

        assertEquals(
                "200|A: b|Content-Length: 2||ok", resultOf(pass(seat(CALM, "").started(), "GET")));
    }

    @Test
    void shouldNotReuseAConnectionThatItsServerMayCloseAfterAnError() {
        final Box seat = seat(CALM, "").started();
        final Set<Socket> failed = ConcurrentHashMap.newKeySet();
        server.script =
                (request, socket) -> {
                    if (failed.contains(socket)) {
                        socket.close();
                    } else {
                        write(
                                socket,
                                failed.isEmpty() && failed.add(socket)
                                        ? OK.replace("200", "500")
                                        : OK);
                    }
                };

        assertEquals("500|Content-Length: 2||ok", resultOf(pass(seat, "POST")));
        assertEquals("200|Content-Length: 2||ok", resultOf(pass(seat, "POST")));
    }

    @ParameterizedTest
    @CsvSource({
        "200 503 500 502, [true]",
        "500 cut 500, [false]",
        "500 500 404 500 500 500, []",
        "429 429 429 429, []"
    })
    void shouldReportAServerThatReturnsOnlyErrors(final String statuses, final String reports) {
        final Box seat = seat(CALM, "").started();
        for (final String status : statuses.split(" ")) {
            server.script =
                    status.equals("cut")
                            ? (request, socket) -> socket.close()
                            : (request, socket) -> write(socket, OK.replace("200", status));
            final Call call = pass(seat, "POST");
            assertTrue(
                    status.equals("cut")
                            ? !call.error().isEmpty()
                            : call.text().startsWith(status));
        }

        assertEquals(reports, seat.errorReports.toString());
    }

    @Test
    void shouldSendASafeRequestAgainIfItsIdleConnectionWasClosed() {
        final Box seat = seat(CALM, "/health").started();
        server.script =
                (request, socket) -> {
                    server.script = (second, other) -> write(other, OK);
                    socket.close();
                };

        assertEquals("200|Content-Length: 2||ok", resultOf(pass(seat, "GET")));
        assertEquals(3, server.requests.size());
    }

    @Test
    void shouldPassOnTheResponseOfAServerThatClosesWithoutReadingTheBody() {
        final Box seat = seat(CALM, "").started();
        server.skipsBody = true;
        server.script =
                (request, socket) -> {
                    socket.setTcpNoDelay(true);
                    write(socket, "HTTP/1.1 413 No|Connection: close|Content-Length: 3||big");
                    socket.setSoLinger(true, 0);
                    socket.close();
                };
        final String upload = (char) PassThrough.MARK + "POST /a\r\n\r\n" + "x".repeat(5 << 20);

        // Whether the write fails before the response is read is a race.
        for (int i = 0; i < 20; i++) {
            assertEquals("413|Content-Length: 3||big", resultOf(seat.send(upload)));
        }
    }

    @Test
    void shouldFollowANameThatMovesAndOutlastOneThatDoesNotResolve() throws IOException {
        final AtomicReference<String> address = new AtomicReference<>("127.0.0.1");
        final AtomicInteger failures = new AtomicInteger();
        final ServerDialer.Names names =
                host -> {
                    final String now = address.get();
                    if (now.isEmpty() || !host.equals("shop_web_1")) {
                        failures.incrementAndGet();
                        throw new UnknownHostException(host);
                    }
                    return InetAddress.getAllByName(now);
                };
        forwarder = new Forwarder(null, CHECKING, names);
        driver.host.forwardBy(forwarder);
        try (ScriptedServer moved =
                new ScriptedServer(
                        new ServerSocket(server.port(), 0, InetAddress.getByName("127.0.0.2")))) {
            moved.script = (request, socket) -> write(socket, OK.replace("ok", "no"));
            final Box seat = seat("http://shop_web_1", "/health").started();
            assertEquals("ok", seat.send("1").text());

            address.set("");
            driver.await(() -> failures.get() > 1);
            assertEquals("ok", seat.send("1").text());

            address.set("127.0.0.2");
            driver.await(() -> !moved.requests.isEmpty());
            assertEquals("no", seat.send("1").text());
        }
    }

    @Test
    void shouldSayInPlainWordsWhyItCannotConnect() throws IOException {
        server.close();

        final String problem = seat(CALM, "").problem().text();

        assertTrue(problem.contains("cannot connect: Connection refused"), problem);
        assertTrue(
                ServerDialer.explain(new NotSslRecordException("485454502f"))
                        .endsWith("with http://"));
    }

    @Test
    void shouldNotGiveACallTheSurplusOfAnEarlierResponse() {
        final Box seat = seat(CALM, "").started();
        server.script = (request, socket) -> write(socket, OK + OK.replace("ok", "no"));

        assertEquals("ok", seat.send("1").text());
        assertEquals("ok", seat.send("2").text());
    }

    @Test
    void shouldReportThatACallHasNotReachedItsServerAndGiveUpAllSeats() throws IOException {
        final Box seat = seat(CALM, "").started();
        final Box other = seat("http://127.0.0.1", "").started();
        server.close();

        final Call call = seat.send("1");

        assertTrue(call.error().endsWith("is not healthy"), call.error());
        assertEquals(ResultAttributes.NOT_DELIVERED.errorType(), call.attributes.errorType());
        seat.awaitStopped();
        other.awaitStopped();
    }

    @Test
    void shouldStartNoSeatWhileTheHealthCheckFails() {
        server.script = (request, socket) -> write(socket, OK.replace("200", "503"));

        final String problem = seat(CALM, "/health").problem().text();
        server.script = (request, socket) -> write(socket, OK.replace("200", "302"));

        assertTrue(problem.endsWith("its health check returned status 503"), problem);
        seat("http://127.0.0.1", "/health").started();
        assertLinesMatch(
                List.of(
                        "warning: \\S+: server http://\\S+ is not healthy.*",
                        "\\S+: server http://\\S+ is healthy again"),
                driver.log);
    }

    @Test
    void shouldFailAHealthyServerOnlyAfterThreeBadChecksInARow() {
        final Queue<String> statuses =
                new ConcurrentLinkedQueue<>(
                        List.of("200 503 503 200 503 200 503 503 503".split(" ")));
        server.script = (request, socket) -> write(socket, OK.replace("200", statuses.remove()));

        seat(CHECKING, "/health").started().awaitStopped();

        assertEquals(9, server.requests.size());
    }

    @Test
    void shouldPutOffASlowCheckWhileResponsesAreGood() {
        final AtomicInteger checks = new AtomicInteger();
        server.script =
                (request, socket) -> {
                    if (request.startsWith("GET /health")) {
                        checks.incrementAndGet();
                        // The check's duration is this test's input.
                        TimeUnit.SECONDS.sleep(1);
                    }
                    write(socket, request.endsWith("bad") ? OK.replace("200", "500") : OK);
                };
        final Box seat = seat(CHECKING, "/health").started();
        seat.send("1").text();
        final int before = checks.get();

        // A server with a quick check shows that several intervals have passed.
        seat("http://127.0.0.1", "/quick").started();
        while (server.requests.stream().filter(one -> one.startsWith("GET /quick")).count() < 5) {
            assertEquals("ok", seat.send("1").text());
        }

        assertEquals(before, checks.get());
        seat.send("bad").error();
        driver.await(() -> checks.get() > before);
    }

    @Test
    void shouldFailAHealthCheckThatGetsNoResponse() {
        server.script = (request, socket) -> {};

        final String problem =
                seat(new Forwarder.Timings(LONG_NS, SHORT_NS, LONG_NS, LONG_NS), "/health")
                        .problem()
                        .text();

        assertTrue(
                problem.contains("its health check took over 40 ms")
                        || problem.contains("timed out"),
                problem);
    }

    @Test
    void shouldLetARunningCallFinishWhenItsServerBecomesUnhealthy() {
        final Semaphore mayRespond = new Semaphore(0);
        final Box busy = seat(CHECKING, "/health").started();
        final Box idle = seat("http://127.0.0.1", "/health").started();
        server.script =
                (request, socket) -> {
                    if (request.startsWith("POST")) {
                        server.script = (check, other) -> write(other, OK.replace("200", "500"));
                        mayRespond.acquire();
                    }
                    write(socket, OK);
                };
        final Call call = busy.send("1");

        idle.awaitStopped();
        driver.await(() -> busy.isEnding);
        mayRespond.release();

        assertEquals("ok", call.text());
        busy.awaitStopped();
    }

    @Test
    void shouldCheckABusyServerWithoutASecondRequest() {
        final AtomicInteger open = new AtomicInteger();
        final AtomicInteger mostOpen = new AtomicInteger();
        final AtomicInteger checks = new AtomicInteger();
        server.script =
                (request, socket) -> {
                    mostOpen.accumulateAndGet(open.incrementAndGet(), Math::max);
                    checks.addAndGet(request.startsWith("GET /health") ? 1 : 0);
                    write(socket, "HTTP/1.1 200 OK|Content-Length: 2||");
                    Thread.yield();
                    open.decrementAndGet();
                    write(socket, "ok");
                };
        final Box seat = seat(CHECKING, "/health").started();

        while (checks.get() < 5) {
            assertEquals("ok", seat.send("1").text());
        }

        assertEquals(1, mostOpen.get());
    }

    @Test
    void shouldKeepTheSlotOfAnInterruptedRequestUntilItsServerResponds() {
        final Semaphore mayRespond = new Semaphore(0);
        final Box seat = seat(CALM, "").started();
        final Box other = seat("http://127.0.0.1", "").started();
        server.script =
                (request, socket) -> {
                    mayRespond.acquire(request.endsWith("slow") ? 1 : 0);
                    write(socket, OK);
                };
        final Call call = seat.send("slow");
        driver.await(() -> !server.requests.isEmpty());

        call.interrupt();
        // Both seats share an event loop, so the interruption has been handled after this call.
        other.send("quick").text();

        assertFalse(call.isOver);
        mayRespond.release();
        driver.await(() -> call.isOver);
    }

    @Test
    void shouldFreeTheSlotOfAnInterruptedRequestWhoseServerStaysSilent() {
        server.script = (request, socket) -> {};
        final Call call =
                seat(new Forwarder.Timings(LONG_NS, LONG_NS, LONG_NS, SHORT_NS), "")
                        .started()
                        .send("1");
        driver.await(() -> !server.requests.isEmpty());

        call.interrupt();

        assertEquals("the server failed: the request was abandoned", call.error());
    }

    @ParameterizedTest
    @CsvSource({
        "Transfer-Encoding: chunked||1|a|, 0||",
        "Transfer-Encoding: chunked||1|a|, ''",
        "Content-Length: 2||a, b",
        "Connection: close||a, ''"
    })
    void shouldKeepTheSlotOfAnAbandonedResponseUntilItsServerEndsOrCloses(
            final String start, final String rest) {
        final Semaphore mayEnd = new Semaphore(0);
        final AtomicInteger told = new AtomicInteger();
        final Box seat = seat(CALM, "").started();
        final Box other = seat("http://127.0.0.1", "").started();
        server.script =
                (request, socket) -> {
                    if (request.endsWith("quick")) {
                        write(socket, OK);
                        return;
                    }
                    write(socket, "HTTP/1.1 200 OK|" + start);
                    told.addAndGet(socket.getInputStream().read() < 0 ? 1 : 0);
                    mayEnd.acquire();
                    write(socket, rest);
                };

        for (int round = 1; round <= 3; round++) {
            final int calls = round;
            final int before = server.requests.size();
            final Call call = seat.send("slow");
            driver.await(() -> server.requests.size() > before);
            call.interrupt();
            driver.await(() -> told.get() == calls);
            // Both seats share an event loop, so this call ends after any guess of the first.
            assertEquals("ok", other.send("quick").text());

            assertFalse(call.isOver);
            mayEnd.release();
            assertEquals("the server failed: the request was abandoned", call.error());
            driver.await(() -> call.isOver);
        }
        assertEquals(List.of(), seat.errorReports);
    }

    @ParameterizedTest(name = "a download: {0}")
    @ValueSource(booleans = {false, true})
    void shouldCutOffAnEndlessStreamWhoseServerIgnoresThatItsCallerHasLeft(
            final boolean isDownload) {
        // A download must end by its size, long before either timeout.
        driver.timeoutNs = LONG_NS;
        final String part = isDownload ? "x".repeat(64 << 10) : "data: x||";
        final CompletableFuture<Void> hasNoticed = new CompletableFuture<>();
        server.script =
                (request, socket) -> {
                    try {
                        write(socket, "HTTP/1.0 200 OK||");
                        while (true) {
                            write(socket, part);
                        }
                    } finally {
                        hasNoticed.complete(null);
                    }
                };
        final Call call =
                seat(
                                new Forwarder.Timings(
                                        LONG_NS, LONG_NS, LONG_NS, isDownload ? LONG_NS : SHORT_NS),
                                "")
                        .started()
                        .send("1");
        driver.await(() -> call.result.size() > 0);

        call.interrupt();

        assertEquals("the server failed: the request was abandoned", call.error());
        driver.await(hasNoticed::isDone);
    }

    @Test
    void shouldVerifyTheCertificateAndTheNameOfAnHttpsServer(@TempDir final Path directory)
            throws Exception {
        final Path keys = directory.resolve("keys.p12");
        server.close();
        server =
                new ScriptedServer(
                        contextFor(keys)
                                .getServerSocketFactory()
                                .createServerSocket(0, 0, InetAddress.getLoopbackAddress()));
        forwarder = new Forwarder(null, CALM, InetAddress::getAllByName);
        driver.host.forwardBy(forwarder);

        assertTrue(
                seat("https://127.0.0.1", "/untrusted")
                        .problem()
                        .text()
                        .contains("certification path"));

        final Properties before = (Properties) System.getProperties().clone();
        try {
            System.setProperty("javax.net.ssl.trustStore", keys.toString());
            System.setProperty("javax.net.ssl.trustStorePassword", PASSWORD);
            assertTrue(
                    seat("https://localhost", "/misnamed")
                            .problem()
                            .text()
                            .contains("localhost found"));
            assertEquals("ok", seat("https://127.0.0.1", "/health").started().send("1").text());
        } finally {
            System.setProperties(before);
        }
        assertEquals(
                List.of("GET /health", "POST /"),
                server.requests.stream()
                        .map(one -> one.substring(0, one.indexOf(" HTTP/")))
                        .toList());
    }

    private static SSLContext contextFor(final Path keys) throws Exception {
        final Path keytool = Path.of(System.getProperty("java.home"), "bin", "keytool");
        final String options =
                "-genkeypair -keyalg EC -dname CN=server -ext san=ip:127.0.0.1 -storepass "
                        + PASSWORD
                        + " -keystore";
        final ProcessBuilder command =
                new ProcessBuilder(keytool.toString()).redirectErrorStream(true);
        command.command().addAll(List.of(options.split(" ")));
        command.command().add(keys.toString());
        final Process process = command.start();
        final String output = new String(process.getInputStream().readAllBytes(), ISO_8859_1);
        assertEquals(0, process.waitFor(), output);
        final KeyManagerFactory managers =
                KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
        managers.init(
                KeyStore.getInstance(keys.toFile(), PASSWORD.toCharArray()),
                PASSWORD.toCharArray());
        final SSLContext context = SSLContext.getInstance("TLS");
        context.init(managers.getKeyManagers(), null, null);
        return context;
    }
}
