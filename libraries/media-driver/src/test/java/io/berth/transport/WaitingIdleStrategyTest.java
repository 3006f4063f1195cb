package io.berth.transport;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;

class WaitingIdleStrategyTest {
    private int waits;
    private int wakes;
    private final WaitingIdleStrategy idle =
            new WaitingIdleStrategy(new CountingWaiter(), () -> 1_000, () -> wakes++);

    @Test
    void shouldLookOnceMoreAfterALoneHeartbeat() {
        idle.idle(1);

        assertEquals(1, turnsUntilItWaits());
        assertEquals(1, wakes);
    }

    @Test
    void shouldLookOnceMoreAfterAHeartbeatAndItsAnswer() {
        idle.idle(1);
        idle.idle(1);

        assertEquals(1, turnsUntilItWaits());
    }

    @Test
    void shouldLookOftenerTheMoreItHasFoundButNotForEver() {
        for (int i = 0; i < 100; i++) {
            idle.idle(1);
        }

        assertEquals(4, turnsUntilItWaits());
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
        final int before = waits;
        int turns = 0;
        while (true) {
            idle.idle(0);
            if (waits > before) {
                return turns;
            }
            turns++;
        }
    }

    private final class CountingWaiter implements Waiter {
        @Override
        public void await(final long longestNs) {
            waits++;
        }

        @Override
        public void wake() {}
    }
}
