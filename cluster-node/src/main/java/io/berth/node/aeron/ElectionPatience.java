package io.berth.node.aeron;

import io.aeron.Counter;
import io.aeron.cluster.ConsensusModule;
import io.aeron.cluster.ElectionState;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import org.agrona.ErrorHandler;
import org.agrona.concurrent.NanoClock;

/**
 * Doubles the election timeouts after each failed round, up to {@value #MOST} times the configured
 * values, and resets them once a leader is stable. Without this, elections on a host that is short
 * of CPU would fail forever.
 *
 * <p>A voter must stay bound to its vote for longer than any candidate counts it. Otherwise the
 * voter could follow an older leader and acknowledge entries that are lost when the candidate wins.
 * Aeron uses one timeout for both, so this class sets it per election state.
 *
 * <p>The consensus module rereads the timeouts from its context. It drives this class from its
 * thread through {@link #nominations}, {@link #errors} and {@link #onCycle}.
 */
public final class ElectionPatience {
    /** The maximum multiplier of the configured timeouts. */
    public static final int MOST = 8;

    /** How long a vote binds the voter, in multiples of the configured election timeout. */
    static final int VOTE_BINDS = 2 * MOST;

    /** Limits the heartbeat timeout's backoff, which also delays the next ballot. */
    private static final long LONGEST_BACKOFF_NS = TimeUnit.SECONDS.toNanos(8);

    /** A timeout that effectively never expires. */
    private static final long NEVER_NS = TimeUnit.DAYS.toNanos(1);

    /** How long a leader must last before the timeouts are reset. */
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
     * Creates the backoff, which modifies the timeouts in {@code consensus}.
     *
     * @param expiry stops a node that stalled as a candidate until its votes expired.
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

    /** Wraps the random source, which Aeron calls once before each nomination of this node. */
    public Random nominations(final Random order) {
        return new Random() {

            @Override
            public double nextDouble() {
                onNomination();
                return order.nextDouble();
            }
        };
    }

    /** Wraps the consensus module's error handler to detect failed rounds and lost leaders. */
    public ErrorHandler errors(final ErrorHandler handler) {
        return problem -> {
            if (consensus.electionStateCounter() != null) {
                onError(consensus.electionStateCounter().get() != ElectionState.CLOSED.code());
            }
            handler.onError(problem);
        };
    }

    /** Sets the timeouts for the election state and returns it. Called before each duty cycle. */
    public ElectionState onCycle() {
        final Counter counter = consensus.electionStateCounter();
        if (counter == null) {
            return ElectionState.INIT;
        }
        final ElectionState state = ElectionState.get(counter);
        onCycle(state.code());
        return state;
    }

    void onCycle(final long state) {
        grace.onCycle(state);
        consensus.leaderHeartbeatTimeoutNs(
                Math.max(backedOffHeartbeatNs(), hasWinner(state) ? grace.takeoverNs() : 0));
        if (state == ElectionState.CANDIDATE_BALLOT.code()
                && clock.nanoTime() - lastRoundNs > (VOTE_BINDS - 1) * electionTimeoutNs) {
            // Stopping the node is the only way to withdraw a candidacy.
            if (consensus.electionTimeoutNs() != NEVER_NS) {
                consensus.electionTimeoutNs(NEVER_NS);
                expiry.run();
            }
        } else {
            final int times = state == ElectionState.FOLLOWER_BALLOT.code() ? VOTE_BINDS : factor;
            consensus.electionTimeoutNs(times * electionTimeoutNs);
        }
    }

    /** Returns whether the ballot is decided but the followers are still joining. */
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

    /** Backs off on an error during an election, or resets the timeouts after a stable leader. */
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

    private long backedOffHeartbeatNs() {
        return Math.max(
                heartbeatTimeoutNs, Math.min(factor * heartbeatTimeoutNs, LONGEST_BACKOFF_NS));
    }

    private void wait(final int times) {
        factor = Math.min(times, MOST);
        consensus.leaderHeartbeatTimeoutNs(backedOffHeartbeatNs());
        consensus.electionTimeoutNs(factor * electionTimeoutNs);
    }
}
