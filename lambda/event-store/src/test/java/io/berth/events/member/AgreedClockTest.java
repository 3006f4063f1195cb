package io.berth.events.member;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.function.LongSupplier;
import org.junit.jupiter.api.Test;

class AgreedClockTest {
    private static final long HOUR_MS = 3_600_000;

    private final List<String> warnings = new ArrayList<>();
    private long passedMs;
    private long skewMs;
    private boolean isOtherUp = true;

    private long trueMs() {
        return 1_900_000_000_000L + passedMs;
    }

    private AgreedClock clock(final List<LongSupplier> others) {
        return new AgreedClock(
                others,
                () -> trueMs() + skewMs,
                () -> passedMs * 1_000_000,
                Runnable::run,
                warnings::add);
    }

    @Test
    void shouldFollowTheOthersWhileItsOwnClockIsAhead() {
        final AgreedClock clock = clock(List.of(() -> 0, () -> isOtherUp ? trueMs() : 0));
        assertEquals(trueMs(), clock.wallMs());
        skewMs = HOUR_MS;
        isOtherUp = false;
        passedMs += 5_000;
        assertEquals(trueMs() + 2_000, clock.wallMs());
        assertEquals(1, warnings.size());
        skewMs = 0;
        assertEquals(trueMs(), clock.wallMs());
    }

    @Test
    void shouldFollowAStepThatAnotherMemberHasMadeToo() {
        final AgreedClock clock = clock(List.of(this::trueMs, () -> trueMs() + skewMs));
        clock.wallMs();
        skewMs = HOUR_MS;
        passedMs += 1_000;
        assertEquals(trueMs() + HOUR_MS, clock.wallMs());
    }

    @Test
    void shouldBeUnknownUntilAnotherMemberResponds() {
        isOtherUp = false;
        final AgreedClock clock = clock(List.of(() -> isOtherUp ? trueMs() : 0));
        clock.wallMs();
        assertFalse(clock.isKnown());
        isOtherUp = true;
        passedMs += 1_000;
        clock.wallMs();
        assertTrue(clock.isKnown());
        assertTrue(clock(List.of()).isKnown());
    }
}
