package io.berth.front.http;

import static io.berth.front.http.Peer.request;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.berth.client.InvokeOptions;
import io.berth.client.warmup.WarmUpSettings;
import io.berth.config.ConfigurationException;
import io.berth.config.LocalUsers;
import io.berth.config.ResponsePorts;
import io.berth.front.FrontEnd;
import io.berth.front.FrontEndSettings;
import io.berth.front.FrontExtension;
import io.berth.front.access.AccessKeys;
import io.berth.front.access.ServerCertificate;
import io.berth.front.host.Hosts;
import io.berth.front.jwt.JwtSettings;
import io.berth.front.tls.FrontTlsSettings;
import io.berth.front.trace.TraceSettings;
import io.berth.front.warmup.FrontCallPath;
import io.berth.metrics.MetricsServer;
import io.berth.metrics.MetricsSettings;
import io.berth.testing.Eventually;
import io.berth.testing.Program;
import java.io.IOException;
import java.io.InputStream;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.SocketException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.security.KeyStore;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import javax.net.ssl.SNIHostName;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.SSLSocketFactory;
import javax.net.ssl.TrustManagerFactory;
import org.agrona.CloseHelper;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The files are written by openssl. */
@Timeout(60)
@Tag("long")
class TlsTest implements Chunks {

    private static final String ASK = request("GET /base", "", "Host: localhost");
    private static final String SECURE = "200 https://localhost";
    private static final String KEY_LINE = "KEY = shop/a-secret-of-this-test\n";

    @TempDir static Path made;
    @TempDir Path live;
    private final List<String> log = new ArrayList<>();
    private final CompletableFuture<byte[]> endOfStream = new CompletableFuture<>();
    private ServerCertificate certificate;
    private Served served;

    @BeforeAll
    static void makeFiles() throws Exception {
        Program.require("openssl");
        openssl("genpkey -algorithm RSA -out rsa.key");
        openssl("rsa -in rsa.key -traditional -out pkcs1.key");
        openssl("ecparam -name prime256v1 -genkey -out sec1.key");
        openssl("genpkey -algorithm EC -pkeyopt ec_paramgen_curve:P-256 -out ec.key");
        openssl("genpkey -algorithm ED25519 -out ed25519.key");
        openssl("pkey -in ec.key -aes128 -passout pass:secret -out encrypted.key");
        for (final String name : List.of("rsa", "pkcs1", "sec1", "ec", "ed25519")) {
            openssl("req -x509 -subj /CN=%s -days 30 -key %1$s.key -out %1$s.crt".formatted(name));
        }
        openssl(
                "req -x509 -subj /CN=issuer -days 30 -key sec1.key -CA rsa.crt -CAkey rsa.key -out issuer.crt");
        openssl(
                "req -x509 -subj /CN=leaf -days 30 -key ec.key -CA issuer.crt -CAkey sec1.key -out leaf.crt");
        openssl("req -x509 -subj /CN=later -days 90 -key sec1.key -out later.crt");
    }

    private static void issue(final String name, final String hosts, final int days)
            throws Exception {
        openssl(
                "req -x509 -subj /CN=%s -days %s -addext subjectAltName=%s -key ec.key -out %1$s.crt"
                        .formatted(name, days, hosts));
    }

    private static void openssl(final String arguments) {
        Program.of("openssl " + arguments).in(made).ok();
    }

    private static String text(final String name) throws IOException {
        return Files.readString(made.resolve(name));
    }

    private Path install(final String name, final String as) throws IOException {
        return Files.copy(
                made.resolve(name), live.resolve(as), StandardCopyOption.REPLACE_EXISTING);
    }

    private void serve(final String name) throws IOException {
        serve(install(name + ".crt", "crt"), install(name + ".key", "key"), Clock.systemUTC());
    }

