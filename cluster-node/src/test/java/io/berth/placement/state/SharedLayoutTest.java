package io.berth.placement.state;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import java.util.Collections;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.Test;

/** All tables of a kind share one layout, whichever thread creates them. */
class SharedLayoutTest {
    private static final int THREADS = 4;
    private static final int TABLES = 20_000;

    @Test
    void shouldCreateTablesOnSeveralThreadsAtOnce() throws InterruptedException {
        final Callable<Void> create =
                () -> {
                    for (int i = 0; i < TABLES; i++) {
                        new HistogramTable();
                    }
                    return null;
                };
        final ExecutorService threads = Executors.newFixedThreadPool(THREADS);
        try {
            for (final Future<Void> one : threads.invokeAll(Collections.nCopies(THREADS, create))) {
                assertDoesNotThrow(() -> one.get());
            }
        } finally {
            threads.shutdownNow();
        }
    }
}
