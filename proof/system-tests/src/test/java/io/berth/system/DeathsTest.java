package io.berth.system;

import static io.berth.system.DrillAssert.assertPasses;
import static io.berth.system.TestCluster.productionNodes;

import io.berth.ops.local.Signal;
import io.berth.proof.drill.NodeDrills;
import io.berth.proof.drill.WorkerDrills;
import java.time.Duration;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * What Berth is for, on a real cluster: the leader dies under load, and a worker with runs inside.
 */
class DeathsTest {
    private static final int RATE = 60;

    @AutoClose private static TestCluster cluster;

    @BeforeAll
    static void start() {
        cluster = TestCluster.of(productionNodes().workers(3).records(true));
    }

    @Test
    void shouldLoseNothingWhenTheLeaderIsKilled() {
        assertPasses(NodeDrills.leaderLoss(Signal.KILL), RATE, cluster.local());
    }

    @Tag("long")
    @Test
    void shouldTellLostAndCountTheSlotsOfAKilledWorker() {
        assertPasses(WorkerDrills.loss(Duration.ofSeconds(2)), RATE, cluster.local());
    }
}
