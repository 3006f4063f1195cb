package io.berth.node.aeron;

import io.aeron.cluster.service.ClusterClock;
import io.berth.transport.ProcessClock;
import java.util.concurrent.TimeUnit;

/** Cluster time in nanoseconds since 1970. Unlike Aeron's clock, it does not allocate. */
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
