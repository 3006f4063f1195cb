package io.berth.node.aeron;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.aeron.cluster.ElectionState;
import io.aeron.cluster.service.ClusterClock;
import io.berth.node.member.FailoverProfile;
import io.berth.node.member.FailoverTimings;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PatientClockTest {
    private static final FailoverTimings TIMINGS = FailoverTimings.of(FailoverProfile.DEFAULT);
    private static final long HEARTBEAT_NS = TIMINGS.heartbeatIntervalNs();

    private long nowNs = TimeUnit.DAYS.toNanos(1);
    private ElectionState state = ElectionState.CLOSED;
    private final PatientClock clock = new PatientClock(new SetClock(), TIMINGS, () -> state);

    @ParameterizedTest
    @CsvSource({
        "INIT, CANVASS",
        "NOMINATE, CANDIDATE_BALLOT",
        "FOLLOWER_LOG_INIT, FOLLOWER_LOG_AWAIT",
        "FOLLOWER_CATCHUP_INIT, FOLLOWER_CATCHUP_AWAIT"
    })
    void shouldNotCountAPauseAgainstATimeoutThatBeginsAfterIt(
            final ElectionState begins, final ElectionState waits) {
        nowNs += 20 * TIMINGS.heartbeatTimeoutNs();
        clock.time();
        state = begins;
        final long beganNs = clock.time();
        state = waits;

        for (int heartbeats = 1; heartbeats <= 3; heartbeats++) {
            nowNs += HEARTBEAT_NS;
            assertEquals(heartbeats * HEARTBEAT_NS, clock.time() - beganNs);
        }
    }

    @Test
    void shouldTellTheTimeWhileCyclesAreShort() {
        for (int i = 0; i < 100; i++) {
            nowNs += TIMINGS.heartbeatTimeoutNs() / 2;
            assertEquals(nowNs, clock.time());
        }
    }

    @Test
    void shouldCountAPauseAsOneHeartbeatUntilTheOthersCanHaveBeenHeard() {
        final long beforeNs = clock.time();
        nowNs += 20 * TIMINGS.heartbeatTimeoutNs();

        assertEquals(beforeNs + HEARTBEAT_NS, clock.time());
        nowNs += HEARTBEAT_NS;
        assertEquals(beforeNs + 2 * HEARTBEAT_NS, clock.time());
        nowNs += HEARTBEAT_NS;
        assertEquals(nowNs, clock.time());
    }

    @Test
    void shouldNeverGoBackWherePausesFollowEachOther() {
        long lastNs = clock.time();
        for (int i = 0; i < 50; i++) {
            nowNs += i % 3 == 0 ? HEARTBEAT_NS / 2 : TIMINGS.heartbeatTimeoutNs() * (i % 5);
            final long timeNs = clock.time();
            assertTrue(timeNs >= lastNs);
            lastNs = timeNs;
        }
    }

    private final class SetClock implements ClusterClock {
        @Override
        public TimeUnit timeUnit() {
            return TimeUnit.NANOSECONDS;
        }

        @Override
        public long time() {
            return nowNs;
        }
    }
}
