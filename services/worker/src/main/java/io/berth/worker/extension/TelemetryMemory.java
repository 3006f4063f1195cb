package io.berth.worker.extension;

import java.util.concurrent.Semaphore;

/**
 * Accounts for one buffer of telemetry on the worker's heap. A little is always available, so that
 * other sandboxes cannot cut a subscriber off. The rest comes from a pool that all sandboxes share.
 */
final class TelemetryMemory {
    /** The heap that a record needs besides its text. */
    static final int RECORD_OVERHEAD = 32;

    private static final int OWN_BYTES = 80 << 10;

    private final Semaphore pool;
    private final int limit;
    private int used;

    TelemetryMemory(final Semaphore pool, final int limit) {
        this.pool = pool;
        this.limit = limit;
    }

    /** Reserves memory, and returns whether it was available. */
    boolean take(final int bytes) {
        if (used + bytes > limit || !pool.tryAcquire(pooled(used + bytes) - pooled(used))) {
            return false;
        }
        used += bytes;
        return true;
    }

    void giveBack(final int bytes) {
        pool.release(pooled(used) - pooled(used - bytes));
        used -= bytes;
    }

    void giveBackAll() {
        giveBack(used);
    }

    private static int pooled(final int bytes) {
        return Math.max(0, bytes - OWN_BYTES);
    }
}
