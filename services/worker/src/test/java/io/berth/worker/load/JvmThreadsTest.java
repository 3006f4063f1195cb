package io.berth.worker.load;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class JvmThreadsTest {
    private static final long WORK_NS = 10_000_000;

    private final ThreadMXBean jvm = ManagementFactory.getThreadMXBean();
    private final ThreadGroup group = new ThreadGroup("function");
    private final JvmThreads threads = new JvmThreads(group);

    @Test
    void shouldCountEachThreadOnceFromItsStart() throws ExecutionException, InterruptedException {
        final ExecutorService first = newThread();
        final ExecutorService second = newThread();
        try {
            assertEquals(0, threads.takeNs());
            final long firstId = first.submit(this::compute).get();
            long totalNs = threads.takeNs();
            first.submit(this::compute).get();
            totalNs += threads.takeNs();
            final long secondId = second.submit(this::compute).get();
            totalNs += threads.takeNs();

            assertTrue(totalNs >= 3 * WORK_NS, totalNs + " ns");
            assertTrue(
                    totalNs <= jvm.getThreadCpuTime(firstId) + jvm.getThreadCpuTime(secondId),
                    totalNs + " ns");
        } finally {
            first.shutdownNow();
            second.shutdownNow();
        }
    }

    /** The thread starts with its first task. */
    private ExecutorService newThread() {
        return Executors.newSingleThreadExecutor(task -> new Thread(group, task));
    }

    /** Returns the ID of the thread that has computed. */
    private long compute() {
        final long endNs = jvm.getCurrentThreadCpuTime() + WORK_NS;
        while (jvm.getCurrentThreadCpuTime() < endNs) {
            Thread.onSpinWait();
        }
        return Thread.currentThread().getId();
    }
}
