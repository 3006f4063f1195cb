package io.berth.cluster;

import io.aeron.cluster.service.Cluster;
import org.agrona.concurrent.AgentTerminationException;
import org.agrona.concurrent.NanoClock;

/**
 * Schedules the single cluster timer (rule 8). Every node schedules it with its own consensus
 * module, but only the leader's timer produces a log entry.
 */
final class ClusterTimers {
    /**
     * The consensus module accepts no timers during most states of an election, while a service
     * that lags behind still schedules them. The limit must therefore outlast a slow election.
     */
    private static final long GIVE_UP_NS = 60_000_000_000L;

    private final Cluster cluster;
    private final NanoClock clock;

    /** The clock only limits the wait and does not affect the replicated state. */
    ClusterTimers(final Cluster cluster, final NanoClock clock) {
        this.cluster = cluster;
        this.clock = clock;
    }

    /**
     * Schedules the timer, retrying on back pressure. Stops the node after {@link #GIVE_UP_NS},
     * because the state machine must not continue without its timer.
     */
    void schedule(final long timerId, final long deadline) {
        if (cluster.scheduleTimer(timerId, deadline)) {
            return;
        }
        final long giveUpNs = clock.nanoTime() + GIVE_UP_NS;
        cluster.idleStrategy().reset();
        while (!cluster.scheduleTimer(timerId, deadline)) {
            if (clock.nanoTime() - giveUpNs > 0) {
                throw new AgentTerminationException("the consensus module did not accept a timer");
            }
            cluster.idleStrategy().idle();
        }
    }
}
