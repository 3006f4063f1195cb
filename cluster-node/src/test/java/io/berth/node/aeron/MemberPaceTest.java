package io.berth.node.aeron;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** With a heartbeat every 50 ms. */
class MemberPaceTest {
    private final MemberPace pace = new MemberPace(ms(50), false);

    @Test
    void shouldLetASoleMemberSleepUnlessASessionIsOpening() {
        final MemberPace sole = new MemberPace(ms(50), true);
        assertEquals(ms(100), sole.longestWaitNs(ms(1_000), true, 0));
        sole.onNewcomer(ms(1_000));
        assertEquals(ms(25), sole.longestWaitNs(ms(1_000), true, 0));
    }

    @Test
    void shouldHaveAFollowerWaitForTheNextHeartbeatAndNotWakeBeforeIt() {
        pace.onMember(ms(1_000));

        assertTrue(wait(1_000, false, 0) > 51, "as long as heartbeats are on time");
        assertTrue(wait(1_000, false, 0) <= 75);
    }

    @Test
    void shouldHaveAFollowerLookTwiceAnIntervalOnceAHeartbeatIsLate() {
        pace.onMember(ms(1_000));

        for (int now = 1_075; now < 1_600; now += 25) {
            assertEquals(25, wait(now, false, 0));
        }
    }

    @Test
    void shouldHaveALeaderWakeWhenItsHeartbeatIsDue() {
        pace.onMember(ms(1_000));
        assertEquals(51, wait(1_000, true, 0));

        assertEquals(31, wait(1_020, true, 0), "woken for something else");
        pace.onMember(ms(1_051));
        assertEquals(51, wait(1_051, true, 0), "it was sent");
    }

    @Test
    void shouldCountALeadersHeartbeatFromWhenTheLogMovedLast() {
        pace.onMember(ms(1_000));
        wait(1_000, true, 64);

        assertEquals(51, wait(1_020, true, 128));
    }

    @Test
    void shouldHaveALeaderWithoutFollowersLookTwiceAnInterval() {
        pace.onMember(ms(1_000));

        assertEquals(25, wait(1_080, true, 0));
    }

    @Test
    void shouldLookOftenerWhileASessionMayBeOpened() {
        pace.onMember(ms(1_000));
        pace.onNewcomer(ms(1_000));
        assertEquals(25, wait(1_001, true, 0));
        assertEquals(25, wait(1_001, false, 0));

        pace.onMember(ms(2_000));
        assertTrue(wait(2_000, false, 0) > 51);
    }

    @Test
    void shouldLookTwiceAnIntervalBeforeItHasHeardAnyone() {
        assertEquals(25, wait(1_000, false, 0));
        assertEquals(25, wait(1_000, true, 0));
    }

    private long wait(final long nowMs, final boolean leads, final long position) {
        return TimeUnit.NANOSECONDS.toMillis(pace.longestWaitNs(ms(nowMs), leads, position));
    }

    private static long ms(final long milliseconds) {
        return TimeUnit.MILLISECONDS.toNanos(milliseconds);
    }
}
