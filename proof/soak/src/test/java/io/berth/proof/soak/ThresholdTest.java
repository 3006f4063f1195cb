package io.berth.proof.soak;

import static io.berth.testing.Texts.assertHas;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.berth.client.protocol.ClientEnd;
import io.berth.client.protocol.EndReason;
import io.berth.errors.UserError;
import io.berth.proof.load.LoadCall;
import io.berth.proof.load.LoadTally;
import io.berth.schemas.protocol.PlacementKind;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ThresholdTest {
    private static final long MS = 1_000_000;

    /**
     * There are 99 booked calls of 1 ms, and a logged one that is placed after 20 ms and takes 50
     * ms.
     */
    @ParameterizedTest
    @CsvSource({
        "p50=2ms, true",
        "' P99 = 2 ms', true",
        "p999=2ms, false",
        "max=49ms, false",
        "max=51ms, true",
        "booked:max=2ms, true",
        "logged:p50=30ms, false",
        "decision:p50=30ms, true",
        "decision:p50=10ms, false",
        "cold:max=1h, false"
    })
    void shouldJudgeThePercentileOfTheNamedCalls(final String threshold, final boolean holds) {
        final LoadTally tally = new LoadTally();
        for (int i = 0; i < 99; i++) {
            tally.accept(call(0, 1, LoadCall.Route.BOOKED));
        }
        tally.accept(call(20, 50, LoadCall.Route.LOGGED));

        assertEquals(holds, Threshold.parse(threshold).holds(tally));
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "p99", "99=5ms", "p99=fast", "hot:p99=5ms", "p101=1s"})
    void shouldRefuseAMalformedThreshold(final String threshold) {
        assertHas(
                assertThrows(UserError.class, () -> Threshold.parse(threshold)).getMessage(),
                "--threshold");
    }

    private static LoadCall call(
            final long placedMs, final long endedMs, final LoadCall.Route route) {
        return new LoadCall(
                0,
                ClientEnd.RAN,
                EndReason.NONE,
                PlacementKind.WARM,
                0,
                placedMs * MS,
                endedMs * MS,
                0,
                0,
                1,
                route);
    }
}
