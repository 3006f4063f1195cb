package io.berth.system;

import static io.berth.system.DrillAssert.assertPasses;

import io.berth.proof.drill.LossDrill;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The drill {@code loss} at one rate, for a short time. */
@Tag("long")
@Timeout(180)
class LossyStreamsTest {
    @Test
    void shouldRunEveryCallWhileEachStreamLosesAndReordersDatagrams() {
        assertPasses(LossDrill.of(LossDrill.SHORT, Duration.ofSeconds(4)), 50, null);
    }
}
