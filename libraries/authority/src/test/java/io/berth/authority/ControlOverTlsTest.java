package io.berth.authority;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpHandler;
import com.sun.net.httpserver.HttpServer;
import io.berth.control.AnyNode;
import io.berth.control.AuthoritySurvey;
import io.berth.control.ControlChannel;
import io.berth.control.Fields;
import io.berth.port.PortServer;
import io.berth.testing.HttpServers;
import io.berth.tls.CertificateMarks;
import io.berth.tls.ClusterTls;
import io.berth.tls.IssuedCertificate;
import io.berth.tls.PemFile;
import io.berth.tls.ServerRole;
import io.berth.tls.TlsSettings;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPair;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.FutureTask;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import javax.net.ssl.SSLException;
import org.agrona.CloseHelper;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Control requests between a real channel and a real server, with issued certificates. */
@Timeout(60)
class ControlOverTlsTest {
    private static final Duration HOUR = Duration.ofHours(1);
    private static final int LIMIT_MS = 20_000;

    @TempDir Path directory;
    private final MasterKey master;
    private final List<AutoCloseable> servers = new ArrayList<>();

    /** For each request that arrived, whether it was encrypted. */
    private final List<Boolean> arrived = new CopyOnWriteArrayList<>();

    private final Set<Integer> clientPorts = ConcurrentHashMap.newKeySet();

    ControlOverTlsTest() throws IOException {
        master = MasterKey.generate();
    }

    @AfterEach
    void stop() {
        CloseHelper.closeAll(servers);
    }

    @Test
    void shouldCarrySmallLargeAndStreamedBodiesOnOneConnection() throws IOException {
        final ControlChannel channel = pinned(serve(true, Issuer.forNode(master, HOUR)));
        for (final int length : new int[] {1, 300_000}) {
            final byte[] body = new byte[length];
            new Random(length).nextBytes(body);
            for (final String path : List.of("/whole", "/stream")) {
                try (InputStream in = channel.open(path, body, LIMIT_MS)) {
                    assertArrayEquals(body, in.readAllBytes());
                }
            }
        }
        assertEquals(List.of(true, true, true, true), arrived);
        assertEquals(1, clientPorts.size());
    }

    @Test
    void shouldSendNothingToAServerWithoutAValidCertificateOfANode() throws IOException {
        final MasterKey other = MasterKey.generate();
        assertRefused(pinned(serve(true, Issuer.forNode(other, HOUR))), "from another CA");
        assertRefused(pinned(serve(true, issue(other, ServerRole.NODE))), "from another CA");
        assertRefused(pinned(serve(true, issue(master, ServerRole.WORKER))), "not that of a node");
        assertRefused(
                pinned(serve(true, issue(master, ServerRole.FRONT_END))), "not that of a node");
        assertRefused(pinned(serve(true, Issuer.forNode(master, HOUR.negated()))), "has expired");
        assertRefused(pinned(servePlain()), "does not offer TLS");
    }

    @Test
    void shouldFindWhichServersBelongToAnotherCluster() throws IOException {
        final String own = serve(true, Issuer.forNode(master, HOUR));
        final String foreign = serve(true, Issuer.forNode(MasterKey.generate(), HOUR));
        final String expired = serve(true, Issuer.forNode(master, HOUR.negated()));
        final String plain = servePlain();

        assertEquals(
                new AuthoritySurvey(List.of(own), List.of(foreign), List.of(plain)),
                AuthoritySurvey.of(
                                List.of(own, foreign, expired, plain),
                                ClusterTls.fingerprint(master.authority()))
                        .join());
    }

    @Test
    void shouldNeverUseClearTextIfEitherSideRequiresTls() throws IOException {
        assertRefused(
                channel(serve(true, Issuer.forNode(master, HOUR)), TlsSettings.Mode.OFF),
                "it requires TLS: copy ca.crt");
        assertRefused(channel(servePlain(), TlsSettings.Mode.REQUIRED), "does not offer TLS");
    }

