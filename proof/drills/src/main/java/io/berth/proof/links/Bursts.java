package io.berth.proof.links;

import io.berth.proof.load.LoadSchedule;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * Evenly spaced calls of one empty function, in bursts that another thread begins. Between them,
 * the client stays connected and sends nothing.
 */
final class Bursts implements LoadSchedule {
    private static final long NEVER_NS = TimeUnit.DAYS.toNanos(365);

    /** Longer than the load's longest wait, so that a burst's first call is not late. */
    private static final long NOTICE_NS = TimeUnit.MILLISECONDS.toNanos(20);

    /** A thread that waits for less than about this time does not notice its sockets. */
    private static final long DEAF_NS = TimeUnit.MILLISECONDS.toNanos(2);

    private volatile Burst burst = new Burst(0, 0, 0, 1);

    /** The number of calls whose time the load may know. */
    private volatile int announced;

    private record Burst(int first, int end, long startNs, int rate) {
        long arrivalNs(final int i) {
            return startNs + TimeUnit.SECONDS.toNanos(i - first) / rate;
        }
    }

    /**
     * Runs a burst, and returns its number of calls. The previous burst must be over. At a high
     * rate, this thread waits for each call's time and wakes the load. A load that timed such calls
     * itself would see their responses only every 0.15 ms.
     *
     * @param loadStartNs the {@link System#nanoTime} at which the load has started.
     */
    int run(
            final long loadStartNs,
            final int rate,
            final Duration length,
            final Runnable wakeLoad) {
        final int calls = (int) (rate * length.toMillis() / 1_000);
        final Burst next =
                new Burst(
                        burst.end,
                        burst.end + calls,
                        System.nanoTime() + NOTICE_NS - loadStartNs,
                        rate);
        burst = next;
        final boolean isPaced = TimeUnit.SECONDS.toNanos(1) / rate < DEAF_NS;
        for (int i = isPaced ? next.first : next.end - 1; i < next.end; i++) {
            announced = isPaced ? i : next.end;
            final long dueNs = loadStartNs + next.arrivalNs(i);
            while (System.nanoTime() - dueNs < 0) {
                LockSupport.parkNanos(dueNs - System.nanoTime());
            }
            announced = i + 1;
            wakeLoad.run();
        }
        return calls;
    }

    @Override
    public int size() {
        return Integer.MAX_VALUE;
    }

    @Override
    public long arrivalNs(final int i) {
        return i < announced ? burst.arrivalNs(i) : NEVER_NS;
    }

    @Override
    public int functionIndex(final int i) {
        return 0;
    }

    @Override
    public long runNs(final int i) {
        return 0;
    }
}
