package io.berth.upstream;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ErrorStreakTest {
    private static final long MS = 1_000_000;

    private final ErrorStreak streak = new ErrorStreak();
    private long nowNs;

    /** Returns the number of errors, one each millisecond, that lead to the next report. */
    private int errorsUntilReport() {
        int errors = 0;
        do {
            errors++;
            nowNs += MS;
        } while (!streak.onError(nowNs));
        return errors;
    }

    @Test
    void shouldReportAfterThreeErrorsAndThenOnceASecond() {
        streak.onSuccess();

        assertEquals(3, errorsUntilReport());
        assertTrue(streak.hasRespondedWell());
        assertEquals(1_000, errorsUntilReport());
        assertFalse(streak.hasRespondedWell());
    }

    @Test
    void shouldNeedMoreErrorsForAMinuteAfterARecovery() {
        errorsUntilReport();
        streak.onSuccess();
        assertEquals(12, errorsUntilReport());

        streak.onSuccess();
        nowNs += 61_000 * MS;
        assertEquals(3, errorsUntilReport());
    }

    @ParameterizedTest
    @ValueSource(doubles = {0.01, 0.2, 0.5, 0.8})
    void shouldHardlyEverReportAServerThatFailsAShareOfItsRequests(final double share) {
        final Random random = new Random(1);
        int reports = 0;
        for (int i = 0; i < 1_000_000; i++) {
            nowNs += MS;
            if (random.nextDouble() >= share) {
                streak.onSuccess();
            } else if (streak.onError(nowNs)) {
                reports++;
            }
        }

        assertTrue(reports <= 2, reports + " reports");
    }
}
