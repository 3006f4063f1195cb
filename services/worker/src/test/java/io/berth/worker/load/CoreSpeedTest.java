package io.berth.worker.load;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayDeque;
import java.util.Queue;
import org.junit.jupiter.api.Test;

class CoreSpeedTest {
    private final Queue<Long> outliers = new ArrayDeque<>();
    private long workNs = CoreSpeed.REFERENCE_NS;
    private long nowNs;
    private final CoreSpeed speed =
            new CoreSpeed(() -> outliers.isEmpty() ? workNs : outliers.remove());

    @Test
    void shouldCorrectASlowStartWithinOneInterval() {
        pass(CoreSpeed.MIN_MEASUREMENTS - 1);
        assertEquals(0, speed.value());
        pass(CoreSpeed.FIRST_MEASUREMENTS);
        workNs /= 2;
        assertEquals(1_000, speed.value());

        pass(1);
        assertEquals(2_000, speed.value());
        workNs /= 2;
        speed.update(nowNs + CoreSpeed.INTERVAL_NS - 1);
        assertEquals(2_000, speed.value());
    }

    @Test
    void shouldIgnoreSlowPhasesAndASingleFastResult() {
        pass(1);
        workNs *= 2;
        outliers.add(1L);
        pass(1_000);
        assertEquals(1_000, speed.value());
    }

    @Test
    void shouldStayWithinItsRange() {
        for (final long[] pair : new long[][] {{0, 0}, {1L << 60, 1}, {1, CoreSpeed.MAX}}) {
            workNs = pair[0];
            pass(CoreSpeed.MIN_MEASUREMENTS);
            assertEquals(pair[1], speed.value());
        }
    }

    @Test
    void shouldTimeRealWork() {
        assertTrue(new CoreSpeed.Compression().getAsLong() > CoreSpeed.REFERENCE_NS / 65);
    }

    private void pass(final int intervals) {
        for (int i = 0; i < intervals; i++) {
            nowNs += CoreSpeed.INTERVAL_NS;
            speed.update(nowNs);
        }
    }
}
