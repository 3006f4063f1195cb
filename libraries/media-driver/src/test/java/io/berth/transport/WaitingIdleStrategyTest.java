package io.berth.transport;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class WaitingIdleStrategyTest {
    private final CountingWaiter counter = new CountingWaiter();
    private int wakes;
    private final WaitingIdleStrategy idle =
            new WaitingIdleStrategy(counter, () -> 1_000, () -> wakes++);

    @Test
    void shouldLookOnceMoreAfterALoneHeartbeat() {
        idle.idle(1);

        assertEquals(1, turnsUntilItWaits());
        assertEquals(1, wakes);
    }

    /** Two finds are a heartbeat and its answer. */
    @ParameterizedTest
    @CsvSource({"2, 1", "100, 4"})
    void shouldLookOftenerTheMoreItHasFoundButNotForEver(final int finds, final int looks) {
        for (int i = 0; i < finds; i++) {
            idle.idle(1);
        }

        assertEquals(looks, turnsUntilItWaits());
    }

    @Test
    void shouldWaitAgainAtOnceWhenItWasWokenForNothing() {
        idle.idle(1);
        turnsUntilItWaits();

        assertEquals(0, turnsUntilItWaits());
    }

    @Test
    void shouldLetASubscriberPassThePaddingOfATermBeforeItWaitsAgain() {
        idle.lookingTwice();
        turnsUntilItWaits();
        assertEquals(1, turnsUntilItWaits());
        assertEquals(1, turnsUntilItWaits());
    }

    private int turnsUntilItWaits() {
        final int before = counter.waits;
        int turns = 0;
        while (true) {
            idle.idle(0);
            if (counter.waits > before) {
                return turns;
            }
            turns++;
        }
    }
}
