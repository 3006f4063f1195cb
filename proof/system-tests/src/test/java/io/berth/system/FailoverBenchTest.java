package io.berth.system;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.berth.ops.local.Signal;
import io.berth.ops.output.ProgressLine;
import io.berth.proof.failover.FailoverBench;
import io.berth.proof.failover.FailoverReport;
import io.berth.proof.failover.FailoverSettings;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** {@code berth failover}, short: what it measures is for a quiet machine, what holds is not. */
@Tag("long")
@Tag("release")
class FailoverBenchTest {
    private static final int KILLS = 2;
    private static final int RATE = 100;

    @Test
    void shouldLoseNothingWhenTheLeaderIsKilledAndComesBackTwice() {
        final FailoverSettings settings =
                new FailoverSettings(
                        KILLS,
                        Signal.KILL,
                        FailoverSettings.Target.LEADER,
                        Duration.ofSeconds(5),
                        1,
                        Duration.ZERO,
                        RATE,
                        true,
                        "default",
                        "dev",
                        1,
                        Map.of(),
                        null,
                        FailoverSettings.Means.SIGNAL);
        try (FailoverBench bench =
                new FailoverBench(settings, new ProgressLine(System.out, false))) {
            final FailoverReport report = bench.run();

            assertTrue(report.holds(), report::complaint);
            final List<?> rounds = (List<?>) report.toMap().get("rounds");
            assertEquals(KILLS, rounds.size());
            for (final Object round : rounds) {
                assertNotNull(((Map<?, ?>) round).get("electionMs"), round::toString);
                assertTrue((long) ((Map<?, ?>) round).get("gapMs") > 0, round::toString);
            }
        }
    }
}
