package io.berth.system;

import io.berth.proof.harness.Drill;
import io.berth.proof.harness.DrillSettings;
import io.berth.proof.outage.OutageDrill;
import io.berth.proof.partition.StrandedWorkerDrill;
import java.time.Duration;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Short versions of the drills in which warm functions serve without any node. */
@Tag("long")
@Timeout(240)
class OutageTest {
    private static final int FUNCTIONS = 4;

    @Test
    void shouldServeWarmFunctionsAndRefuseColdOnesWithoutNodes() {
        assertPasses(OutageDrill.of(FUNCTIONS, 10), 1);
    }

    @Test
    void shouldFailNoCallWhileTheOnlyNodeRestarts() {
        assertPasses(OutageDrill.singleNodeRestart(FUNCTIONS), 1);
    }

    @Test
    void shouldKeepLimitsExactWhileADeadWorkerServesItsClient() {
        assertPasses(StrandedWorkerDrill.of(Duration.ofSeconds(7)), 2);
    }

    /** Uses one node, which starts sooner than three and has no elections on a busy machine. */
    private static void assertPasses(final Drill drill, final int workers) {
        drill.obstacle().get().ifPresent(reason -> Assumptions.abort("skipped: " + reason));
        DrillAssert.assertPasses(
                drill,
                new DrillSettings("default", 80, 1, 1, workers, 0, null, false, 1, false),
                null);
    }
}
