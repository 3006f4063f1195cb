package io.berth.system;

import static io.berth.system.TestCluster.productionNodes;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.berth.ops.local.ClusterStarter;
import io.berth.ops.local.LocalCluster;
import io.berth.ops.local.LocalProcess;
import io.berth.testing.Program;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A cluster that starts on a machine whose processors others have taken. */
@Tag("long")
@Timeout(300)
class ShortOfProcessorsTest {
    private static final int BUSY_PER_PROCESSOR = 2;

    @Test
    void shouldFindALeaderAndHaveAllWorkersActive() {
        final List<Process> busy = new ArrayList<>();
        try (LocalCluster cluster = LocalCluster.create(productionNodes().workers(3))) {
            for (int i = 0;
                    i < BUSY_PER_PROCESSOR * Runtime.getRuntime().availableProcessors();
                    i++) {
                busy.add(Program.of("sh -c", "while :; do :; done").start(Path.of("/dev/null")));
            }
            new ClusterStarter(cluster, line -> {}).start();
            assertTrue(cluster.processes().allMatch(LocalProcess::isRunning));
        } finally {
            busy.forEach(Process::destroyForcibly);
        }
    }
}
