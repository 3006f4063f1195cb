package io.berth.system;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.berth.concurrent.Await;
import io.berth.front.FrontEndSettings;
import io.berth.metrics.HttpAddress;
import io.berth.metrics.MetricsSettings;
import io.berth.metrics.MetricsToken;
import io.berth.ops.local.HttpProbe;
import io.berth.ops.local.LocalCluster;
import io.berth.ops.local.LocalProcess;
import io.berth.port.PortServer;
import io.berth.proof.harness.Harness;
import io.berth.testing.Http;
import io.berth.testing.Program;
import io.berth.transport.FreePorts;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;

/** The ports for metrics of a local cluster that has one process of each kind. */
final class MetricsPorts {
    private static final Path SHIPPED = Guide.ROOT.resolve("ops-scripts/src/main/dist/monitoring");

    /** The port that stands in for each one in the shipped {@code prometheus.yml}. */
    private final Map<Integer, Integer> ports = new HashMap<>();

    /** Gives each process a port that requires TLS from its next start. */
    void requireTls(final LocalCluster cluster) throws IOException {
        set(cluster.node(0), HttpAddress.KEY, 20111);
        set(cluster.eventMembers().get(0), HttpAddress.KEY, 20151);
        set(cluster.worker(0), HttpAddress.KEY, 20210);
        set(cluster.frontEnds().processes().get(0), FrontEndSettings.METRICS_ADDRESS, 20112);
    }

    private void set(final LocalProcess process, final String key, final int shown)
            throws IOException {
        ports.put(shown, new FreePorts().next());
        TlsFiles.set(process, key, "127.0.0.1:" + ports.get(shown));
        TlsFiles.set(process, MetricsSettings.TLS, "required");
    }

    Collection<Integer> all() {
        return ports.values();
    }

    void assertOnlyProbesPassInClearText() {
        for (final int port : all()) {
            Http.get("http://127.0.0.1:" + port + "/metrics").expect(PortServer.UPGRADE_REQUIRED);
            Http.get("http://127.0.0.1:" + port + "/ready").expect(200);
        }
    }

    /** Runs Prometheus with the shipped file. */
    void assertPrometheusScrapes(final Path directory, final Path authority) throws IOException {
        String settings = Files.readString(SHIPPED.resolve("prometheus.yml")).replace("15s", "1s");
        for (final Map.Entry<Integer, Integer> port : ports.entrySet()) {
            settings =
                    settings.replaceFirst(
                            "\\[10.*:" + port.getKey() + "]",
                            "[127.0.0.1:" + port.getValue() + "]");
        }
        assertFalse(settings.contains("10.0."), settings);
        Files.writeString(directory.resolve("prometheus.yml"), settings);
        Files.writeString(directory.resolve("berth-metrics.token"), MetricsToken.generate());
        Files.copy(authority, directory.resolve("berth-ca.crt"));
        Files.copy(SHIPPED.resolve("alerts.yml"), directory.resolve("alerts.yml"));
        final InetSocketAddress api = new InetSocketAddress("127.0.0.1", new FreePorts().next());
        // Debian's build would otherwise use the host's own settings and data.
        final Process prometheus =
                Program.of(
                                "prometheus --config.file=prometheus.yml --storage.tsdb.path=data",
                                "--web.listen-address=127.0.0.1:" + api.getPort())
                        .in(directory)
                        .start(directory.resolve("prometheus.log"));
        try {
            assertTrue(
                    Await.until(
                            Harness.LIMIT,
                            Duration.ofMillis(200),
                            () -> ask(api, "query?query=sum(up)").contains("\"4\"")),
                    () -> ask(api, "targets"));
        } finally {
            Program.kill(prometheus);
        }
    }

    /** Returns an empty string while Prometheus is starting. */
    private static String ask(final InetSocketAddress api, final String question) {
        return HttpProbe.get(api, "/api/v1/" + question, (int) Harness.LIMIT.toMillis());
    }
}
