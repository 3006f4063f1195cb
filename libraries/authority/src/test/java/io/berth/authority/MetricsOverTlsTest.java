package io.berth.authority;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.berth.concurrent.Await;
import io.berth.config.ProcessProperties;
import io.berth.metrics.HttpAddress;
import io.berth.metrics.MetricsServer;
import io.berth.metrics.MetricsSettings;
import io.berth.metrics.MetricsToken;
import io.berth.metrics.Monitored;
import io.berth.metrics.Samples;
import io.berth.testing.Output;
import io.berth.testing.Program;
import io.berth.tls.IssuedCertificate;
import io.berth.tls.PemFile;
import io.berth.tls.TlsSettings;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The port of the metrics with an issued certificate, as curl and simple probes see it. */
@Timeout(60)
class MetricsOverTlsTest implements Monitored {
    private static final Duration LIMIT = Duration.ofSeconds(20);

    @TempDir private Path directory;
    @AutoClose private MetricsServer server;
    private final List<String> log = new CopyOnWriteArrayList<>();
    private MasterKey master;
    private volatile boolean areNodesDown;

    @Override
    public String whyNotLive() {
        return null;
    }

    @Override
    public String whyNotReady() {
        return "it is starting";
    }

    @Override
    public void collect(final Samples samples) {
        samples.add("calls_total", "Calls", 3, "tenant", "shop");
    }

    @BeforeEach
    void createAuthority() throws IOException {
        Program.require("curl");
        master = MasterKey.generate();
        Files.writeString(directory.resolve("ca.crt"), PemFile.format(master.authority()));
    }

    @Test
    void shouldServeProbesInBothWaysButMetricsOnlyOverTlsIfThatIsRequired() throws IOException {
        start(TlsSettings.Mode.REQUIRED);
        awaitLog("has a TLS certificate for its metrics");

        assertTrue(curl("/metrics").ok().contains("shop"));
        assertEquals("live\n", curl("/live").ok());
        assertEquals(
                "426 /metrics requires TLS: use https with the cluster's ca.crt and the server name berth.invalid",
                probe("/metrics"));
        assertEquals("200 live", probe("/live"));
        assertEquals("503 not ready: it is starting", probe("/ready"));
    }

    @Test
    void shouldServeMetricsInBothWaysIfTlsIsOptional() throws IOException {
        start(TlsSettings.Mode.OPTIONAL);
        awaitLog("has a TLS certificate");

        assertTrue(curl("/metrics").ok().contains("shop"));
        assertTrue(probe("/metrics").contains("shop"));
    }

    @Test
    void shouldServeProbesAndNoMetricsUntilItHasACertificate() throws IOException {
        areNodesDown = true;
        start(TlsSettings.Mode.REQUIRED);
        awaitLog("waits for a TLS certificate for its metrics: no node responds");

        assertEquals("200 live", probe("/live"));
        assertEquals(
                "426 /metrics requires TLS, but this process has no certificate yet: its log says why",
                probe("/metrics"));
        assertEquals(35, curl("/metrics").code(), "curl's code for a failed handshake");

        areNodesDown = false;
        awaitLog("has a TLS certificate");
        assertTrue(curl("/metrics").ok().contains("shop"));
    }

    @Test
    void shouldTakeTheTokenOnlyOverTlsByDefault() throws IOException {
        Files.writeString(directory.resolve(MetricsToken.FILE), "open-sesame");
        final Path file =
                Files.writeString(directory.resolve("node.properties"), "berth.tls=required");
        final MetricsSettings read = MetricsSettings.read(ProcessProperties.load(file));
        start(
                new MetricsSettings(
                        read.key(), new InetSocketAddress("0.0.0.0", 0), read.tls(), read.token()));
        awaitLog("has a TLS certificate");
        final String plain = "http://127.0.0.1:" + server.port() + "/metrics";

        assertTrue(curl("/metrics", "--oauth2-bearer open-sesame").ok().contains("shop"));
        assertTrue(probe("/metrics").contains("berth_metrics_withheld 1"));
        assertEquals(
                "a scrape with a token requires TLS: use https with the cluster's ca.crt and the server name berth.invalid\n",
                Program.of("curl -sS --noproxy * --oauth2-bearer open-sesame", plain).ok());
    }

    private void start(final TlsSettings.Mode mode) {
        start(
                new MetricsSettings(
                        HttpAddress.KEY, new InetSocketAddress("127.0.0.1", 0), mode, null));
    }

    private void start(final MetricsSettings settings) {
        server =
                MetricsServer.start(
                        settings, this, this::issue, log::add, IllegalStateException::new);
    }

    private IssuedCertificate issue() throws IOException {
        if (areNodesDown) {
            throw new IOException("no node responds");
        }
        return Issuer.forNode(master, Duration.ofHours(1));
    }

    private void awaitLog(final String start) {
        assertTrue(
                Await.until(LIMIT, () -> log.stream().anyMatch(line -> line.startsWith(start))),
                log::toString);
    }

    private Output curl(final String path) {
        return curl(path, "-sS");
    }

    private Output curl(final String path, final String options) {
        return Program.of(
                        "curl -sS " + options + " --noproxy * --cacert",
                        directory.resolve("ca.crt"),
                        "--connect-to",
                        "::127.0.0.1:" + server.port(),
                        "https://berth.invalid" + path)
                .run();
    }

    /** Asks in HTTP/1.0 and reads until the connection closes, as Berth's commands do. */
    private String probe(final String path) throws IOException {
        try (Socket socket = new Socket("127.0.0.1", server.port())) {
            socket.setSoTimeout((int) LIMIT.toMillis());
            socket.getOutputStream().write(("GET " + path + " HTTP/1.0\r\n\r\n").getBytes(UTF_8));
            return new String(socket.getInputStream().readAllBytes(), UTF_8)
                    .replaceFirst("(?s)HTTP/1.1 (\\d+) .*?\r\n\r\n", "$1 ")
                    .strip();
        }
    }
}
