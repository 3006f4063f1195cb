package io.berth.transport;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.agrona.concurrent.NanoClock;
import org.agrona.concurrent.SystemNanoClock;

/**
 * Delegates to another waiter under light load. Under heavy load it sleeps briefly instead, which
 * batches the work and avoids a costly wake-up per message.
 */
public final class PacedWaiter implements Waiter {
    /** The number of closely spaced busy turns that counts as heavy load. */
    static final int MANY = 32;

    /** The longest gap between busy turns that counts as closely spaced. */
    static final long APART_NS = TimeUnit.MILLISECONDS.toNanos(1);

    private static final long PAUSE_NS = TimeUnit.MICROSECONDS.toNanos(20);

    private final Waiter waiter;
    private final NanoClock clock;
    private int together;
    private long workedNs;

    public PacedWaiter(final Waiter waiter) {
        this(waiter, SystemNanoClock.INSTANCE);
    }

    PacedWaiter(final Waiter waiter, final NanoClock clock) {
        this.waiter = waiter;
        this.clock = clock;
    }

    @Override
    public void worked() {
        final long nowNs = clock.nanoTime();
        together = nowNs - workedNs < APART_NS ? Math.min(together + 1, MANY) : 1;
        workedNs = nowNs;
        waiter.worked();
    }

    @Override
    public void await(final long longestNs) {
        if (together == MANY && clock.nanoTime() - workedNs < APART_NS) {
            LockSupport.parkNanos(this, Math.min(longestNs, PAUSE_NS));
        } else {
            waiter.await(longestNs);
        }
    }

    @Override
    public void wake() {
        waiter.wake();
    }
}
