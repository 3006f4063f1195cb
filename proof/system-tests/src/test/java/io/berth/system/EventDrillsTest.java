package io.berth.system;

import static io.berth.system.DrillAssert.assertPasses;

import io.berth.proof.events.EventDrills;
import io.berth.proof.harness.DrillSettings;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Tag("long")
class EventDrillsTest {
    private static final DrillSettings SETTINGS = DrillAssert.atRate(50);

    @Test
    @Timeout(400)
    void shouldEndEveryAcceptedEventWhateverIsKilled() {
        assertPasses(EventDrills.kills(), SETTINGS, null);
    }

    @Test
    @Timeout(400)
    void shouldKeepEveryAcceptedEventThroughAPowerLoss() {
        assertPasses(EventDrills.powerLoss(1), SETTINGS, null);
    }
}
