package io.berth.node.aeron;

import io.aeron.Aeron;
import io.aeron.cluster.ClusterMember;
import io.aeron.cluster.ConsensusModule;
import io.aeron.cluster.ElectionState;
import io.aeron.cluster.service.Cluster;
import io.berth.node.member.FailoverTimings;
import io.berth.transport.AeronMember;
import java.lang.invoke.MethodHandle;
import org.agrona.LangUtil;

/**
 * Lets a member step down as leader and leave elections to the others. Aeron has no leadership
 * transfer.
 *
 * <p>A reluctant member votes as usual, but becomes a candidate only after the others have had time
 * to win. It cannot abstain forever, because it may have the only complete log.
 *
 * <p>{@link #afterCycle} runs on the consensus thread. The other methods are thread-safe.
 */
public final class Candidacy {
    /** A member does not become a candidate while another ID is the appointed leader. */
    private static final int NO_MEMBER = -2;

    private static final long NEVER = Long.MAX_VALUE;

    private final long delayNs;
    private volatile boolean mustStepDown;
    private volatile boolean isReluctant;
    private volatile Internals internals;
    private long standsAtNs = NEVER;

    private record Internals(
            ConsensusModule.Context context,
            ClusterMember[] members,
            ClusterMember self,
            MethodHandle enterElection) {}

    public Candidacy(final FailoverTimings timings) {
        delayNs = 2 * (timings.heartbeatTimeoutNs() + timings.electionTimeoutNs());
    }

    public void install(final ConsensusModule module) {
        final Object agent = AeronMember.CONDUCTOR.read(module);
        internals =
                new Internals(
                        module.context(),
                        (ClusterMember[]) AeronMember.ACTIVE_MEMBERS.read(agent),
                        (ClusterMember) AeronMember.THIS_MEMBER.read(agent),
                        AeronMember.ENTER_ELECTION.handle().bindTo(agent));
    }

    public void reluctant(final boolean reluctant) {
        isReluctant = reluctant;
    }

    /** Starts an election if this member leads, as soon as it is not taking a snapshot. */
    public void stepDown() {
        mustStepDown = true;
    }

    /** Called at the end of each duty cycle, where an election can safely begin. */
    public void afterCycle(final long nowNs) {
        final Internals aeron = internals;
        if (aeron == null) {
            return;
        }
        final ConsensusModule.Context context = aeron.context;
        final ElectionState state = ElectionState.get(context.electionStateCounter());
        final boolean couldStand =
                state == ElectionState.CANVASS
                        && ClusterMember.isQuorumCandidate(aeron.members, aeron.self);
        context.appointedLeaderId(
                mayStand(nowNs, state, couldStand) ? Aeron.NULL_VALUE : NO_MEMBER);
        if (mustStepDown
                && context.moduleStateCounter().get() == ConsensusModule.State.ACTIVE.code()) {
            mustStepDown = false;
            if (state == ElectionState.CLOSED
                    && context.clusterNodeRoleCounter().get() == Cluster.Role.LEADER.code()) {
                try {
                    aeron.enterElection.invoke(false, "the leader steps down");
                } catch (final Throwable failure) {
                    LangUtil.rethrowUnchecked(failure);
                }
            }
        }
    }

    /** The delay applies once per election, from when a majority would vote for this member. */
    boolean mayStand(final long nowNs, final ElectionState state, final boolean couldStand) {
        if (state == ElectionState.CLOSED) {
            standsAtNs = NEVER;
        } else if (couldStand && standsAtNs == NEVER) {
            standsAtNs = nowNs + delayNs;
        }
        return !isReluctant || nowNs >= standsAtNs;
    }
}