    private void serve(final Path chain, final Path key, final Clock clock) throws IOException {
        certificate = new ServerCertificate(chain, key, clock);
        final Routes routes = new Routes();
        routes.addBlocking(
                "GET",
                "/base",
                request -> Response.of(200, null, request.baseUrl().getBytes(UTF_8)));
        routes.addBlocking("POST", "/echo", request -> Response.of(200, null, request.body()));
        routes.addBlocking("GET", "/stream", request -> Response.streamed(200, null, this));
        routes.addBlocking("GET", "/ready", request -> Response.empty(200)).allowsPlainText();
        served =
                new Served(
                        routes,
                        server ->
                                server.requireTls(
                                        host ->
                                                CompletableFuture.completedFuture(
                                                        certificate.context())));
    }

    private Peer trusting(final String name) throws Exception {
        return served.connect(socketsTrusting(name));
    }

    private static X509Certificate certificateOf(final String name) throws Exception {
        try (InputStream in = Files.newInputStream(made.resolve(name + ".crt"))) {
            return (X509Certificate)
                    CertificateFactory.getInstance("X.509").generateCertificate(in);
        }
    }

    private static SSLSocketFactory socketsTrusting(final String name) throws Exception {
        final KeyStore store = KeyStore.getInstance(KeyStore.getDefaultType());
        store.load(null, null);
        store.setCertificateEntry(name, certificateOf(name));
        final TrustManagerFactory trust = TrustManagerFactory.getInstance("PKIX");
        trust.init(store);
        final SSLContext context = SSLContext.getInstance("TLS");
        context.init(null, trust.getTrustManagers(), null);
        return context.getSocketFactory();
    }

    @AfterEach
    void end() {
        CloseHelper.close(served);
    }

    @ParameterizedTest
    @ValueSource(strings = {"rsa", "pkcs1", "sec1", "ec", "ed25519"})
    void shouldServeWithEveryFormOfKey(final String name) throws Exception {
        serve(name);
        assertEquals(SECURE, trusting(name).send(ASK).answer().summary());
    }

    @Test
    void shouldSendTheChainOfOneFileThatWindowsHasSavedAndCarryLargeBodies() throws Exception {
        final String all =
                "\uFEFFsubject=leaf\n" + text("leaf.crt") + text("issuer.crt") + text("ec.key");
        final Path file = Files.writeString(live.resolve("all"), all.replace("\n", " \r\n"));
        serve(file, file, Clock.systemUTC());
        final String body = "0123456789".repeat(100_000);
        final Peer peer = trusting("rsa").send(ASK + request("POST /echo", body));

        assertEquals(SECURE, peer.answer().summary());
        assertEquals(body, peer.answer().body());
    }

    @Override
    public CompletableFuture<byte[]> next() {
        return endOfStream;
    }

    @Override
    public void abandon() {}

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void shouldEndTlsInOrderOnlyAfterAWholeHttp10Stream(final boolean isWhole) throws Exception {
        serve("ec");
        final Peer peer = trusting("ec").send("GET /stream HTTP/1.0\r\n\r\n");
        assertEquals(200, peer.head().status());

        if (isWhole) {
            endOfStream.complete(null);
            assertEquals("", peer.rest());
        } else {
            endOfStream.completeExceptionally(new IOException("lost"));
            assertThrows(SocketException.class, peer::rest);
        }
    }

    @Test
    void shouldServeOnlyHealthChecksWithoutTlsAndLogNoFailedHandshake() throws Exception {
        serve("ec");
        assertThrows(IOException.class, () -> trusting("rsa").send(ASK).answer());
        final Peer.Answer plain = served.ask("GET /base", "", "X-Forwarded-Proto: https");

        assertEquals(403, plain.status());
        assertTrue(plain.body().contains("use https://"), plain::body);
        assertEquals(200, served.ask("GET /ready", "").status());
        assertEquals(List.of(), served.log);
    }

