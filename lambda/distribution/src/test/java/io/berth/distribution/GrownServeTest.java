package io.berth.distribution;

import static io.berth.distribution.InstalledHosts.SET_UP;
import static io.berth.testing.Texts.assertFinds;
import static io.berth.testing.Texts.find;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.berth.testing.Program;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The process of {@code berth serve} becomes one of three nodes, while it takes requests. */
@Tag("long")
@Timeout(900)
class GrownServeTest {
    private static final String SERVE =
            "berth serve pool.yaml --listen 0.0.0.0:8080 %s >/run/berth-serve.log 2>&1 &";
    private static final String HOSTS = " --hosts 10.0.0.1,10.0.0.2,10.0.0.3";
    private static final String TRAFFIC =
            """
            for caller in 1 2; do
              while [ ! -e stop ]; do curl -sS -o /dev/null -w '%{http_code} %{time_total}\\n' -d x 10.0.0.1:8080/ || true; sleep 0.1; done >>traffic 2>&1 &
            done >/dev/null 2>&1
            """;

    @TempDir private Path directory;

    @Test
    void shouldKeepItsStateAndEveryRequest() throws IOException {
        Program.require("node");
        try (InstalledHosts cluster = new InstalledHosts(directory, 3, Installation.BALANCER_DEB)) {
            final TestHost first = cluster.server(1);
            final TestHost caller = cluster.operator();
            caller.run(
                    "node -e 'require(\"http\").createServer((request, response) => request.pipe(response)).listen(8001)' >/dev/null 2>&1 &");
            first.run(
                    "printf 'pool: web\\nservers: [{url: \"http://10.0.0.4:8001\", slots: 1}]\\n' >pool.yaml");
            serve(first, "");
            first.run("berth tenants set kept --concurrency 7");
            stop(first);
            serve(first, "--address 10.0.0.1");
            assertFinds(first.run("grep -c WORKER_ID_IN_USE /run/berth-serve.log || true"), "^0");
            caller.run(TRAFFIC);
            final String join =
                    SET_UP
                            + "berth join "
                            + find(
                                    first.run("berth token create --role node --uses 2"),
                                    "berth-token-\\S+");

            assertFinds(cluster.server(2).run(1, join), "add nodes to a single one with --hosts");
            assertFinds(
                    cluster.server(2).run(1, join + " --hosts 10.0.0.1,10.0.0.2"),
                    "--hosts takes three hosts");
            first.run(
                    "nft 'add table ip t; add chain ip t out { type filter hook output priority 0; }; add rule ip t out tcp dport 20115 ip daddr 10.0.0.2 reject'");
            assertFinds(
                    cluster.server(2).run(1, join + HOSTS + " --wait 20s"),
                    "TCP 20115 from node 0");
            assertFinds(cluster.server(3).run(1, join + HOSTS), "10.0.0.2 has begun to add nodes");
            first.run("nft delete table ip t");
            assertFinds(cluster.server(2).run(join + HOSTS), "Now join 10.0.0.3");
            assertFinds(cluster.server(3).run(join), "The cluster is ready");
            first.await("berth cluster status", "digests are equal on all nodes");
            first.run("berth cluster step-down --to 1");
            cluster.awaitMoreCalls(30);

            final List<String> calls = caller.run("touch stop; cat traffic").lines().toList();
            System.out.println(
                    "the longest request took "
                            + calls.stream()
                                    .map(line -> line.replaceFirst(".* ", ""))
                                    .filter(time -> time.matches("[\\d.]+"))
                                    .mapToDouble(Double::parseDouble)
                                    .max()
                                    .orElse(0)
                            + " s");
            assertEquals(
                    List.of(), calls.stream().filter(line -> !line.startsWith("200 ")).toList());
            stop(first);
            assertFinds(
                    cluster.server(2).run("berth tenants list --connect-timeout 60s"), "kept +7");
            serve(first, "");
            assertEquals("again", caller.run("curl -sS -d again 10.0.0.1:8080/"));
        }
    }

    private static void serve(final TestHost host, final String options) {
        host.run(SERVE.formatted(options));
        host.await("cat /run/berth-serve.log", "serves the pool");
    }

    private static void stop(final TestHost host) {
        host.run("pid=$(cat .berth/pid); kill $pid; tail --pid $pid -f /dev/null");
    }
}