    @Test
    void shouldConnectNeighbouringModesAndPreferTls() throws IOException {
        final String optional = serve(false, Issuer.forNode(master, HOUR));
        for (final TlsSettings.Mode mode : TlsSettings.Mode.values()) {
            channel(optional, mode).ask("/whole", null, LIMIT_MS);
        }
        channel(servePlain(), TlsSettings.Mode.OPTIONAL).ask("/whole", null, LIMIT_MS);
        channel(serve(true, Issuer.forNode(master, HOUR)), TlsSettings.Mode.OPTIONAL)
                .ask("/whole", null, LIMIT_MS);
        assertEquals(List.of(false, true, true, false, true), arrived);
    }

    @Test
    void shouldNotFallBackAfterAWrongCertificateOrAnUnreadableCa() throws IOException {
        final String address = serve(false, Issuer.forNode(MasterKey.generate(), HOUR));
        assertRefused(
                channel(address, TlsSettings.Mode.OPTIONAL), "not from the CA in " + directory);
        final ControlChannel channel = channel(address, TlsSettings.Mode.OPTIONAL);
        Files.writeString(directory.resolve("ca.crt"), "");
        assertRefused(channel, "cannot read the cluster's CA");
    }

    @Test
    void shouldKeepClustersApartAndCoverTheAddressesThatTheyName() throws IOException {
        ClusterTls.saveForUser(directory, "a.invalid:1", master.authority(), false);
        final AnyNode nodes = new AnyNode("unknown.invalid:1,a.invalid:1", () -> null);
        assertTrue(Files.exists(directory.resolve("ca/a.invalid-1.crt")));
        assertTrue(nodes.learn("b.invalid:1").get(0).isPrivate());
        assertTrue(nodes.at("c.invalid:1").known().get(0).isPrivate());
        assertTrue(new ControlChannel("b.invalid:1", () -> null).isPrivate());
        assertFalse(new ControlChannel("a.invalid:2", () -> null).isPrivate());
        assertFalse(channel("d.invalid:1", TlsSettings.Mode.OPTIONAL).isPrivate());
        assertTrue(new ControlChannel("[::1]:1", () -> null).isPrivate());
    }

    @Test
    void shouldCloseTheConnectionOfAMalformedRequest() throws IOException {
        final URI server = URI.create("//" + serve(false, Issuer.forNode(master, HOUR)));
        for (final String head :
                List.of(
                        "Content-Length: -1",
                        "Content-Length: 0\r\nContent-Length: 1",
                        "Transfer-Encoding: chunked",
                        "no colon",
                        "A: b\r\n".repeat(101))) {
            try (Socket socket = new Socket(server.getHost(), server.getPort())) {
                socket.getOutputStream()
                        .write(("POST /whole HTTP/1.1\r\n" + head + "\r\n\r\n").getBytes(UTF_8));
                assertEquals(-1, socket.getInputStream().read(), head);
            }
        }
        assertEquals(List.of(), arrived);
    }

    @Test
    void shouldGiveUpOnAServerThatStopsReading() throws IOException {
        final IssuedCertificate certificate = Issuer.forNode(master, HOUR);
        final CompletableFuture<Void> end = new CompletableFuture<>();
        try (PortServer server =
                new PortServer(loopback(), true, () -> certificate, exchange -> end.join())) {
            final ControlChannel channel = pinned("127.0.0.1:" + server.port());
            // The server itself would close the connection after 10 s.
            assertTimeoutPreemptively(
                    Duration.ofSeconds(9),
                    () ->
                            assertThrows(
                                    IOException.class,
                                    () -> channel.ask("/whole", new byte[12 << 20], 300)));
        } finally {
            end.complete(null);
        }
    }

    @Test
    void shouldNeedRenewalAfterAThirdOfItsLife() throws IOException {
        final IssuedCertificate issued =
                IssuedCertificate.parse(Issuer.forNode(master, Duration.ofDays(30)).text());
        assertEquals(
                List.of(true, false, false, true),
                Stream.of(-2, 0, 9, 11)
                        .map(days -> issued.needsRenewal(Instant.now().plus(Duration.ofDays(days))))
                        .toList());
    }

