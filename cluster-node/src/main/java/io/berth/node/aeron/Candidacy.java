package io.berth.node.aeron;

import io.aeron.Aeron;
import io.aeron.cluster.ClusterMember;
import io.aeron.cluster.ConsensusModule;
import io.aeron.cluster.ElectionState;
import io.berth.node.member.FailoverTimings;
import io.berth.transport.AeronMember;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;

/**
 * Lets a member leave elections to the others, or to the successor that an operator has named.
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

    /**
     * A preference lapses if its election does not begin, as when the operator's command is killed.
     */
    private static final long PREFERENCE_NS = TimeUnit.SECONDS.toNanos(15);

    private final long delayNs;
    private final AtomicReference<Preference> preference = new AtomicReference<>();
    private volatile boolean isReluctant;
    private volatile Internals internals;
    private long standsAtNs = NEVER;
    private boolean wasElecting;

    private record Internals(
            ConsensusModule.Context context, ClusterMember[] members, ClusterMember self) {}

    /**
     * @param sinceNs a {@link System#nanoTime()}.
     */
    private record Preference(boolean isSelf, long sinceNs) {}

    public Candidacy(final FailoverTimings timings) {
        delayNs = 2 * (timings.heartbeatTimeoutNs() + timings.electionTimeoutNs());
    }

    public void install(final ConsensusModule module) {
        final Object agent = AeronMember.CONDUCTOR.read(module);
        internals =
                new Internals(
                        module.context(),
                        (ClusterMember[]) AeronMember.ACTIVE_MEMBERS.read(agent),
                        (ClusterMember) AeronMember.THIS_MEMBER.read(agent));
    }

    public void reluctant(final boolean reluctant) {
        isReluctant = reluctant;
    }

    /**
     * Makes this member win the next election if {@code isSelf}, and otherwise leave it to another.
     */
    public void prefer(final boolean isSelf) {
        preference.set(new Preference(isSelf, System.nanoTime()));
    }

    /** Forgets the preference, because its election will not take place. */
    public void withdrawPreference() {
        preference.set(null);
    }

    /** Wraps the source of nomination delays. The preferred member has no rival to wait for. */
    public Random nominations(final Random order) {
        return new Random() {
            @Override
            public double nextDouble() {
                final Preference preferred = preference.get();
                return preferred != null && preferred.isSelf ? 0 : order.nextDouble();
            }
        };
    }

    /** Called at the end of each duty cycle. */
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
    }

    /** The delay applies once per election, from when a majority would vote for this member. */
    boolean mayStand(final long nowNs, final ElectionState state, final boolean couldStand) {
        Preference preferred = preference.get();
        if (state == ElectionState.CLOSED) {
            standsAtNs = NEVER;
            if (preferred != null
                    && (wasElecting || System.nanoTime() - preferred.sinceNs > PREFERENCE_NS)) {
                preference.compareAndSet(preferred, null);
                preferred = null;
            }
        } else if (couldStand && standsAtNs == NEVER) {
            standsAtNs = nowNs + delayNs;
        }
        wasElecting = state != ElectionState.CLOSED;
        return (preferred == null ? !isReluctant : preferred.isSelf) || nowNs >= standsAtNs;
    }
}
