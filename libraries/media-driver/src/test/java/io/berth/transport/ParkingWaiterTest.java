package io.berth.transport;

import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(30)
class ParkingWaiterTest {
    private static final long LONG_NS = TimeUnit.HOURS.toNanos(1);

    private final ParkingWaiter waiter = new ParkingWaiter();

    @Test
    void shouldNotWaitWhenItWasWokenBefore() {
        waiter.wake();
        waiter.await(LONG_NS);
    }

    @Test
    void shouldEndTheWaitOfAnotherThread() throws InterruptedException {
        final Thread waiting = new Thread(() -> waiter.await(LONG_NS));
        waiting.setDaemon(true);
        waiting.start();
        waiter.wake();
        waiting.join();
    }
}
