package io.berth.transport;

import java.nio.file.Path;
import org.agrona.concurrent.EpochClock;
import org.agrona.concurrent.OffsetEpochNanoClock;

/**
 * The time since 1970, read from the system clock once and then advanced monotonically. All Aeron
 * components of a process must use this clock for their heartbeats, because a jump of the system
 * clock would make them declare each other dead.
 */
public final class ProcessClock implements EpochClock {
    public static final ProcessClock INSTANCE = new ProcessClock();

    private static final int MAX_SAMPLES = 100;
    private static final long EXACT_NS = 250;
    private static final long OLDEST_WORD_MS = 2_500;
    private static final long NS_PER_MS = 1_000_000;

    private final OffsetEpochNanoClock clock =
            new OffsetEpochNanoClock(MAX_SAMPLES, EXACT_NS, Long.MAX_VALUE);

    private ProcessClock() {}

    /**
     * Returns a clock that matches the driver in this directory, which may belong to another
     * process. An offset within the normal age of a heartbeat is ignored.
     */
    static EpochClock ofDriver(final Path directory) {
        final long aheadMs =
                DriverFiles.heartbeatMs(directory).orElse(INSTANCE.time()) - INSTANCE.time();
        if (Math.abs(aheadMs) <= OLDEST_WORD_MS) {
            return INSTANCE;
        }
        return () -> INSTANCE.time() + aheadMs;
    }

    @Override
    public long time() {
        return clock.nanoTime() / NS_PER_MS;
    }

    /** Returns the nanoseconds since 1970. */
    public long timeNs() {
        return clock.nanoTime();
    }

    /** Returns by how much the system clock has been set forward since this clock read it. */
    public long systemAheadNs() {
        return System.currentTimeMillis() * NS_PER_MS - timeNs();
    }
}
