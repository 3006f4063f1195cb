package io.berth.system;

import static io.berth.system.DrillAssert.assertPasses;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.berth.code.FileTrees;
import io.berth.ops.admin.AdminSession;
import io.berth.ops.local.Signal;
import io.berth.proof.drill.RestoreDrill;
import io.berth.testing.Program;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A cell that is put back to a backup (rule 2). */
@Tag("long")
class RestoreTest {
    @Test
    @Timeout(240)
    void shouldServeAgainUnderARaisedEpochWithoutAnyNumberTwice() {
        assertPasses(RestoreDrill.of(false), DrillAssert.atRate(100), null);
    }

    @Test
    @Timeout(240)
    void shouldRaiseTheEpochByItselfWhenACrashHasLostCalls(@TempDir final Path directory)
            throws IOException {
        try (TestCluster cluster = TestCluster.of(TestCluster.oneNode())) {
            final Path data = cluster.node(0).directory().resolve("data");
            final Path synced = directory.resolve("data");
            createAndCall(cluster, "kept");
            final int epoch = cluster.ask(AdminSession::cellEpoch).cellEpoch();
            kill(cluster);
            Program.of("cp -a", data, synced).ok();
            cluster.local().startNodes();
            createAndCall(cluster, "lost");

            kill(cluster);
            FileTrees.delete(data);
            Program.of("cp -a", synced, data).ok();
            cluster.local().startNodes();

            cluster.awaitLog(cluster.node(0), "so this node has raised the cluster epoch");
            assertEquals(epoch + 1, cluster.ask(AdminSession::cellEpoch).cellEpoch());
        }
    }

    private static void createAndCall(final TestCluster cluster, final String name) {
        cluster.createFunction(name, Duration.ofSeconds(1));
        TestCluster.eventually(
                "a call of " + name,
                () -> cluster.invoke(name, Duration.ZERO, Duration.ofSeconds(10)).join().isOk());
    }

    private static void kill(final TestCluster cluster) {
        cluster.node(0).signal(Signal.KILL);
        assertTrue(cluster.node(0).awaitExit(Duration.ofMinutes(1)));
    }
}
