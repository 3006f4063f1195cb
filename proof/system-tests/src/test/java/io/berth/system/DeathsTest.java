package io.berth.system;

import static io.berth.system.DrillAssert.assertPasses;

import io.berth.ops.local.LocalClusterContext;
import io.berth.ops.local.Signal;
import io.berth.proof.drill.NodeDrills;
import io.berth.proof.drill.WorkerDrills;
import java.time.Duration;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What Berth is for, on a real cell: the leader dies under load, and a worker with runs inside. */
class DeathsTest {
    private static final int RATE = 60;

    private static Fleet fleet;

    @BeforeAll
    static void start() {
        fleet = Fleet.start(new LocalClusterContext().nodes(3).workers(3).records(true));
    }

    @AfterAll
    static void stop() {
        if (fleet != null) {
            fleet.close();
        }
    }

    @Test
    void shouldLoseNothingWhenTheLeaderIsKilled() {
        assertPasses(NodeDrills.leaderLoss(Signal.KILL), RATE, fleet.cluster);
    }

    @Tag("long")
    @Tag("waiting")
    @Test
    void shouldTellLostAndCountTheSlotsOfAKilledWorker() {
        assertPasses(WorkerDrills.loss(Duration.ofSeconds(2)), RATE, fleet.cluster);
    }
}