    private void assertRefused(final ControlChannel channel, final String reason) {
        final String message =
                assertThrows(
                                SSLException.class,
                                () -> channel.ask("/whole", new byte[20_000], LIMIT_MS))
                        .getMessage();
        assertTrue(message.contains(reason) && !message.contains("\n"), message);
        assertEquals(List.of(), arrived);
    }

    /** Returns a chain that ends in this cluster's CA, whoever has signed it. */
    private IssuedCertificate issue(final MasterKey signer, final ServerRole role)
            throws IOException {
        final KeyPair pair = IssuedCertificate.newKeyPair();
        return new IssuedCertificate(
                pair.getPrivate(),
                Issuer.issue(
                        signer,
                        role,
                        pair.getPublic(),
                        List.of("127.0.0.1"),
                        CertificateMarks.NONE,
                        HOUR),
                master.authority());
    }

    private ControlChannel pinned(final String address) {
        return ControlChannel.pinned(address, ClusterTls.fingerprint(master.authority()));
    }

    private ControlChannel channel(final String address, final TlsSettings.Mode mode)
            throws IOException {
        ClusterTls.use(
                address,
                new TlsSettings(
                        mode,
                        Files.writeString(
                                directory.resolve("ca.crt"), PemFile.format(master.authority()))));
        return new ControlChannel(address, () -> null);
    }

    private String serve(final boolean isRequired, final IssuedCertificate certificate)
            throws IOException {
        final PortServer server =
                new PortServer(loopback(), isRequired, () -> certificate, this::echo);
        servers.add(server);
        return "127.0.0.1:" + server.port();
    }

    private String servePlain() throws IOException {
        final HttpServer server = HttpServers.bind(loopback());
        HttpServers.serve(server, this::echo);
        server.start();
        servers.add(() -> server.stop(0));
        return "127.0.0.1:" + server.getAddress().getPort();
    }

    private static InetSocketAddress loopback() {
        return new InetSocketAddress("127.0.0.1", 0);
    }

    private void echo(final HttpExchange exchange) throws IOException {
        try (exchange) {
            arrived.add(PortServer.isEncrypted(exchange));
            clientPorts.add(exchange.getRemoteAddress().getPort());
            final byte[] body = exchange.getRequestBody().readAllBytes();
            exchange.sendResponseHeaders(
                    200, exchange.getRequestURI().getPath().equals("/stream") ? 0 : body.length);
            exchange.getResponseBody().write(body);
        }
    }

    @Test
    void shouldDeferAResponseAndCancelItIfTheClientLeaves() throws Exception {
        final IssuedCertificate certificate = Issuer.forNode(master, HOUR);
        final BlockingQueue<CompletableFuture<Void>> waiting = new LinkedBlockingQueue<>();
        final HttpHandler deferring =
                exchange -> {
                    final CompletableFuture<Void> awaited = new CompletableFuture<>();
                    clientPorts.add(exchange.getRemoteAddress().getPort());
                    PortServer.defer(exchange, awaited, same -> same.sendResponseHeaders(200, -1));
                    waiting.add(awaited);
                };
        try (PortServer server = new PortServer(loopback(), true, () -> certificate, deferring)) {
            final ControlChannel channel = pinned("127.0.0.1:" + server.port());
            final FutureTask<Fields> first =
                    new FutureTask<>(() -> channel.ask("/", null, LIMIT_MS));
            new Thread(first).start();
            waiting.take().completeOnTimeout(null, 1_200, TimeUnit.MILLISECONDS);
            first.get();

            assertThrows(IOException.class, () -> channel.ask("/", null, 200));

            assertThrows(
                    CancellationException.class, () -> waiting.take().get(30, TimeUnit.SECONDS));
            assertEquals(
                    1,
                    clientPorts.size(),
                    "a check for a client that has left spoils no connection");
        }
    }
}
