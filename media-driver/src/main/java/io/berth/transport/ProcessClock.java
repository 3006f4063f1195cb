package io.berth.transport;

import java.nio.file.Path;
import org.agrona.concurrent.EpochClock;
import org.agrona.concurrent.OffsetEpochNanoClock;

/**
 * The time since 1970 as this process counts it: taken from the machine's clock once, when it is
 * first asked for, then counted by the monotonic one. Whoever sets the machine's clock sets this
 * one not.
 *
 * <p>Drivers, their clients, archive and consensus module tell each other by such times that they
 * live. All of a process have to have this one clock: what steps makes the living look dead.
 */
public final class ProcessClock implements EpochClock {
    /** The one of this process. */
    public static final ProcessClock INSTANCE = new ProcessClock();

    private static final int MAX_SAMPLES = 100;
    private static final long EXACT_NS = 250;
    private static final long OLDEST_WORD_MS = 2_500;
    private static final long NS_PER_MS = 1_000_000;

    private final OffsetEpochNanoClock clock =
            new OffsetEpochNanoClock(MAX_SAMPLES, EXACT_NS, Long.MAX_VALUE);

    private ProcessClock() {}

    /**
     * The clock of a driver that may run in another process, which took its time before or after
     * the machine's clock was set. Where the two differ by less than a driver's word is old, it is
     * this process's own.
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

    /** The same in nanoseconds. */
    public long timeNs() {
        return clock.nanoTime();
    }
}
