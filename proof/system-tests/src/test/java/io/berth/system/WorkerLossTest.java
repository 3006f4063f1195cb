package io.berth.system;

import static io.berth.system.DrillAssert.assertPasses;
import static io.berth.system.TestCluster.productionNodes;

import io.berth.proof.drill.ClientDrills;
import io.berth.proof.drill.WorkerDrills;
import io.berth.proof.harness.DrillSettings;
import java.time.Duration;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;

/** Workers stall or die, and a client dies: the drills, on one cluster where they can share it. */
@Tag("long")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class WorkerLossTest {
    private static final int RATE = 60;

    @AutoClose private static TestCluster cluster;

    @BeforeAll
    static void start() {
        cluster = TestCluster.of(productionNodes().workers(3).records(true));
    }

    @Test
    @Order(1)
    void shouldLoseNothingWhenAWorkerStallsWithinItsGrace() {
        assertPasses(
                WorkerDrills.stallWithinGrace(Duration.ofMillis(3_500)), RATE, cluster.local());
    }

    @Test
    @Order(2)
    void shouldTellLostAndTakeBackAWorkerThatStallsPastItsGrace() {
        assertPasses(
                WorkerDrills.stallPastGrace(Duration.ofMillis(7_500)),
                new DrillSettings("default", RATE, 1, 3, 3, 5, null, false, 1, true),
                cluster.local());
    }

    @Test
    @Order(3)
    void shouldFreeTheSlotsOfAKilledClientAfterItsGrace() {
        assertPasses(
                ClientDrills.kill(Duration.ofSeconds(3), Duration.ofSeconds(3)),
                new DrillSettings("default", RATE, 1, 3, 1, 5, null, false, 1, false),
                null);
    }
}
