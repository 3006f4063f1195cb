package io.berth.worker;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Timeout(60)
class WorkerCallPathTest {
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldRunCallsUnderSuccessiveBookingsAndEndItsThreads(final boolean isShared)
            throws Exception {
        final List<Thread> threads;
        try (WorkerCallPath path = new WorkerCallPath(isShared)) {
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
