package io.berth.transport;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;

class PacedWaiterTest {
    private final CountingWaiter counter = new CountingWaiter();
    private long nowNs;
    private final PacedWaiter waiter = new PacedWaiter(counter, () -> nowNs);

    @Test
    void shouldWaitAfterALoneCall() {
        work(PacedWaiter.MANY - 1, 1);

        waiter.await(1_000);

        assertEquals(1, counter.waits);
    }

    @Test
    void shouldNotHaveToBeWokenWhileMuchComes() {
        work(PacedWaiter.MANY, PacedWaiter.APART_NS - 1);

        waiter.await(1_000);

        assertEquals(0, counter.waits);
    }

    @Test
    void shouldWaitAgainWhenNothingMoreComes() {
        work(PacedWaiter.MANY, 1);
        nowNs += PacedWaiter.APART_NS;

        waiter.await(1_000);

        assertEquals(1, counter.waits);
    }

    @Test
    void shouldWaitBetweenHeartbeatsHoweverManyTheyAre() {
        work(10 * PacedWaiter.MANY, PacedWaiter.APART_NS);

        waiter.await(1_000);

        assertEquals(1, counter.waits);
    }

    private void work(final int turns, final long apartNs) {
        for (int i = 0; i < turns; i++) {
            nowNs += apartNs;
            waiter.worked();
        }
    }
}
