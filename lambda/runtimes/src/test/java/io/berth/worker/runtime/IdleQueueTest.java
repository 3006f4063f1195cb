package io.berth.worker.runtime;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

class IdleQueueTest {
    private final List<Runnable> queued = new ArrayList<>();
    private final List<String> done = new ArrayList<>();

    @Test
    void shouldDropWorkThatHasNotBegunWhenItStops() {
        final IdleQueue queue = new IdleQueue(queued::add, waitedNs -> true);
        queue.execute(() -> done.add("first"));
        queue.execute(() -> done.add("second"));

        queued.get(0).run();
        queue.stop();
        queued.get(1).run();

        assertEquals(List.of("first"), done);
    }

    @Test
    void shouldWaitForTheRunningPiece() throws Exception {
        final IdleQueue queue = new IdleQueue(work -> new Thread(work).start(), waitedNs -> true);
        final Thread closer = Thread.currentThread();
        final CompletableFuture<Void> begun = new CompletableFuture<>();
        final AtomicBoolean isOver = new AtomicBoolean();
        final long deadlineNs = System.nanoTime() + TimeUnit.SECONDS.toNanos(30);
        queue.execute(
                () -> {
                    begun.complete(null);
                    while (!(queue.isStopped() && closer.getState() == Thread.State.TIMED_WAITING)
                            && System.nanoTime() - deadlineNs < 0) {
                        Thread.yield();
                    }
                    isOver.set(true);
                });
        begun.get(30, TimeUnit.SECONDS);
        assertFalse(isOver.get());

        queue.stop();
        queue.awaitEnd();

        assertTrue(isOver.get());
    }
}
