package io.berth.worker.logs;

import java.util.function.LongSupplier;

/** The time of lines. It does not go back, so it tells a reader where to go on. Any thread. */
final class LogClock {
    /** A clock that is set back by more was wrong, and is not waited for. */
    private static final long MAX_AHEAD_MS = 60_000;

    private final LongSupplier wallMs;
    private long lastMs;

    LogClock(final LongSupplier wallMs) {
        this.wallMs = wallMs;
    }

    synchronized long nowMs() {
        final long nowMs = wallMs.getAsLong();
        if (nowMs > lastMs || lastMs - nowMs > MAX_AHEAD_MS) {
            lastMs = nowMs;
        }
        return lastMs;
    }

    /** The time now, which no further line gets. */
    synchronized long seal() {
        final long sealedMs = nowMs();
        lastMs++;
        return sealedMs;
    }
}
