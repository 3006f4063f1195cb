package io.berth.system;

import static io.berth.system.DrillAssert.assertPasses;

import io.berth.proof.disk.CorruptionDrill;
import io.berth.proof.disk.PowerLossDrill;
import io.berth.proof.harness.DrillSettings;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Tag("long")
class DiskDrillsTest {
    private static final DrillSettings SETTINGS = DrillAssert.atRate(20);

    @Test
    @Timeout(300)
    void shouldKeepEveryAcknowledgedChangeThroughAPowerLoss() {
        assertPasses(PowerLossDrill.of(5), SETTINGS, null);
    }

    @Test
    @Timeout(300)
    void shouldRepairADamagedNodeAndStopWithADamagedMajority() {
        assertPasses(CorruptionDrill.of(2), SETTINGS, null);
    }
}
