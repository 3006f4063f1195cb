package io.berth.node.aeron;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.aeron.cluster.TimerService;
import io.aeron.cluster.service.ClusterClock;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class DatedClockTest {
    private static final long SECOND = TimeUnit.SECONDS.toNanos(1);
    private static final long DAY = TimeUnit.DAYS.toNanos(1);

    private long steadyNs = 1_000 * DAY;
    private long aheadNs;
    private final ClusterClock steady = () -> steadyNs;
    private final DatedClock clock = new DatedClock(steady, () -> aheadNs);

    @ParameterizedTest
    @ValueSource(longs = {30, -30})
    void shouldDateEntriesByTheSystemClockAndKeepTimeoutsSteady(final long days) {
        assertEquals(steadyNs, cycle());

        aheadNs = days * DAY;
        steadyNs += SECOND;

        assertEquals(steadyNs + days * DAY, cycle());
        assertEquals(steadyNs, clock.endCycle(clock.time()));
    }

    @Test
    void shouldIgnoreASmallCorrection() {
        aheadNs = SECOND / 4;
        assertEquals(steadyNs, cycle());
    }

    @Test
    void shouldFollowOneStepAMinute() {
        aheadNs = DAY;
        cycle();
        aheadNs = 0;

        steadyNs += 59 * SECOND;
        assertEquals(steadyNs + DAY, cycle());
        steadyNs += SECOND;
        assertEquals(steadyNs, cycle());
    }

    @Test
    void shouldFireATimerAlthoughTheClockWasSetBack() {
        final List<Long> fired = new ArrayList<>();
        final TimerService timers = new DueTimers().newInstance(TimeUnit.NANOSECONDS, fired::add);
        timers.scheduleTimerForCorrelationId(7, steadyNs + SECOND / 2);
        aheadNs = -DAY;

        timers.poll(cycle());
        assertEquals(List.of(), fired);
        steadyNs += SECOND;
        timers.poll(cycle());

        assertEquals(List.of(7L), fired);
    }

    /** Runs a duty cycle, and returns the next one's timestamp. */
    private long cycle() {
        assertEquals(steadyNs, clock.endCycle(clock.time()));
        return clock.time();
    }
}
