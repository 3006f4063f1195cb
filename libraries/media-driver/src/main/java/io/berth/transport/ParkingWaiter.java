package io.berth.transport;

import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;

/** A waiter that parks its thread, for threads without sockets. */
public final class ParkingWaiter implements Waiter {
    private final AtomicBoolean woken = new AtomicBoolean();
    private volatile Thread waiting;

    @Override
    public void await(final long longestNs) {
        waiting = Thread.currentThread();
        if (!woken.get()) {
            LockSupport.parkNanos(this, longestNs);
        }
        waiting = null;
        // The atomic read makes the waker's earlier writes visible.
        woken.getAndSet(false);
    }

    @Override
    public void wake() {
        if (!woken.getAndSet(true)) {
            // If no thread waits, unpark(null) does nothing and the next await returns immediately.
            LockSupport.unpark(waiting);
        }
    }
}
