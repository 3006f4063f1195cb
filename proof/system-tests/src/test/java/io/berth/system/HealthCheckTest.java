package io.berth.system;

import static io.berth.system.TestCluster.eventually;
import static io.berth.system.TestCluster.threeNodes;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.berth.ops.admin.AdminSession;
import io.berth.ops.local.LocalProcess;
import io.berth.ops.local.NodeView;
import io.berth.ops.local.PropertiesFile;
import io.berth.ops.local.Signal;
import io.berth.testing.Output;
import io.berth.testing.Program;
import io.berth.transport.FreePorts;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Tag("long")
@Tag("concurrent")
@Timeout(300)
class HealthCheckTest {
    @TempDir private Path directory;

    @Test
    void shouldExitAsMonitoringExpectsWhileAClusterDecays() throws IOException {
        try (TestCluster cluster = TestCluster.of(threeNodes());
                Guide guide = new Guide("docs/balancer/fail-over.md", directory)) {
            guide.copyProgram(Guide.ROOT.resolve("ops-scripts/src/main/dist/bin/check-health"));
            final int leader = cluster.leader().node();
            check(cluster).exits(0).has("OK: node " + leader + " leads");
            for (final String option : List.of("--no-such-option", "--json", "--help")) {
                check(cluster, option).exits(3).has("UNKNOWN: ");
            }

            kill(cluster, cluster.node((leader + 1) % 3));
            check(cluster).exits(1).has("WARNING: ", "not running");

            kill(cluster, cluster.worker(0));
            eventually("the worker to be missed", () -> check(cluster).code() == 2);
            check(cluster).has("CRITICAL: no worker accepts calls");

            kill(cluster, cluster.node(leader));
            check(cluster).exits(2).has("CRITICAL: ", "no leader");

            kill(cluster, cluster.node((leader + 2) % 3));
            check(cluster).exits(2).has("CRITICAL: ");
        }
    }

    @Test
    void shouldRefuseAnUnknownNameBeforeTheMaintenanceChangesAnything() throws IOException {
        try (TestCluster cluster = TestCluster.of(threeNodes());
                Guide guide = new Guide("docs/balancer/fail-over.md", directory)) {
            guide.copyProgram(Guide.ROOT.resolve("ops-scripts/src/main/dist/bin/maintain-host"));
            final NodeView leader = cluster.leader();
            maintain(cluster, "begin", leader.node(), "worker-7")
                    .exits(2)
                    .has("no worker worker-7; it has worker-0");
            maintain(cluster, "end", 7, "worker-0").exits(2).has("no node 7; it has 0 1 2");
            assertEquals(leader.term(), cluster.leader().term());
        }
    }

    @Test
    void shouldBeHealthyWhileTheDeadProcessOfAMovedWorkerIsStillListed() throws IOException {
        try (TestCluster cluster = TestCluster.of(TestCluster.oneNode());
                Guide guide = new Guide("docs/balancer/fail-over.md", directory)) {
            guide.copyProgram(Guide.ROOT.resolve("ops-scripts/src/main/dist/bin/check-health"));
            cluster.createFunction("f", Duration.ofMinutes(10));
            cluster.invoke("f", Duration.ofMinutes(5), Duration.ofMinutes(1));
            eventually("the call to run", () -> cluster.status().inFlight() == 1);
            kill(cluster, cluster.worker(0));
            eventually(
                    "the worker to be named",
                    () -> check(cluster).text().contains("; worker worker-0 is DEAD"));
            PropertiesFile.update(
                    cluster.worker(0).directory().resolve("worker.properties"),
                    Map.of("berth.worker.endpoint", "127.0.0.1:" + new FreePorts().nextPair()));
            cluster.local().start(cluster.worker(0));
            eventually(
                    "both processes to be listed",
                    () -> cluster.ask(AdminSession::listWorkers).size() == 2);
            cluster.awaitActiveWorkers(1);

            check(cluster).exits(0);
            cluster.berth()
                    .expect(2, "workers forget worker-0")
                    .has("runs again at another address");
        }
    }

    private Output maintain(
            final TestCluster cluster, final String step, final int node, final String worker) {
        return Program.of(
                        "",
                        directory.resolve(".programs/maintain-host"),
                        step,
                        "--node",
                        node,
                        "--worker",
                        worker,
                        "--dir",
                        cluster.directory())
                .run();
    }

    private static void kill(final TestCluster cluster, final LocalProcess process) {
        cluster.strike(Signal.KILL, process);
        eventually(process.name() + " to exit", () -> !process.isRunning());
    }

    private Output check(final TestCluster cluster, final String... options) {
        final Output output =
                Program.of(
                                "",
                                directory.resolve(".programs/check-health"),
                                "--dir",
                                cluster.directory(),
                                options)
                        .run();
        assertEquals(1, output.text().lines().count(), output::text);
        return output;
    }
}