    @Test
    void shouldKeepTheOldCertificateUntilBothNewFilesAreThere() throws Exception {
        serve("sec1");
        final Peer open = trusting("sec1");
        assertEquals(SECURE, open.send(ASK).answer().summary());
        install("ec.crt", "crt");
        certificate.refresh(log::add);
        certificate.refresh(log::add);

        assertTrue(certificate.isFaulty());
        assertEquals(1, log.size());
        assertTrue(log.get(0).contains("does not hold the key"), log::toString);
        assertEquals(SECURE, trusting("sec1").send(ASK).answer().summary());

        install("ec.key", "key");
        certificate.refresh(log::add);
        assertFalse(certificate.isFaulty());
        assertEquals(SECURE, trusting("ec").send(ASK).answer().summary());
        assertEquals(SECURE, open.send(ASK).answer().summary());
    }

    @Test
    void shouldNotChangeToAnExpiredOrTruncatedChain() throws Exception {
        serve(
                install("ec.crt", "crt"),
                install("ec.key", "key"),
                Clock.offset(Clock.systemUTC(), Duration.ofDays(31)));
        install("leaf.crt", "crt");
        certificate.refresh(log::add);
        Files.writeString(
                live.resolve("crt"), text("leaf.crt") + text("issuer.crt").substring(0, 99));
        certificate.refresh(log::add);

        assertTrue(log.get(0).contains("expired at"), log::toString);
        assertTrue(log.get(1).contains("no complete certificate chain"), log::toString);
        assertEquals(SECURE, trusting("ec").send(ASK).answer().summary());
    }

    @Test
    void shouldReportFaultyFilesAndTheExpiryOfTheCertificateInUse() throws Exception {
        final Path keys = Files.writeString(live.resolve("keys"), KEY_LINE);
        try (DatagramSocket silentNode = new DatagramSocket(0, InetAddress.getByName("127.0.0.1"));
                FrontEnd frontEnd =
                        FrontEnd.start(settings(0, silentNode.getLocalPort(), keys), line -> {})) {
            awaitMetrics(frontEnd, 0, 0, "ec");

            install("later.crt", "crt");
            awaitMetrics(frontEnd, 0, 1, "ec");

            install("sec1.key", "key");
            Files.writeString(keys, "not a key\n", StandardOpenOption.APPEND);
            awaitMetrics(frontEnd, 1, 0, "later");

            Files.writeString(keys, KEY_LINE);
            awaitMetrics(frontEnd, 0, 0, "later");
        }
    }

    @Test
    void shouldChooseTheCertificateByTheHostNameThatTheClientSends() throws Exception {
        issue("wild", "DNS:*.shop.example,DNS:shop.example", 20);
        issue("www", "DNS:www.shop.example", 60);
        Files.createDirectories(live.resolve("hosts/certbot"));
        install("wild.crt", "hosts/wild.crt");
        install("ec.key", "hosts/wild.key");
        final Path keys = Files.writeString(live.resolve("keys"), KEY_LINE);
        final int port;
        try (ServerSocket free = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            port = free.getLocalPort();
        }
        try (DatagramSocket silentNode = new DatagramSocket(0, InetAddress.getByName("127.0.0.1"));
                FrontEnd frontEnd =
                        FrontEnd.start(
                                settings(port, silentNode.getLocalPort(), keys), line -> {})) {
            awaitMetrics(frontEnd, 0, 1, "wild");
            shakeHands(port, "WWW.shop.example", "wild");
            install("www.crt", "hosts/certbot/fullchain.pem");
            install("ec.key", "hosts/certbot/privkey.pem");
            awaitMetrics(frontEnd, 0, 0, "wild");
            shakeHands(port, "www.shop.example", "www");
            shakeHands(port, "shop.example", "wild");
            shakeHands(port, "a.b.shop.example", "ec");
            Files.writeString(live.resolve("hosts/wild.crt"), "half a file");
            awaitMetrics(frontEnd, 0, 1, "wild");
            shakeHands(port, "api.shop.example", "wild");
        }
    }

