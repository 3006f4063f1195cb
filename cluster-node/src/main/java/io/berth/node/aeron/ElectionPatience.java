package io.berth.node.aeron;

import io.aeron.Counter;
import io.aeron.cluster.ConsensusModule;
import io.aeron.cluster.ElectionState;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import org.agrona.ErrorHandler;
import org.agrona.concurrent.NanoClock;

/**
 * How long a node waits for others in an election: as its settings say, and twice as long after
 * each round that failed, up to {@value #MOST} times. On a machine that is short of processors no
 * node answers within the settings, and rounds would fail without end. With a leader that stays,
 * the settings count again.
 *
 * <p>A vote binds a node for longer than any candidate counts it. A node that had voted and then
 * followed a leader of an older term would confirm entries that the candidate does not have, and
 * that are lost when it wins. The consensus module uses one time-out for both, and would let a node
 * follow any leader after it.
 *
 * <p>The consensus module reads its context whenever it looks at a time-out of an election. It
 * tells of rounds by what it calls on its thread: it asks {@link #nominations} before a node stands
 * for election, tells {@link #errors} why an election begins or a round fails, and begins each
 * cycle with {@link #onCycle}.
 */
public final class ElectionPatience {
    /** Most times that the settings are waited for. */
    public static final int MOST = 8;

    /** How many times the settings a vote binds. */
    static final int VOTE_BINDS = 2 * MOST;

    /** Longer than any election. */
    private static final long NEVER_NS = TimeUnit.DAYS.toNanos(1);

    /** A leader that is lost sooner was none: the next election goes on with the longer waits. */
    static final long CALM_NS = TimeUnit.SECONDS.toNanos(5);

    private final ConsensusModule.Context consensus;
    private final NanoClock clock;
    private final NewLeaderGrace grace;
    private final Runnable expiry;
    private final long heartbeatTimeoutNs;
    private final long electionTimeoutNs;
    private boolean hasStood;
    private int factor = 1;
    private long lastRoundNs;

    /**
     * @param consensus with the time-outs of the settings; they are changed in it.
     * @param expiry ends a node that stood still as a candidate until its votes bound nobody.
     */
    public ElectionPatience(
            final ConsensusModule.Context consensus,
            final NanoClock clock,
            final NewLeaderGrace grace,
            final Runnable expiry) {
        this.grace = grace;
        this.consensus = consensus;
        this.clock = clock;
        this.expiry = expiry;
        heartbeatTimeoutNs = consensus.leaderHeartbeatTimeoutNs();
        electionTimeoutNs = consensus.electionTimeoutNs();
        lastRoundNs = clock.nanoTime();
    }

    /** Asked once each time that this node is about to stand for election. */
    public Random nominations(final Random order) {
        return new Random() {
            private static final long serialVersionUID = 1L;

            @Override
            public double nextDouble() {
                onNomination();
                return order.nextDouble();
            }
        };
    }

    /** Told what goes wrong in the consensus module. */
    public ErrorHandler errors(final ErrorHandler handler) {
        return problem -> {
            if (consensus.electionStateCounter() != null) {
                onError(consensus.electionStateCounter().get() != ElectionState.CLOSED.code());
            }
            handler.onError(problem);
        };
    }

    /** Sets how long the present state of the election may last. */
    public void onCycle() {
        final Counter state = consensus.electionStateCounter();
        if (state != null) {
            onCycle(state.get());
        }
    }

    void onCycle(final long state) {
        grace.onCycle(state);
        consensus.leaderHeartbeatTimeoutNs(
                Math.max(factor * heartbeatTimeoutNs, hasWinner(state) ? grace.takeoverNs() : 0));
        if (state == ElectionState.CANDIDATE_BALLOT.code()
                && clock.nanoTime() - lastRoundNs > (VOTE_BINDS - 1) * electionTimeoutNs) {
            // Nothing else takes back a candidacy.
            if (consensus.electionTimeoutNs() != NEVER_NS) {
                consensus.electionTimeoutNs(NEVER_NS);
                expiry.run();
            }
        } else {
            final int times = state == ElectionState.FOLLOWER_BALLOT.code() ? VOTE_BINDS : factor;
            consensus.electionTimeoutNs(times * electionTimeoutNs);
        }
    }

    /** The winner's service opens its sessions while the followers join, which slows both down. */
    private static boolean hasWinner(final long state) {
        return state > ElectionState.FOLLOWER_BALLOT.code() && state != ElectionState.CLOSED.code();
    }

    void onNomination() {
        if (hasStood) {
            wait(2 * factor);
        }
        hasStood = true;
        lastRoundNs = clock.nanoTime();
    }

    /**
     * @param inElection false: there was a leader; an election may begin with this.
     */
    void onError(final boolean inElection) {
        final long nowNs = clock.nanoTime();
        if (inElection) {
            wait(2 * factor);
            lastRoundNs = nowNs;
        } else if (nowNs - lastRoundNs > CALM_NS) {
            hasStood = false;
            wait(1);
        }
    }

    private void wait(final int times) {
        factor = Math.min(times, MOST);
        consensus.leaderHeartbeatTimeoutNs(factor * heartbeatTimeoutNs);
        consensus.electionTimeoutNs(factor * electionTimeoutNs);
    }
}
