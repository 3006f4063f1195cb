package io.berth.node.aeron;

import io.aeron.cluster.service.ClusterClock;
import io.berth.node.FailoverTimings;
import java.util.concurrent.TimeUnit;

/**
 * Has a node that stood still hear the others before it judges them. The consensus module looks at
 * its time-outs before it reads what has come: after a pause of its own it would take a leader for
 * dead whose heartbeats wait in its sockets, and after one of the whole machine everybody would. So
 * for two heartbeats a pause counts as one heartbeat in the time that a cycle of the module begins
 * with. One thread.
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
     * @param clock in nanoseconds.
     * @param timings half the time-out of heartbeats is a pause.
     * @param cycle is told of each cycle before it begins.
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
