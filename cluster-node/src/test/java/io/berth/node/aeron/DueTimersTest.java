package io.berth.node.aeron;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.aeron.cluster.TimerService;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class DueTimersTest {
    private boolean takesTimers = true;
    private final DueTimers due = new DueTimers();
    private final TimerService timers = due.newInstance(TimeUnit.NANOSECONDS, timer -> takesTimers);

    @Test
    void shouldTellWhenTheNextTimerIsDue() {
        assertEquals(Long.MAX_VALUE, due.nextDeadline());
        timers.scheduleTimerForCorrelationId(1, 300);
        timers.scheduleTimerForCorrelationId(2, 200);
        assertEquals(200, due.nextDeadline());

        assertEquals(1, timers.poll(250));
        assertEquals(300, due.nextDeadline());
        timers.cancelTimerByCorrelationId(1);

        assertEquals(Long.MAX_VALUE, due.nextDeadline());
    }

    @Test
    void shouldKeepATimerThatTheLogDidNotTake() {
        timers.scheduleTimerForCorrelationId(1, 300);
        takesTimers = false;
        timers.poll(400);

        assertEquals(300, due.nextDeadline());
    }
}
