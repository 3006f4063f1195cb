package io.berth.metrics;

import static io.berth.testing.Texts.assertHas;
import static io.berth.testing.Texts.assertLacks;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.berth.config.ConfigurationException;
import io.berth.config.ProcessProperties;
import io.berth.testing.Http;
import io.berth.tls.TlsSettings;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class MetricsServerTest implements Monitored {
    private volatile String whyNotReady = "an election runs";
    @AutoClose private final MetricsServer server = start(0);

    @TempDir private static Path directory;

    private MetricsServer start(final int port) {
        return start("127.0.0.1", port);
    }

    private MetricsServer start(final String host, final int port) {
        return MetricsServer.start(
                new MetricsSettings(
                        HttpAddress.KEY,
                        new InetSocketAddress(host, port),
                        TlsSettings.Mode.OFF,
                        new MetricsToken(directory.resolve(MetricsToken.FILE))),
                this,
                null,
                line -> {},
                IllegalStateException::new);
    }

    @Override
    public String whyNotLive() {
        return null;
    }

    @Override
    public String whyNotReady() {
        return whyNotReady;
    }

    @Override
    public void collect(final Samples samples) {
        samples.add("calls_total", "Calls", 3, "function", "a\"b\\ü");
        samples.add("runs_total", "Runs", 1, "function", "cart", "tenant", "shop");
        samples.addHistogram(
                "run_seconds",
                "Runs",
                new double[] {Double.POSITIVE_INFINITY},
                new long[] {1},
                1,
                "tenant",
                "shop");
        samples.addHistogram(
                "wait_seconds",
                "Waits",
                new double[] {1, Double.POSITIVE_INFINITY},
                new long[] {2, 3},
                9);
        CounterMetrics.add(
                samples, "a known What is known\nb unknown What is not", Map.of("a", 7L, "b", -1L));
    }

    @Test
    void shouldSayWhyItIsNotReadyWhileAnotherPeerIsSlow() throws IOException {
        try (Socket slow = new Socket("127.0.0.1", server.port())) {
            slow.getOutputStream().write('G');
            assertEquals("200 live\n", ask("GET", "/live"));
            assertEquals("503 not ready: an election runs\n", ask("GET", "/ready"));
            whyNotReady = null;
            assertEquals("200 ready\n", ask("GET", "/ready"));
            assertEquals("200 ", ask("HEAD", "/ready"));
            assertEquals(
                    "404 not found; the paths here are /metrics, /live and /ready\n",
                    ask("GET", "/"));
            assertEquals("405 only GET and HEAD\n", ask("DELETE", "/live"));
        }
    }

    @Test
    void shouldKeepLabelsTextAndLeaveOutWhatIsNotKnown() throws IOException {
        final String text = ask("GET", "/metrics");
        assertTrue(
                text.lines()
                        .toList()
                        .containsAll(
                                List.of(
                                        "# TYPE calls_total counter",
                                        "calls_total{function=\"a\\\"b\\\\ü\"} 3.0",
                                        "wait_seconds_bucket{le=\"+Inf\"} 5",
                                        "known 7.0")),
                text);
        assertFalse(text.contains("unknown"), text);
    }

    @Test
    void shouldNameTenantsOnTheNetworkOnlyToWhoeverHasTheToken() throws IOException {
        assertHas(ask("GET", "/metrics"), "shop", "berth_metrics_withheld 0");
        try (MetricsServer open = start("0.0.0.0", 0)) {
            assertLacks(scrape(open, "Bearer "), "shop");

            Files.writeString(directory.resolve(MetricsToken.FILE), "\uFEFFopen-sesame \r\n\r\n");

            for (final String header : List.of("Basic open-sesame", "Bearer open", "")) {
                assertHas(scrape(open, header), "berth_metrics_withheld 1", "calls_total");
                assertLacks(scrape(open, header), "shop");
            }
            assertHas(
                    scrape(open, "Bearer open-sesame"),
                    "berth_metrics_withheld 0",
                    "runs_total{function=\"cart\",tenant=\"shop\"}",
                    "run_seconds_count{tenant=\"shop\"}");
        }
    }

    private static String scrape(final MetricsServer from, final String authorization) {
        return Http.get("http://127.0.0.1:" + from.port() + "/metrics")
                .header("Authorization", authorization)
                .expect(200);
    }

    @Test
    void shouldNameTheSettingWhereThePortIsTaken() {
        final String line =
                assertThrows(IllegalStateException.class, () -> start(server.port())).getMessage();
        assertTrue(
                line.startsWith("berth.http.address=127.0.0.1:" + server.port() + " can't be used"),
                line);
    }

    @Test
    void shouldReadAddressesAsPeopleWriteThem() {
        assertNull(read(""));
        assertEquals(
                InetSocketAddress.createUnresolved("10.0.0.1", 80),
                read(" \"http://10.0.0.1:80/\" "));
        assertEquals(InetSocketAddress.createUnresolved("0.0.0.0", 80), read(":80"));
        assertEquals(InetSocketAddress.createUnresolved("[::1]", 80), read("[::1]:80"));
        for (final String wrong : List.of("80", "host", "host:0", "host:65536", "::1:80")) {
            assertThrows(ConfigurationException.class, () -> read(wrong), wrong);
        }
    }

    @Test
    void shouldNameTheRemedyIfOnlyTheMetricsHaveTls() {
        final ProcessProperties properties =
                new ProcessProperties(
                        new Properties(),
                        Map.of("BERTH_METRICS_TLS", "required"),
                        new Properties());

        assertEquals(
                "berth.metrics.tls=required needs TLS in the cluster: set berth.tls as docs/operate/encryption.md describes",
                assertThrows(ConfigurationException.class, () -> MetricsSettings.read(properties))
                        .getMessage());
    }

    private static InetSocketAddress read(final String value) {
        return HttpAddress.read(
                new ProcessProperties(
                        new Properties(), Map.of("BERTH_HTTP_ADDRESS", value), new Properties()));
    }

    private String ask(final String method, final String path) throws IOException {
        final HttpResponse<String> response =
                Http.request(method, "http://127.0.0.1:" + server.port() + path, "").send();
        return response.statusCode() + " " + response.body();
    }
}
