package io.berth.node.aeron;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

class ElectionWatchTest {
    private static final long LIMIT = 15;

    private final ElectionWatch watch = new ElectionWatch(LIMIT);

    @Test
    void shouldFindAFollowerThatWaitsForALeaderWhichHasGivenUp() {
        assertFalse(watch.isStuck(0, "FOLLOWER_REPLAY", 0, 0));
        assertFalse(watch.isStuck(LIMIT / 3, "FOLLOWER_REPLAY", 0, 0));
        assertTrue(watch.isStuck(LIMIT / 3 + 1, "FOLLOWER_REPLAY", 0, 0));
    }

    @Test
    void shouldGiveALeaderTimeUntilTheFollowerThatItWaitsForIsBack() {
        assertFalse(watch.isStuck(0, "LEADER_READY", 0, 0));
        assertFalse(watch.isStuck(LIMIT, "LEADER_READY", 0, 0));
        assertTrue(watch.isStuck(LIMIT + 1, "LEADER_READY", 0, 0));
    }

    @Test
    void shouldLetAReplayTakeItsTimeWhileItMoves() {
        for (long now = 0; now < 100 * LIMIT; now++) {
            assertFalse(watch.isStuck(now, "FOLLOWER_REPLAY", now * 32, 0));
        }
    }

    @Test
    void shouldLetAReplayWaitForASlowServiceThatStillAppliesEntries() {
        for (long now = 0; now < 100 * LIMIT; now++) {
            assertFalse(watch.isStuck(now, "FOLLOWER_REPLAY", 2 << 20, now));
        }
    }

    @Test
    void shouldLetANodeWithoutAMajorityCanvassForEver() {
        for (long now = 0; now < 100 * LIMIT; now++) {
            assertFalse(watch.isStuck(now, "CANVASS", 4_096, 0));
        }
    }

    @Test
    void shouldFindANodeThatJoinsItsLeaderAgainAndAgainInVain() {
        long now = 0;
        while (!watch.isStuck(now, "FOLLOWER_CATCHUP_AWAIT", 768, 0)) {
            assertFalse(watch.isStuck(++now, "CANVASS", 512, 0), "tries again");
            assertTrue(++now <= 4 * LIMIT + 2, "no end");
        }
        assertTrue(now > 4 * LIMIT);
        assertEquals(4 * LIMIT, watch.limitNs());
    }

    @Test
    void shouldLetANodeJoinThatCatchesUpOrHadNoLeader() {
        for (long now = 0; now < 10 * LIMIT; now++) {
            assertFalse(watch.isStuck(now, "FOLLOWER_CATCHUP", now * 32, 0));
        }
        for (long now = 10 * LIMIT; now < 20 * LIMIT; now++) {
            assertFalse(watch.isStuck(now, "CANVASS", 9_999, 0));
        }
        assertFalse(watch.isStuck(20 * LIMIT, "FOLLOWER_LOG_AWAIT", 0, 0));
    }

    @Test
    void shouldCountAnewInEachState() {
        assertFalse(watch.isStuck(0, "LEADER_REPLAY", 0, 0));
        assertFalse(watch.isStuck(LIMIT, "LEADER_READY", 0, 0));
        assertFalse(watch.isStuck(2 * LIMIT, "LEADER_READY", 0, 0));
        assertTrue(watch.isStuck(2 * LIMIT + 1, "LEADER_READY", 0, 0));
    }

    @Test
    void shouldLeaveANodeAloneThatLeadsOrFollows() {
        assertFalse(watch.isStuck(0, "CLOSED", 64, 0));
        assertFalse(watch.isStuck(100 * LIMIT, "CLOSED", 64, 0));
    }
}
