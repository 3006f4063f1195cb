package io.berth.worker.process;

import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Tells the sandboxes' firewall where the event store is, which may be added or moved at any time.
 * Only starts and calls make it ask the nodes, so an idle worker stays idle. Thread safe.
 */
final class EventStoreWatch {
    static final long INTERVAL_NS = TimeUnit.SECONDS.toNanos(10);

    private final Executor threads;
    private final Runnable update;
    private final AtomicBoolean isUpdating = new AtomicBoolean();
    private volatile long dueNs = System.nanoTime();

    EventStoreWatch(final Executor threads, final Runnable update) {
        this.threads = threads;
        this.update = update;
    }

    /** Starts an update if one is due. Does not block. */
    void onActivity(final long nowNs) {
        if (nowNs - dueNs >= 0 && isUpdating.compareAndSet(false, true)) {
            dueNs = nowNs + INTERVAL_NS;
            try {
                threads.execute(this::runUpdate);
            } catch (final RejectedExecutionException ignored) {
                // The worker is shutting down.
            }
        }
    }

    private void runUpdate() {
        try {
            update.run();
        } finally {
            isUpdating.set(false);
        }
    }
}
