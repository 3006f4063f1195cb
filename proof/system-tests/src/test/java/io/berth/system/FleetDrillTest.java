package io.berth.system;

import io.berth.proof.drill.FleetDrill;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Runs {@code berth drill fleet} with just enough workers for idle streams to rest, and no gap. */
@Tag("long")
@Timeout(600)
class FleetDrillTest {
    @Test
    void shouldKeepEveryWorkerAndSandboxWhenTheNodesAreLost() {
        DrillAssert.assertPasses(FleetDrill.of(40, List.of()), 100, null);
    }
}
