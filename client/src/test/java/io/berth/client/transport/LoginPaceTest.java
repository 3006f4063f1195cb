package io.berth.client.transport;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class LoginPaceTest {
    private static final long MS = 1_000_000L;

    private final LoginPace worker = new LoginPace(1_000 * MS, 1);

    private static List<Long> limitsMs(final LoginPace pace) {
        return List.of(pace.limitNs(false) / MS, pace.limitNs(true) / MS);
    }

    private static void assertAround(final long expectedMs, final long actualNs) {
        assertEquals(expectedMs, (double) actualNs / MS, expectedMs / 4.0);
    }

    private void assertPauses(
            final boolean isAnswered, final boolean addsLoad, final long... pausesMs) {
        for (final long pauseMs : pausesMs) {
            assertAround(pauseMs, worker.onFailure(isAnswered, addsLoad));
        }
    }

    @Test
    void shouldLetAWorkerWaitForItsTurnAfterThreeHastyAttempts() {
        for (int attempt = 0; attempt < 3; attempt++) {
            assertEquals(List.of(1_000L, 1_000L), limitsMs(worker));
            worker.onFailure(false, false);
        }

        assertEquals(List.of(3_000L, 10_000L), limitsMs(worker));
    }

    @Test
    void shouldAbandonOnlyOneRequestThatHasReachedANode() {
        worker.onSent();
        assertEquals(List.of(1_000L, 1_000L), limitsMs(worker));
        worker.onFailure(false, true);

        worker.onSent();

        assertEquals(List.of(1_000L, 10_000L), limitsMs(worker));
    }

    @Test
    void shouldGiveOtherPeersThreeSeconds() {
        assertEquals(List.of(3_000L, 3_000L), limitsMs(new LoginPace(Long.MAX_VALUE, 1)));
    }

    @Test
    void shouldDoubleThePauseUpToASecondUntilASessionIsLost() {
        assertPauses(false, false, 50, 100, 200, 400, 800, 1_000, 1_000);

        assertAround(50, worker.onDisconnected());
    }

    @Test
    void shouldSpareASilentLeaderAfterTheHastyAttemptsUntilASuccess() {
        assertPauses(false, true, 50, 100, 200, 4_000, 4_000);

        worker.onSuccess();

        assertPauses(false, true, 50, 100, 200, 4_000);
    }

    @Test
    void shouldSpareALeaderThatHasRefusedTwice() {
        assertPauses(true, true, 50, 4_000);

        assertEquals(0, worker.unanswered());
    }

    @Test
    void shouldSpreadThePeersThatLoseALeaderTogether() {
        final LongStream pauses =
                LongStream.range(0, 100).map(seed -> new LoginPace(MS, seed).onDisconnected());

        assertEquals(100, pauses.distinct().count());
    }
}
