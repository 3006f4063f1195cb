package io.berth.node.aeron;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.aeron.cluster.ConsensusModule;
import io.aeron.cluster.ElectionState;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class ElectionPatienceTest {
    private static final long HEARTBEAT_NS = 500;
    private static final long BALLOT_NS = 100;

    private final ConsensusModule.Context consensus =
            new ConsensusModule.Context()
                    .leaderHeartbeatTimeoutNs(HEARTBEAT_NS)
                    .electionTimeoutNs(BALLOT_NS);
    private long nowNs = 1;
    private int expiries;
    private int sessions;
    private long serviceReadyNs;
    private int assumedHeartbeats;
    private final NewLeaderGrace grace =
            new NewLeaderGrace(
                    () -> sessions,
                    () -> nowNs >= this.serviceReadyNs,
                    () -> nowNs,
                    NewLeaderGrace.PER_SESSION_NS * 10);
    private final ElectionPatience patience =
            new ElectionPatience(consensus, () -> nowNs, grace, () -> expiries++);

    @BeforeEach
    void passCalm() {
        nowNs += 2 * ElectionPatience.CALM_NS;
        grace.install(timeNs -> assumedHeartbeats++, () -> nowNs += NewLeaderGrace.PER_SESSION_NS);
    }

    @Test
    void shouldLimitTheBackoffOfALongHeartbeatTimeout() {
        consensus.leaderHeartbeatTimeoutNs(3_000_000_000L);
        final ElectionPatience patient =
                new ElectionPatience(consensus, () -> nowNs, grace, () -> expiries++);

        patient.onError(true);
        patient.onError(true);

        assertEquals(8_000_000_000L, consensus.leaderHeartbeatTimeoutNs());
        assertEquals(4 * BALLOT_NS, consensus.electionTimeoutNs());
    }

    @Test
    void shouldWaitAsConfiguredInAnElectionWhereNothingFails() {
        patience.onError(false);
        patience.onNomination();

        assertTimes(1);
    }

    @Test
    void shouldWaitTwiceAsLongAfterEachRoundThatFailedUpToALimit() {
        patience.onNomination();
        patience.onNomination();
        assertTimes(2);

        patience.onError(true);
        assertTimes(4);

        for (int i = 0; i < 10; i++) {
            patience.onError(true);
        }
        assertTimes(ElectionPatience.MOST);
    }

    @Test
    void shouldWaitAsConfiguredAgainAfterALeaderThatStayed() {
        patience.onError(true);

        nowNs += ElectionPatience.CALM_NS + 1;
        patience.onError(false);
        patience.onNomination();

        assertTimes(1);
    }

    @Test
    void shouldStayPatientWhereALeaderIsLostAtOnce() {
        patience.onError(true);

        nowNs += ElectionPatience.CALM_NS - 1;
        patience.onError(false);

        assertTimes(2);
    }

    @Test
    void shouldBindAVoterForLongerThanAnyCandidateCountsItsVote() {
        patience.onCycle(ElectionState.FOLLOWER_BALLOT.code());
        final long boundNs = consensus.electionTimeoutNs();
        for (int i = 0; i < 10; i++) {
            patience.onError(true);
        }
        patience.onNomination();
        patience.onCycle(ElectionState.CANDIDATE_BALLOT.code());

        assertEquals(ElectionPatience.VOTE_BINDS * BALLOT_NS, boundNs);
        assertTrue(boundNs > consensus.electionTimeoutNs());
    }

    @Test
    void shouldEndACandidateThatStoodStillUntilItsVotesBindNobody() {
        patience.onNomination();
        nowNs += (ElectionPatience.VOTE_BINDS - 1) * BALLOT_NS;
        patience.onCycle(ElectionState.CANDIDATE_BALLOT.code());
        assertEquals(0, expiries);
        assertTimes(1);

        nowNs++;
        patience.onCycle(ElectionState.CANDIDATE_BALLOT.code());
        assertEquals(1, expiries);
        assertTrue(consensus.electionTimeoutNs() > ElectionPatience.CALM_NS, "it may still win");
    }

    @Test
    void shouldWaitForAWinnerWithManySessionsButNotForALostLeader() {
        sessions = 240;

        patience.onCycle(ElectionState.CANVASS.code());
        assertTimes(1);

        patience.onCycle(ElectionState.FOLLOWER_CATCHUP_AWAIT.code());
        assertEquals(240 * NewLeaderGrace.PER_SESSION_NS, consensus.leaderHeartbeatTimeoutNs());
    }

    @Test
    void shouldSuspendTheHeartbeatTimeoutOnlyWhileANewLeaderTakesOverManySessions() {
        sessions = 240;
        patience.onCycle(ElectionState.FOLLOWER_READY.code());
        assertEquals(0, assumedHeartbeats);

        patience.onCycle(ElectionState.CLOSED.code());
        nowNs += 229 * NewLeaderGrace.PER_SESSION_NS;
        patience.onCycle(ElectionState.CLOSED.code());
        assertEquals(2, assumedHeartbeats);

        nowNs += NewLeaderGrace.PER_SESSION_NS;
        patience.onCycle(ElectionState.CLOSED.code());
        assertEquals(2, assumedHeartbeats, "the normal timeout covers the rest");
    }

    @Test
    void shouldGiveNoGraceToANewLeaderWithFewSessions() {
        sessions = 10;

        patience.onCycle(ElectionState.FOLLOWER_READY.code());
        patience.onCycle(ElectionState.CLOSED.code());

        assertEquals(0, assumedHeartbeats);
    }

    @Test
    void shouldLetTheServiceOpenItsSessionsFirstButNotForever() {
        sessions = 240;
        serviceReadyNs = nowNs + 20 * NewLeaderGrace.PER_SESSION_NS;
        patience.onCycle(ElectionState.LEADER_READY.code());
        assertEquals(serviceReadyNs, nowNs);

        final long startNs = nowNs;
        serviceReadyNs = Long.MAX_VALUE;
        patience.onCycle(ElectionState.LEADER_INIT.code());
        patience.onCycle(ElectionState.LEADER_READY.code());
        assertTrue(nowNs - startNs < grace.takeoverNs(), "the followers are still waiting");
    }

    private void assertTimes(final int times) {
        assertEquals(times * HEARTBEAT_NS, consensus.leaderHeartbeatTimeoutNs());
        assertEquals(times * BALLOT_NS, consensus.electionTimeoutNs());
    }
}
