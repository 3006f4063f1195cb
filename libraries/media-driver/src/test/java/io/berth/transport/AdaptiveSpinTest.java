package io.berth.transport;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class AdaptiveSpinTest {
    private static final int NEVER = Integer.MAX_VALUE;

    private long nowNs = Long.MAX_VALUE - 5;
    private final AdaptiveSpin spin = new AdaptiveSpin(10, () -> nowNs++);
    private int looks;

    @Test
    void shouldLookUntilTheConditionHoldsOrItsTimeIsOver() {
        assertEquals(List.of(3, 3, 11), List.of(looks(3), looks(3), looks(NEVER)));
    }

    @Test
    void shouldSpinEverMoreRarelyInVainButNeverGiveUp() {
        assertEquals(
                List.of(0, 2, 6, 14, 30, 62, 126, 254, 510, 766),
                IntStream.range(0, 1_000).filter(i -> looks(NEVER) > 0).boxed().toList());
    }

    @Test
    void shouldSpinEachTimeOnceItPaysAgain() {
        IntStream.range(0, 1_000).forEach(i -> looks(NEVER));
        IntStream.rangeClosed(0, Backoff.MAX_SKIPS).forEach(i -> looks(2));

        assertEquals(List.of(2, 11, 0, 2), List.of(looks(2), looks(NEVER), looks(2), looks(2)));
    }

    private int looks(final int needed) {
        looks = 0;
        spin.until(() -> ++looks == needed);
        return looks;
    }
}
