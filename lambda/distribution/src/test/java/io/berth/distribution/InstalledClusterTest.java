package io.berth.distribution;

import static io.berth.testing.Texts.assertFinds;
import static io.berth.testing.Texts.assertLacks;
import static io.berth.testing.Texts.find;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.berth.concurrent.Await;
import io.berth.testing.Http;
import io.berth.testing.Program;
import io.berth.transport.FreePorts;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URLEncoder;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Runs the unpacked package without root, and monitors the cluster with a real Prometheus. */
@Tag("long")
@Timeout(900)
class InstalledClusterTest {
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final String HOST = "127.0.0.1:";

    /** Only a function in a process has it, and this cluster's are synthetic. */
    private static final String PEAK_MEMORY = "berth_function_peak_memory_bytes";

    /** These need a front end or backups outside the hosts, whose own tests check them. */
    private static final List<String> OPTIONAL_METRICS =
            List.of(
                    "berth_front_file_faulty",
                    "berth_front_certificate_expiry_timestamp_seconds",
                    "berth_front_jwt_issuers",
                    "berth_remote_backup_timestamp_seconds",
                    "berth_remote_backup_interval_seconds");

    private static final String OF_ROUTES = "berth_http_";
    private static final Pattern METRIC = Pattern.compile("\\b(berth|process|jvm)_\\w+");

    @TempDir private Path directory;
    private final FreePorts ports = new FreePorts();
    private final List<Integer> nodePorts =
            List.of(ports.nextRun(5), ports.nextRun(5), ports.nextRun(5));
    private final List<String> nodeHttp =
            nodePorts.stream().map(port -> HOST + (port + 1)).toList();
    private final String ingress =
            nodePorts.stream().map(port -> HOST + port).collect(Collectors.joining(","));
    private final String worker = HOST + ports.nextPair();
    private final String prometheus = HOST + ports.next();
    private final List<Process> nodes = new ArrayList<>();
    private Installation host;

    @Test
    void shouldComeUpBeScrapedAndExplainItsCallsAlsoUnderANewLeader() throws Exception {
        Program.requireAll("prometheus", "promtool");
        try (Installation installed = new Installation(directory)) {
            host = installed;
            startNodes();
            startWorker();
            final String refused = callAndExplain();
            // The metrics of servers need one, and any HTTP server will do.
            berth(0, "servers attach pages " + worker + " --health /live");
            scrape();
            assertFinds(
                    berth(0, "top --interval 500ms"), "LEADER", "shop/hello", "w1 +ACTIVE +0 +2 ");
            loseNodes(refused);
        }
    }

    private void startNodes() throws Exception {
        final String key = makeKey("operator.key");
        for (int id = 0; id < nodePorts.size(); id++) {
            final String said =
                    host.type(
                            0,
                            "berth node init --nodes %s --operator %s --id %s --config node%<s.properties --data node%<s"
                                    .formatted(ingress, key, id));
            nodes.add(start("node" + id, said));
            if (id == 0) {
                awaitAnswer(nodeHttp.get(0) + "/live", "200 live");
                assertFinds(get(nodeHttp.get(0) + "/ready"), "^503 not ready");
            }
        }
        nodeHttp.forEach(node -> awaitAnswer(node + "/ready", "200 ready"));
    }

    private void startWorker() throws Exception {
        final String said =
                host.type(
                        0,
                        "berth worker join w1 --nodes %s --address %s --config w1.properties --data w1"
                                .formatted(ingress, worker));
        start("w1", said);
        awaitAnswer(worker + "/ready", "503 not ready: it is not registered with the cluster");
        host.type(0, find(said, "berth keys add .*") + " --connect-timeout 60s");
        awaitAnswer(worker + "/ready", "200 ready");
    }

    /** By the line that its set-up has printed. */
    private Process start(final String name, final String said) throws IOException {
        Files.writeString(
                directory.resolve(name + ".properties"),
                "berth.aeron.dir=" + directory.resolve(name + "-driver") + "\n",
                StandardOpenOption.APPEND);
        return host.start(name + ".log", "sh", "-c", "exec " + find(said, "berth-service .*"));
    }

    /**
     * @return the command that explains a refused call.
     */
    private String callAndExplain() throws Exception {
        berth(0, "keys add shop " + makeKey("shop.key") + " --role caller --tenants shop");
        berth(0, "functions create hello --tenant shop");
        berth(0, "functions create off --reserved 0");
        final String ran =
                find(
                        berth(0, "invoke hello --tenant shop --payload 1000 --key shop.key"),
                        "explain \\d+");
        assertFinds(
                berth(0, ran + " --key shop.key"),
                "of shop/hello",
                "why this worker +w1",
                "started for a queued call");
        final String refused = find(berth(1, "invoke off"), "explain [\\d.]+");
        assertFinds(berth(0, "explain off"), find(refused, "[\\d.]+") + " .* FUNCTION_DISABLED");
        assertFinds(berth(1, refused + " --key shop.key"), "knows no call");
        assertFinds(berth(1, "explain off --key shop.key"), "no function default/off");
        return refused;
    }

