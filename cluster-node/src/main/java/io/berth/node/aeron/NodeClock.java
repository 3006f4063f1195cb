package io.berth.node.aeron;

import io.aeron.cluster.service.ClusterClock;
import io.berth.transport.ProcessClock;
import java.util.concurrent.TimeUnit;

/**
 * The clock of a leader: nanoseconds since 1970 by the {@link ProcessClock}. Read in every duty
 * cycle; unlike the cluster library's, it makes no object each time.
 */
public final class NodeClock implements ClusterClock {
    private final ProcessClock clock = ProcessClock.INSTANCE;

    @Override
    public TimeUnit timeUnit() {
        return TimeUnit.NANOSECONDS;
    }

    @Override
    public long time() {
        return clock.timeNs();
    }

    @Override
    public long timeMillis() {
        return clock.time();
    }

    @Override
    public long timeMicros() {
        return TimeUnit.NANOSECONDS.toMicros(clock.timeNs());
    }

    @Override
    public long timeNanos() {
        return clock.timeNs();
    }

    @Override
    public long convertToNanos(final long time) {
        return time;
    }
}
