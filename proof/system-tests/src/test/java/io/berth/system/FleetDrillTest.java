package io.berth.system;

import io.berth.proof.drill.FleetDrill;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Runs {@code berth drill fleet} with a quarter of its workers and its shortest gap. */
@Tag("long")
@Tag("release")
@Timeout(600)
class FleetDrillTest {
    @Test
    void shouldKeepEveryWorkerAndSandboxWhenTheNodesAreLost() {
        DrillAssert.assertPasses(FleetDrill.of(60, List.of(4)), 100, null);
    }
}
