package io.berth.proof.links;

import io.berth.proof.load.LoadSchedule;
import java.time.Duration;
import java.util.concurrent.TimeUnit;

/**
 * Evenly spaced calls of one empty function, in bursts that another thread begins. Between them,
 * the client stays connected and sends nothing.
 */
final class Bursts implements LoadSchedule {
    private static final long NEVER_NS = TimeUnit.DAYS.toNanos(365);

    private volatile Burst burst = new Burst(0, 0, 0, 1);

    private record Burst(int first, int end, long startNs, int rate) {}

    /**
     * Begins a burst, and returns its number of calls. The previous burst must be over.
     *
     * @param startNs the time since the start of the load.
     */
    int begin(final long startNs, final int rate, final Duration length) {
        final int calls = (int) (rate * length.toMillis() / 1_000);
        burst = new Burst(burst.end, burst.end + calls, startNs, rate);
        return calls;
    }

    @Override
    public int size() {
        return Integer.MAX_VALUE;
    }

    @Override
    public long arrivalNs(final int i) {
        final Burst now = burst;
        return i < now.end
                ? now.startNs + TimeUnit.SECONDS.toNanos(i - now.first) / now.rate
                : NEVER_NS;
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
