package io.berth.cluster;

import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/**
 * How far the log must be synced, and how far a majority has synced it. The service raises the
 * first and never waits; threads of the node do the syncing. It is safe for use by several threads.
 */
public final class Durability {
    private volatile long lastChange;
    private volatile long awaited;
    private volatile long onMajority;
    private volatile Runnable wakeService = () -> {};

    /** The entry that ends at this position is a change, so this node is to sync it. */
    public synchronized void onChange(final long position) {
        lastChange = position;
        notifyAll();
    }

    /** This node leads, and holds a response until a majority has synced the last change. */
    public synchronized long awaitLastChange() {
        awaited = lastChange;
        notifyAll();
        return awaited;
    }

    /** Returns where the last change ends in the log. */
    public long lastChange() {
        return lastChange;
    }

    /** Returns the highest position for which a response has been held. */
    public long awaited() {
        return awaited;
    }

    /** Returns the position up to which a majority is known to have synced the log. */
    public long onMajority() {
        return onMajority;
    }

    /** Releases the responses that wait for positions up to this one. */
    public synchronized void onMajority(final long position) {
        if (position > onMajority) {
            onMajority = position;
            wakeService.run();
        }
    }

    /** Sets what wakes the thread of the service. */
    public void wakeServiceBy(final Runnable waker) {
        wakeService = waker;
    }

    /**
     * Waits at most this long for a condition, which is tested after each change and each {@link
     * #signal}.
     */
    public synchronized boolean await(final BooleanSupplier condition, final long limitMs) {
        final long deadlineNs = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(limitMs);
        try {
            while (!condition.getAsBoolean() && deadlineNs - System.nanoTime() > 0) {
                TimeUnit.NANOSECONDS.timedWait(this, deadlineNs - System.nanoTime());
            }
        } catch (final InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
        return condition.getAsBoolean();
    }

    /** Has all waiting threads test their conditions again. */
    public synchronized void signal() {
        notifyAll();
    }
}
