package io.berth.node.aeron;

import io.aeron.cluster.ElectionState;
import io.aeron.cluster.service.ClusterClock;
import io.berth.node.member.FailoverTimings;
import java.util.EnumSet;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Hides a process pause from the consensus module for two heartbeat intervals, during which the
 * pause counts as one interval. The module checks timeouts before it reads its sockets, so it would
 * otherwise declare a leader dead whose heartbeats are waiting there.
 *
 * <p>The clock jumps forward when it stops hiding a pause, so a timeout that began in the meantime
 * would expire at once. It therefore hides nothing in the election states that begin a timeout.
 * Single-threaded.
 */
public final class PatientClock implements ClusterClock {
    private static final Set<ElectionState> BEGINS_TIMEOUT =
            EnumSet.of(
                    ElectionState.INIT,
                    ElectionState.CANVASS,
                    ElectionState.NOMINATE,
                    ElectionState.FOLLOWER_REPLAY,
                    ElectionState.FOLLOWER_CATCHUP_INIT,
                    ElectionState.FOLLOWER_LOG_INIT);

    private final ClusterClock clock;
    private final Supplier<ElectionState> cycle;
    private final long heartbeatNs;
    private final long pauseNs;
    private long lastNs;
    private long lateNs;
    private long lateUntilNs;

    /**
     * Wraps a nanosecond clock. A gap above half the heartbeat timeout counts as a pause.
     *
     * @param cycle runs before each duty cycle of the consensus module, and returns its state.
     */
    public PatientClock(
            final ClusterClock clock,
            final FailoverTimings timings,
            final Supplier<ElectionState> cycle) {
        this.clock = clock;
        this.cycle = cycle;
        heartbeatNs = timings.heartbeatIntervalNs();
        pauseNs = timings.heartbeatTimeoutNs() / 2;
        lastNs = clock.time();
        lateUntilNs = lastNs;
    }

    @Override
    public long time() {
        final ElectionState state = cycle.get();
        final long nowNs = clock.time();
        final long sinceNs = nowNs - lastNs;
        lastNs = nowNs;
        if (BEGINS_TIMEOUT.contains(state)) {
            lateUntilNs = nowNs;
        } else if (sinceNs > pauseNs) {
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
