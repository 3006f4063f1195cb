package io.berth.config;

import io.berth.concurrent.BackgroundThread;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryPoolMXBean;
import java.lang.management.MemoryUsage;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;

/**
 * Keeps dead objects from filling the heap. The serial collector of Java 25 expands its old
 * generation up to the maximum before it collects it, and a worker's maximum is half of its host.
 */
public final class OldGeneration {
    /** Only the serial collector has a pool of this name. */
    private static final String POOL = "Tenured Gen";

    private static final long LEAST_GROWTH = 64 << 20;
    private static final Duration INTERVAL = Duration.ofMinutes(1);
    private static final AtomicBoolean STARTED = new AtomicBoolean();

    private OldGeneration() {}

    /** Calls {@link #collectIfGrown} once a minute, until the process exits. */
    public static void limitGrowth() {
        if (STARTED.compareAndSet(false, true)) {
            BackgroundThread.daemon("berth-heap", OldGeneration::run).start();
        }
    }

    private static void run() {
        while (!Thread.currentThread().isInterrupted()) {
            LockSupport.parkNanos(INTERVAL.toNanos());
            collectIfGrown();
        }
    }

    /**
     * Runs a full collection if the old generation has doubled since the last one, has grown by at
     * least 64 MB, and has exceeded the size that {@code -Xms} gave it.
     */
    static void collectIfGrown() {
        for (final MemoryPoolMXBean pool : ManagementFactory.getMemoryPoolMXBeans()) {
            if (POOL.equals(pool.getName())) {
                final long live = pool.getCollectionUsage().getUsed();
                final MemoryUsage now = pool.getUsage();
                if (now.getUsed() > Math.max(now.getInit(), live + Math.max(live, LEAST_GROWTH))) {
                    System.gc();
                }
            }
        }
    }
}
