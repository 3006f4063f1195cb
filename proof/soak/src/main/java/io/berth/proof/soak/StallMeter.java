package io.berth.proof.soak;

import io.berth.concurrent.BackgroundThread;
import java.lang.management.GarbageCollectorMXBean;
import java.lang.management.ManagementFactory;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** Finds the times at which this machine has not run a thread that only sleeps. */
final class StallMeter implements AutoCloseable {
    private static final long SLEEP_MS = 2;
    private static final long SHORTEST_NS = TimeUnit.MILLISECONDS.toNanos(1);
    private static final long JOIN_MS = 5_000;

    private final Pauses pauses;
    private final List<GarbageCollectorMXBean> collectors =
            ManagementFactory.getGarbageCollectorMXBeans();
    private final BackgroundThread thread =
            new BackgroundThread("berth-soak-stalls", JOIN_MS, this::run);

    StallMeter(final Pauses pauses) {
        this.pauses = pauses;
        thread.start();
    }

    private void run() {
        long collections = collections();
        long wokenNs = System.nanoTime();
        while (!thread.pause(SLEEP_MS)) {
            final long dueNs = wokenNs + TimeUnit.MILLISECONDS.toNanos(SLEEP_MS);
            final long before = collections;
            wokenNs = System.nanoTime();
            collections = collections();
            if (wokenNs - dueNs >= SHORTEST_NS) {
                pauses.add(
                        collections == before ? TailCause.STALL : TailCause.COLLECTION,
                        dueNs,
                        wokenNs);
            }
        }
    }

    private long collections() {
        long sum = 0;
        for (final GarbageCollectorMXBean collector : collectors) {
            sum += collector.getCollectionCount();
        }
        return sum;
    }

    @Override
    public void close() {
        thread.close();
    }
}
