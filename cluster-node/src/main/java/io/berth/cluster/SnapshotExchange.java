package io.berth.cluster;

import java.util.concurrent.atomic.AtomicReference;

/**
 * Passes a copy of the state from the service's thread to the one that records it. All copies share
 * their memory, so there is one at a time. Thread-safe.
 */
public final class SnapshotExchange {
    /** The timer whose log entry makes each node copy its state. Other timers' IDs are positive. */
    public static final long TIMER_ID = -1;

    /** From this feature level on, all nodes know {@link #TIMER_ID}. */
    public static final int LEVEL = 6;

    private enum Stage {
        FREE,
        COPYING,
        COPIED,
        RECORDING
    }

    private final AtomicReference<Stage> stage = new AtomicReference<>(Stage.FREE);
    private volatile SnapshotCopy copy;
    private volatile long entries;

    /**
     * Reserves the memory for a new copy, which replaces one that still waits, as in a replay.
     * Returns false while a copy is being recorded.
     */
    boolean tryClaim() {
        return stage.compareAndSet(Stage.FREE, Stage.COPYING)
                || stage.compareAndSet(Stage.COPIED, Stage.COPYING);
    }

    /** Ends a claim with the new copy, or with null if this node skips the snapshot. */
    void offer(final SnapshotCopy newCopy) {
        copy = newCopy;
        stage.set(newCopy == null ? Stage.FREE : Stage.COPIED);
        entries++;
    }

    /** Returns the number of snapshot entries that the service has applied. */
    public long entries() {
        return entries;
    }

    public boolean isFree() {
        return stage.get() == Stage.FREE;
    }

    /** Returns the waiting copy, which is valid until {@link #release}, or null. */
    public SnapshotCopy take() {
        return stage.get() == Stage.COPIED && stage.compareAndSet(Stage.COPIED, Stage.RECORDING)
                ? copy
                : null;
    }

    public void release() {
        copy = null;
        stage.set(Stage.FREE);
    }
}
