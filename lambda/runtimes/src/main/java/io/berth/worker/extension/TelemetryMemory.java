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

    /** Enough for the platform events of about 30 calls. */
    private static final int RESERVE_BYTES = 32 << 10;

    private final Semaphore pool;
    private final int limit;
    private int used;
    private int usedOfReserve;

    TelemetryMemory(final Semaphore pool, final int limit) {
        this.pool = pool;
        this.limit = limit;
    }

    /**
     * Takes memory, and returns whether it was available. Extensions wait for platform events, so
     * those have a reserve that lines of output cannot fill.
     */
    boolean take(final int bytes, final boolean isOfPlatform) {
        if (take(bytes)) {
            return true;
        }
        if (!isOfPlatform || usedOfReserve + bytes > RESERVE_BYTES) {
            return false;
        }
        usedOfReserve += bytes;
        return true;
    }

    private boolean take(final int bytes) {
        if (used + bytes > limit || !pool.tryAcquire(pooled(used + bytes) - pooled(used))) {
            return false;
        }
        used += bytes;
        return true;
    }

    void giveBack(final int bytes) {
        final int toReserve = Math.min(bytes, usedOfReserve);
        final int rest = bytes - toReserve;
        usedOfReserve -= toReserve;
        pool.release(pooled(used) - pooled(used - rest));
        used -= rest;
    }

    void giveBackAll() {
        giveBack(used + usedOfReserve);
    }

    private static int pooled(final int bytes) {
        return Math.max(0, bytes - OWN_BYTES);
    }
}