    /** Fails unless the server presents the expected certificate. */
    private static void shakeHands(final int port, final String host, final String expected)
            throws Exception {
        try (SSLSocket socket =
                (SSLSocket) socketsTrusting(expected).createSocket("127.0.0.1", port)) {
            final SSLParameters parameters = socket.getSSLParameters();
            parameters.setServerNames(List.of(new SNIHostName(host)));
            socket.setSSLParameters(parameters);
            socket.startHandshake();
            assertEquals("CN=" + expected, socket.getSession().getPeerPrincipal().getName());
        }
    }

    private FrontEndSettings settings(final int port, final int nodePort, final Path keys)
            throws IOException {
        return new FrontEndSettings(
                new InetSocketAddress("127.0.0.1", port),
                "0=127.0.0.1:" + nodePort,
                null,
                new AccessKeys(keys),
                null,
                LocalUsers.ANY,
                Served.ROOMY,
                InvokeOptions.defaults(),
                0,
                0,
                install("ec.crt", "crt"),
                install("ec.key", "key"),
                null,
                0,
                TraceSettings.OFF,
                Hosts.LOCAL,
                Files.createDirectories(live.resolve("hosts")),
                FrontTlsSettings.OFF,
                WarmUpSettings.OFF,
                true,
                TrustedProxies.NONE,
                ResponsePorts.EPHEMERAL,
                MetricsSettings.OFF,
                JwtSettings.NONE,
                FrontExtension.installed());
    }

    private static void awaitMetrics(
            final FrontEnd frontEnd,
            final int keysFaulty,
            final int certificateFaulty,
            final String inUse)
            throws Exception {
        final X509Certificate expected = certificateOf(inUse);
        final List<String> wanted =
                List.of(
                        "berth_front_file_faulty{file=\"access-keys\"} " + (double) keysFaulty,
                        "berth_front_file_faulty{file=\"certificate\"} "
                                + (double) certificateFaulty,
                        "berth_front_certificate_expiry_timestamp_seconds "
                                + (double) expected.getNotAfter().toInstant().getEpochSecond());
        Eventually.await(
                Duration.ofSeconds(20),
                () -> wanted + " in " + metricsOf(frontEnd),
                () -> metricsOf(frontEnd).containsAll(wanted));
    }

    private static List<String> metricsOf(final FrontEnd frontEnd) {
        return new String(assertDoesNotThrow(() -> MetricsServer.scrape(frontEnd)), UTF_8)
                .lines()
                .toList();
    }

    @ParameterizedTest
    @CsvSource({
        "ec.crt, none, does not exist",
        "ec.key, ec.crt, no complete certificate chain",
        "ec.crt, ec.crt, holds no private key",
        "ec.crt, encrypted.key, removes the passphrase",
        "ec.crt, rsa.key, does not hold the key",
        "rsa.crt, sec1.key, does not hold the key"
    })
    void shouldSayWhatIsWrongWithTheFiles(
            final String chain, final String key, final String cause) {
        final String message =
                assertThrows(
                                ConfigurationException.class,
                                () ->
                                        new ServerCertificate(
                                                made.resolve(chain),
                                                made.resolve(key),
                                                Clock.systemUTC()))
                        .getMessage();
        assertTrue(message.contains(cause), message);
    }

    @Test
    void shouldWarmUpWithItsOwnCertificate() throws IOException {
        final ServerCertificate own =
                new ServerCertificate(
                        made.resolve("rsa.crt"), made.resolve("rsa.key"), Clock.systemUTC());
        try (FrontCallPath path = new FrontCallPath(InvokeOptions.defaults(), true, own, false)) {
            int calls = 0;
            for (int round = 0; round < 30; round++) {
                calls += path.callFor(0);
            }

            assertEquals(70, calls);
        }
    }
}
