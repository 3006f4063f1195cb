package io.berth.node.aeron;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.aeron.cluster.ElectionState;
import io.berth.node.member.FailoverTimings;
import java.util.Random;
import org.junit.jupiter.api.Test;

class CandidacyTest {
    private final Candidacy candidacy = new Candidacy(new FailoverTimings(50, 500, 100, 20));

    @Test
    void shouldNotDelayAHealthyMember() {
        assertTrue(candidacy.mayStand(0, ElectionState.CANVASS, true));
    }

    @Test
    void shouldDelayAReluctantMemberOncePerElectionFromWhenItHasAMajority() {
        candidacy.reluctant(true);

        assertFalse(candidacy.mayStand(0, ElectionState.CANVASS, false));
        assertFalse(candidacy.mayStand(5_000, ElectionState.CANVASS, true));
        assertFalse(candidacy.mayStand(6_199, ElectionState.CANVASS, true));
        assertTrue(candidacy.mayStand(6_200, ElectionState.CANVASS, true));
        assertTrue(candidacy.mayStand(6_300, ElectionState.CANDIDATE_BALLOT, false));
        assertTrue(candidacy.mayStand(6_400, ElectionState.CANVASS, true));
        assertFalse(candidacy.mayStand(7_000, ElectionState.CLOSED, false));
        assertFalse(candidacy.mayStand(9_000, ElectionState.CANVASS, true));
    }

    @Test
    void shouldLeaveOnlyTheNextElectionToANamedSuccessor() {
        candidacy.prefer(false);

        assertFalse(candidacy.mayStand(0, ElectionState.CANVASS, true));
        assertTrue(candidacy.mayStand(1_200, ElectionState.CANVASS, true));
        assertTrue(candidacy.mayStand(2_000, ElectionState.CLOSED, false));
        assertTrue(candidacy.mayStand(3_000, ElectionState.CANVASS, true));
    }

    @Test
    void shouldNotDelayAMemberOnceAStepDownHasFailed() {
        candidacy.prefer(false);
        candidacy.withdrawPreference();

        assertTrue(candidacy.mayStand(0, ElectionState.CANVASS, true));
    }

    @Test
    void shouldNominateTheNamedSuccessorImmediately() {
        final Random delays = candidacy.nominations(new Random(1));
        assertNotEquals(0, delays.nextDouble());

        candidacy.prefer(true);

        assertEquals(0, delays.nextDouble());
    }
}
