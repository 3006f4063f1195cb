package io.berth.system;

import static io.berth.system.DrillAssert.assertPasses;
import static io.berth.system.TestCluster.productionNodes;

import io.berth.ops.local.Signal;
import io.berth.proof.drill.NodeDrills;
import java.time.Duration;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * The quick drills of nodes, on one cluster after another; times are not judged beside a build. The
 * longer ones: {@code berth drill}.
 */
@Tag("long")
class NodeDrillsTest {
    private static final int RATE = 100;
    private static final int WORKERS = 2;

    @AutoClose private static TestCluster cluster;

    @BeforeAll
    static void startCluster() {
        cluster = TestCluster.of(productionNodes().workers(WORKERS).records(true));
    }

    @Test
    void shouldHandOverWhenTheLeaderIsEndedGracefully() {
        assertPasses(NodeDrills.leaderLoss(Signal.TERM), RATE, cluster.local());
    }

    @Test
    void shouldNotBelieveALeaderThatStoodStill() {
        assertPasses(NodeDrills.leaderStall(Duration.ofSeconds(4), false), RATE, cluster.local());
    }

    @Test
    void shouldServeWithoutAFollower() {
        assertPasses(
                NodeDrills.follower(Signal.KILL, Duration.ofSeconds(2), Duration.ofSeconds(2)),
                RATE,
                cluster.local());
    }

    @Test
    void shouldDecideNothingWithoutAMajorityAndGoOnWithOne() {
        assertPasses(NodeDrills.majorityLoss(true, Duration.ofSeconds(6)), RATE, cluster.local());
    }

    @Test
    void shouldGoOnFromASnapshotWhenAllNodesAreKilledAtOnce() {
        assertPasses(NodeDrills.blackout(true), RATE, cluster.local());
    }
}
