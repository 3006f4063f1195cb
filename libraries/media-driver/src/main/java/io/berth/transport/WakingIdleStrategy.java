package io.berth.transport;

import java.util.concurrent.TimeUnit;
import org.agrona.concurrent.BackoffIdleStrategy;
import org.agrona.concurrent.IdleStrategy;

/** An idle strategy for a thread that awaits a media driver: it wakes the driver and polls. */
public final class WakingIdleStrategy implements IdleStrategy {
    private final IdleStrategy polling =
            new BackoffIdleStrategy(
                    1, 5, TimeUnit.MICROSECONDS.toNanos(1), TimeUnit.MICROSECONDS.toNanos(100));
    private final Waiter driver;

    public WakingIdleStrategy(final Waiter driver) {
        this.driver = driver;
    }

    @Override
    public void idle(final int workCount) {
        if (workCount > 0) {
            reset();
        } else {
            idle();
        }
    }

    @Override
    public void idle() {
        driver.wake();
        polling.idle();
    }

    @Override
    public void reset() {
        polling.reset();
    }
}
