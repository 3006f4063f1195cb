package io.berth.system;

import static io.berth.system.DrillAssert.assertPasses;

import io.berth.ops.local.LocalClusterContext;
import io.berth.ops.local.Signal;
import io.berth.proof.drill.NodeDrills;
import java.time.Duration;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * The quick drills of nodes, on one cluster after another; times are not judged beside a build. The
 * longer ones: {@code berth drill}.
 */
@Tag("long")
@Tag("waiting")
class NodeDrillsTest {
    private static final int RATE = 100;
    private static final int WORKERS = 2;

    private static Fleet fleet;

    @BeforeAll
    static void startCluster() {
        fleet = Fleet.start(new LocalClusterContext().nodes(3).workers(WORKERS).records(true));
    }

    @AfterAll
    static void stopCluster() {
        if (fleet != null) {
            fleet.close();
        }
    }

    @Test
    void shouldHandOverWhenTheLeaderIsEndedGracefully() {
        assertPasses(NodeDrills.leaderLoss(Signal.TERM), RATE, fleet.cluster);
    }

    @Test
    void shouldNotBelieveALeaderThatStoodStill() {
        assertPasses(NodeDrills.leaderStall(Duration.ofSeconds(4), false), RATE, fleet.cluster);
    }

    @Test
    void shouldServeWithoutAFollower() {
        assertPasses(
                NodeDrills.follower(Signal.KILL, Duration.ofSeconds(2), Duration.ofSeconds(2)),
                RATE,
                fleet.cluster);
    }

    @Test
    void shouldDecideNothingWithoutAMajorityAndGoOnWithOne() {
        assertPasses(NodeDrills.majorityLoss(true, Duration.ofSeconds(6)), RATE, fleet.cluster);
    }

    @Test
    void shouldGoOnFromASnapshotWhenAllNodesAreKilledAtOnce() {
        assertPasses(NodeDrills.blackout(true), RATE, fleet.cluster);
    }
}
