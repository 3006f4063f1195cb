package io.berth.system;

import static io.berth.system.TestCluster.threeNodes;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.aeron.AeronCounters;
import io.berth.ops.local.LocalCluster;
import io.berth.ops.local.LocalProcess;
import io.berth.ops.local.NodeView;
import io.berth.ops.local.Signal;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("long")
class PatientProfileTest {
    @Test
    void shouldKeepALeaderThatPausesAndReplaceOneThatDies() throws IOException {
        try (TestCluster harness = TestCluster.of(threeNodes())) {
            final LocalCluster cluster = harness.local();
            harness.awaitHealthy();
            final NodeView leader = harness.leader();
            final LocalProcess process = cluster.nodes().get(leader.node());
            final List<Long> before = elections(cluster);

            harness.stall(process, Duration.ofMillis(2_200));

            harness.awaitHealthy();
            assertEquals(before, elections(cluster));

            harness.strike(Signal.KILL, process);
            harness.awaitLeaderAfter(leader.term());
            String logs = "";
            for (final LocalProcess node : cluster.nodes()) {
                logs += Files.readString(node.logFile());
            }
            assertTrue(logs.contains("the leader's process has ended"), logs);
            assertFalse(logs.contains("leader heartbeat timeout"), logs);
        }
    }

    private static List<Long> elections(final LocalCluster cluster) {
        return cluster.nodes().stream()
                .map(node -> node.counter(AeronCounters.CLUSTER_ELECTION_COUNT_TYPE_ID))
                .toList();
    }
}
