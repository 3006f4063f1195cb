package io.berth.transport;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class ClockWatchTest {
    private final List<String> log = new ArrayList<>();
    private long machineMs = 1_000_000;
    private long steadyMs = 5_000;

    @Test
    void shouldSayOnceByHowMuchTheClockWasSet() {
        final ClockWatch watch = new ClockWatch(() -> machineMs, () -> steadyMs);
        pass(10_000, 0);
        watch.look(log::add);
        pass(500, 30_000);
        watch.look(log::add);
        watch.look(log::add);
        pass(500, -1_500);
        watch.look(log::add);
        pass(500, 20);
        watch.look(log::add);
        assertEquals(
                List.of("the system clock jumped by +30 s", "the system clock jumped by -1.5 s"),
                log);
    }

    private void pass(final long milliseconds, final long stepMs) {
        steadyMs += milliseconds;
        machineMs += milliseconds + stepMs;
    }
}
