package io.berth.worker;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class WorkerCallPathTest {
    @Test
    void shouldRunCallsUnderSuccessiveBookingsAndEndItsThreads() throws Exception {
        final List<Thread> threads;
        try (WorkerCallPath path = new WorkerCallPath()) {
            for (int slice = 0; slice < 5; slice++) {
                assertTrue(path.callFor(TimeUnit.MILLISECONDS.toNanos(150)) > 0);
            }
            threads =
                    Thread.getAllStackTraces().keySet().stream()
                            .filter(thread -> thread.getName().startsWith("berth-warm-up"))
                            .toList();
        }

        assertEquals(4, threads.size());
        for (final Thread thread : threads) {
            thread.join();
        }
    }
}
