package io.berth.cluster;

import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/**
 * Tracks how far the Raft log must be synced to disk and how far a majority has synced it. The
 * service raises the target without waiting, and other threads do the syncing. Thread-safe.
 */
public final class Durability {
    private volatile long lastChange;
    private volatile long awaited;
    private volatile long onMajority;
    private volatile Runnable wakeService = () -> {};

    /** Asks this node to sync the configuration change that ends at this log position. */
    public synchronized void onChange(final long position) {
        lastChange = position;
        notifyAll();
    }

    /** Asks for a majority to sync the last change, and returns its position without blocking. */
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

    public void wakeServiceBy(final Runnable waker) {
        wakeService = waker;
    }

    /** Waits up to the limit for a condition, retesting on each change and {@link #signal}. */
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

    /** Makes all waiting threads retest their conditions. */
    public synchronized void signal() {
        notifyAll();
    }
}
