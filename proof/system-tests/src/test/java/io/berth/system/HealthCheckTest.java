package io.berth.system;

import static io.berth.system.TestCluster.eventually;
import static io.berth.system.TestCluster.threeNodes;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.berth.ops.local.LocalProcess;
import io.berth.ops.local.Signal;
import io.berth.testing.Output;
import io.berth.testing.Program;
import java.io.IOException;
import java.nio.file.Path;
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
            check(cluster, "--no-such-option").exits(3).has("UNKNOWN: ");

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
