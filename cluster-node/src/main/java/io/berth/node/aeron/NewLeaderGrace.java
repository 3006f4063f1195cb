package io.berth.node.aeron;

import io.aeron.cluster.ClusterMember;
import io.aeron.cluster.ConsensusModule;
import io.aeron.cluster.ElectionState;
import io.aeron.cluster.service.Cluster;
import io.berth.transport.AeronMember;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.IntSupplier;
import java.util.function.LongConsumer;
import org.agrona.concurrent.IdleStrategy;
import org.agrona.concurrent.NanoClock;

/**
 * Suspends the heartbeat timeout while a new leader takes over many sessions.
 *
 * <p>Aeron's new leader opens a publication for every session before it sends its first heartbeat.
 * With hundreds of sessions that can take longer than the timeout. The followers then start another
 * election, the leader closes all publications, and the next term begins with the same work.
 *
 * <p>The grace grows with the number of sessions, and a small cluster has none. It delays only the
 * detection of a second failure that directly follows an election. Runs on the consensus thread.
 */
public final class NewLeaderGrace {
    /** The grace per session: about ten times the time to open one on an idle machine. */
    static final long PER_SESSION_NS = TimeUnit.MILLISECONDS.toNanos(30);

    private final IntSupplier sessions;
    private final BooleanSupplier isServiceReady;
    private final NanoClock clock;
    private final long heartbeatTimeoutNs;
    private volatile LongConsumer heartbeat = nowNs -> {};
    private volatile Runnable idle = () -> {};
    private long state = ElectionState.CLOSED.code();
    private long endNs = Long.MIN_VALUE;

    /** The clock must be that of the consensus module. */
    public NewLeaderGrace(
            final IntSupplier sessions,
            final BooleanSupplier isServiceReady,
            final NanoClock clock,
            final long heartbeatTimeoutNs) {
        this.sessions = sessions;
        this.isServiceReady = isServiceReady;
        this.clock = clock;
        this.heartbeatTimeoutNs = heartbeatTimeoutNs;
    }

    /** Returns how long a new leader may stay silent because of its sessions. */
    long takeoverNs() {
        return sessions.getAsInt() * PER_SESSION_NS;
    }

    /** Called before each duty cycle, with the code of the election's state. */
    void onCycle(final long electionState) {
        if (electionState != state) {
            state = electionState;
            endNs = Long.MIN_VALUE;
            if (state == ElectionState.LEADER_READY.code()) {
                awaitService();
            } else if (state == ElectionState.CLOSED.code()) {
                endNs = clock.nanoTime() + takeoverNs() - heartbeatTimeoutNs;
            }
        }
        if (endNs != Long.MIN_VALUE) {
            final long nowNs = clock.nanoTime();
            if (nowNs < endNs) {
                heartbeat.accept(nowNs);
            } else {
                endNs = Long.MIN_VALUE;
            }
        }
    }

    /**
     * Waits for the service to open its publications, which it does one at a time. New sessions
     * accepted meanwhile would queue behind a flood of retried connect requests.
     */
    private void awaitService() {
        // A long heartbeat timeout must not cancel the wait.
        final long marginNs = Math.min(heartbeatTimeoutNs, TimeUnit.SECONDS.toNanos(1));
        final long deadlineNs = clock.nanoTime() + takeoverNs() / 2 - marginNs;
        while (!isServiceReady.getAsBoolean() && clock.nanoTime() < deadlineNs) {
            idle.run();
        }
    }

    /** Sets the hooks that fake a heartbeat from the peers and that run the driver once. */
    void install(final LongConsumer assumeHeartbeat, final Runnable idleOnce) {
        heartbeat = assumeHeartbeat;
        idle = idleOnce;
    }

    /** Installs hooks that refresh the module's timestamps, as it reads its timeout only once. */
    public void install(final ConsensusModule module) {
        final ConsensusModule.Context context = module.context();
        final Object agent = AeronMember.CONDUCTOR.read(module);
        final ClusterMember[] members = (ClusterMember[]) AeronMember.ACTIVE_MEMBERS.read(agent);
        final IdleStrategy idleStrategy = context.idleStrategy();
        install(
                nowNs -> {
                    if (context.clusterNodeRoleCounter().get() != Cluster.Role.LEADER.code()) {
                        AeronMember.TIME_OF_LAST_LOG_UPDATE.writeLong(agent, nowNs);
                        return;
                    }
                    for (final ClusterMember member : members) {
                        // The position of a member that has not joined must not count for a quorum.
                        if (member.leadershipTermId() == context.leadershipTermIdCounter().get()) {
                            member.timeOfLastAppendPositionNs(nowNs);
                        }
                    }
                },
                idleStrategy::idle);
    }
}
