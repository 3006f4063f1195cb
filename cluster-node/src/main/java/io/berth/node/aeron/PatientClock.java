package io.berth.node.aeron;

import io.aeron.cluster.service.ClusterClock;
import io.berth.node.FailoverTimings;
import java.util.concurrent.TimeUnit;

/**
 * Hides a process pause from the consensus module for two heartbeat intervals, during which the
 * pause counts as one interval. The module checks timeouts before it reads its sockets, so it would
 * otherwise declare a leader dead whose heartbeats are waiting there. Single-threaded.
 */
public final class PatientClock implements ClusterClock {
    private final ClusterClock clock;
    private final Runnable cycle;
    private final long heartbeatNs;
    private final long pauseNs;
    private long lastNs;
    private long lateNs;
    private long lateUntilNs;

    /**
     * Wraps a nanosecond clock. A gap above half the heartbeat timeout counts as a pause.
     *
     * @param cycle runs before each duty cycle of the consensus module.
     */
    public PatientClock(
            final ClusterClock clock, final FailoverTimings timings, final Runnable cycle) {
        this.clock = clock;
        this.cycle = cycle;
        heartbeatNs = timings.heartbeatIntervalNs();
        pauseNs = timings.heartbeatTimeoutNs() / 2;
        lastNs = clock.time();
        lateUntilNs = lastNs;
    }

    @Override
    public long time() {
        cycle.run();
        final long nowNs = clock.time();
        final long sinceNs = nowNs - lastNs;
        lastNs = nowNs;
        if (sinceNs > pauseNs) {
            lateNs = sinceNs - heartbeatNs;
            lateUntilNs = nowNs + 2 * heartbeatNs;
        }
        return nowNs < lateUntilNs ? nowNs - lateNs : nowNs;
    }

    @Override
    public TimeUnit timeUnit() {
        return clock.timeUnit();
    }

    @Override
    public long timeMillis() {
        return clock.timeMillis();
    }

    @Override
    public long timeMicros() {
        return clock.timeMicros();
    }

    @Override
    public long timeNanos() {
        return clock.timeNanos();
    }

    @Override
    public long convertToNanos(final long time) {
        return clock.convertToNanos(time);
    }
}
