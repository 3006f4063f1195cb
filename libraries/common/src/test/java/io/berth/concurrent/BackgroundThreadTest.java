package io.berth.concurrent;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class BackgroundThreadTest {
    private final CountDownLatch ended = new CountDownLatch(1);
    private final BackgroundThread thread =
            new BackgroundThread("background", TimeUnit.MINUTES.toMillis(1), this::work);

    private void work() {
        while (!thread.pause(TimeUnit.MINUTES.toMillis(10))) {
            Thread.onSpinWait();
        }
        ended.countDown();
    }

    @Test
    void shouldEndItsPauseAndWaitForItsEndWhenClosed() {
        thread.start();
        assertFalse(thread.isStopped());
        thread.close();
        assertTrue(thread.isStopped());
        assertEquals(0, ended.getCount(), "the work has ended");
    }

    @Test
    void shouldRunTasksInParallelOnThreadsThatSoonExit() throws Exception {
        final Executor threads = BackgroundThread.onDemandInParallel("parallel");
        final CompletableFuture<Thread> second = new CompletableFuture<>();
        final CompletableFuture<Thread> first =
                CompletableFuture.supplyAsync(second::join, threads);
        threads.execute(() -> second.complete(Thread.currentThread()));

        final Thread idle = first.get(30, TimeUnit.SECONDS);
        idle.join(TimeUnit.SECONDS.toMillis(30));

        assertFalse(idle.isAlive());
    }

    @Test
    void shouldNotWaitWhenInterrupted() {
        Thread.currentThread().interrupt();
        assertTrue(thread.pause(TimeUnit.MINUTES.toMillis(10)));
        assertTrue(Thread.interrupted(), "the interrupt is passed on");
    }
}