    private void scrape() throws Exception {
        final Path files = directory.resolve("usr/share/berth/monitoring");
        final Path settings = files.resolve("prometheus.yml");
        final String own =
                Files.readString(settings)
                        .replace("15s", "2s")
                        .replaceAll(" +(scheme|tls_config): .*\n", "")
                        .replaceFirst("\\[.*:20111]", nodeHttp.toString())
                        .replaceFirst("\\[.*:20151]", "[]")
                        .replaceFirst("\\[.*:20112]", "[]")
                        .replaceFirst("\\[.*:20210]", "[" + worker + "]");
        assertLacks(own, "10.0.");
        Files.writeString(settings, own);
        Files.writeString(files.resolve("berth-metrics.token"), "not needed on loopback");
        host.start(
                "prometheus.log",
                "prometheus",
                "--config.file=" + settings,
                "--storage.tsdb.path=series",
                "--web.listen-address=" + prometheus);
        awaitSeries(
                "sum(up) == 4 and sum(berth_node_leader) == 1 and sum(berth_worker_runs_total) == 1 and sum(berth_sandboxes) == 2");
        final List<String> panels = new ArrayList<>();
        try (Stream<Path> dashboards = Files.list(files.resolve("dashboards"))) {
            for (final Path dashboard : dashboards.toList()) {
                panels.addAll(JSON.readTree(dashboard.toFile()).findValuesAsText("expr"));
            }
        }
        final List<String> rules =
                JSON.readTree(body(prometheus + "/api/v1/rules")).findValuesAsText("query");
        assertFalse(panels.isEmpty() || rules.isEmpty());
        // This cluster has no front end. HttpFailuresTest checks the metrics of routes.
        panels.removeIf(query -> query.contains(PEAK_MEMORY) || query.contains(OF_ROUTES));
        panels.forEach(
                query ->
                        awaitSeries(
                                query.replace("$cell", "prod").replace("$__rate_interval", "1m")));
        rules.forEach(query -> awaitSeries("(" + query + ") or vector(1)"));
        final Path manual = directory.resolve("usr/share/doc/berth/docs");
        final String documented =
                Files.readString(manual.resolve("operate/monitoring.md"))
                        + Files.readString(manual.resolve("lambda/operate/monitoring.md"));
        METRIC.matcher(rules + documented)
                .results()
                .map(name -> name.group())
                .distinct()
                .filter(name -> !OPTIONAL_METRICS.contains(name) && !name.equals(PEAK_MEMORY))
                // This cluster has no event store. EventCommandsTest checks the metrics of its
                // alerts.
                .filter(name -> !name.startsWith("berth_events") && !name.startsWith(OF_ROUTES))
                // Pools need a front end too. PoolsTest checks their metrics.
                .filter(name -> !name.startsWith("berth_pool_") && !name.startsWith("berth_team_"))
                .forEach(name -> awaitSeries(name + " or " + name + "_bucket"));
        for (final String process : List.of(nodeHttp.get(leader()), worker)) {
            Files.writeString(directory.resolve("scraped"), body(process + "/metrics"));
            host.type(0, "promtool check metrics < scraped");
        }
    }

    private void loseNodes(final String refused) throws Exception {
        final int first = leader();
        Program.kill(nodes.get(first));
        awaitSeries("ALERTS{alertname='BerthProcessDown', instance='" + nodeHttp.get(first) + "'}");
        assertFinds(
                berth(0, refused),
                "why refused +FUNCTION_DISABLED, function default/off is disabled");
        assertFinds(berth(0, "top --interval 500ms"), "WARN +node " + first + " does not answer");

        // Without this one there is no majority: only its script can bring it back.
        final int second = leader();
        final List<ProcessHandle> jvm = nodes.get(second).children().toList();
        jvm.forEach(ProcessHandle::destroyForcibly);
        assertTrue(
                Await.until(
                        Installation.LIMIT, () -> jvm.stream().noneMatch(ProcessHandle::isAlive)));
        awaitAnswer(nodeHttp.get(second) + "/ready", "200 ready");
        assertFinds(body(nodeHttp.get(second) + "/metrics"), "reason=\"function_disabled\"} 0.0");
    }

    private int leader() {
        return Await.find(
                        Installation.LIMIT,
                        () ->
                                IntStream.range(0, nodeHttp.size())
                                        .filter(
                                                id ->
                                                        get(nodeHttp.get(id) + "/metrics")
                                                                .contains("\nberth_node_leader 1"))
                                        .findFirst(),
                        () -> false)
                .orElseThrow();
    }

    private String makeKey(final String file) throws Exception {
        return find(host.type(0, "berth keys make " + file), "berth-public-\\S+");
    }

    private String berth(final int exitCode, final String line) throws Exception {
        return host.type(exitCode, "berth " + line + " --connect-timeout 60s --ingress " + ingress);
    }

    private void awaitSeries(final String query) {
        awaitAnswer(
                prometheus
                        + "/api/v1/query?query="
                        + URLEncoder.encode(query, StandardCharsets.UTF_8),
                "\"value\":");
    }

    private static void awaitAnswer(final String address, final String wanted) {
        assertTrue(
                Await.until(
                        Installation.LIMIT,
                        Duration.ofMillis(250),
                        () -> get(address).contains(wanted)),
                () -> address + " says " + get(address));
    }

    private static String body(final String address) {
        return find(get(address), "(?s)(?<=^200 ).*");
    }

    /** Status and text, or why there is no answer. */
    private static String get(final String address) {
        try {
            final HttpResponse<String> response =
                    Http.get("http://" + address).within(Duration.ofSeconds(30)).send();
            return response.statusCode() + " " + response.body();
        } catch (final UncheckedIOException ex) {
            return ex.toString();
        }
    }
}
