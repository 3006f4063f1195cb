package io.berth.system;

import io.berth.client.BerthClient;
import io.berth.client.InvokeClientContext;
import io.berth.client.protocol.ClientSettings;
import io.berth.ops.admin.AdminSession;
import io.berth.ops.local.Signal;
import io.berth.proof.harness.Drill;
import io.berth.proof.harness.DrillSettings;
import io.berth.proof.outage.OutageDrill;
import io.berth.proof.partition.StrandedWorkerDrill;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Short versions of the drills in which warm functions serve without any node. */
@Tag("long")
@Timeout(240)
class OutageTest {
    private static final int FUNCTIONS = 4;

    @Test
    void shouldServeWarmFunctionsAndRefuseColdOnesWithoutNodes() {
        assertPasses(OutageDrill.of(FUNCTIONS, 10), 1);
    }

    @Test
    void shouldFailNoCallWhileTheOnlyNodeRestarts() {
        assertPasses(OutageDrill.singleNodeRestart(FUNCTIONS), 1);
    }

    @Test
    void shouldKeepLimitsExactWhileADeadWorkerServesItsClient() {
        assertPasses(StrandedWorkerDrill.of(Duration.ofSeconds(7)), 2);
    }

    @Test
    void shouldNotConfirmASecretWhileADeadWorkerMayServe(@TempDir final Path directory)
            throws IOException {
        final Path value = Files.writeString(directory.resolve("value"), "swordfish");
        final String set = "secrets set password --tenant " + TestCluster.TENANT + " --from-file";
        try (TestCluster cluster = TestCluster.of(TestCluster.oneNode());
                BerthClient client =
                        BerthClient.connect(
                                new InvokeClientContext()
                                        .ingressEndpoints(cluster.ingress())
                                        .settings(
                                                ClientSettings.defaults()
                                                        .with(s -> s.standingBookings = true))
                                        .bookings(true))) {
            cluster.berth().ok("policy set --outage 5m");
            cluster.berth().ok(set, value);
            cluster.createFunction("f", Duration.ofSeconds(10));
            TestCluster.eventually(
                    "a standing booking",
                    () -> {
                        client.invoke(TestCluster.TENANT + "/f", new byte[] {'0'}).join();
                        return cluster.ask(AdminSession::listInvocations).stream()
                                .anyMatch(open -> open.booking() != null);
                    });
            cluster.strike(Signal.KILL, cluster.worker(0));
            TestCluster.awaitOutput(cluster.berth(), "workers list", "DEAD");

            cluster.berth().expect(1, set, value).has("berth workers forget worker-0");
            cluster.berth().ok("workers forget worker-0");
            cluster.berth().ok(set, value);
        }
    }

    /** Uses one node, which starts sooner than three and has no elections on a busy machine. */
    private static void assertPasses(final Drill drill, final int workers) {
        drill.obstacle().get().ifPresent(reason -> Assumptions.abort("skipped: " + reason));
        DrillAssert.assertPasses(
                drill,
                new DrillSettings("default", 80, 1, 1, workers, 0, null, false, 1, false),
                null);
    }
}
