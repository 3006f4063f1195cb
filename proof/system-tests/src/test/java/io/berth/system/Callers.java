package io.berth.system;

import static java.util.concurrent.CompletableFuture.runAsync;

import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/** Repeats calls in the background, each on its own thread. Closing throws if one has failed. */
public final class Callers implements AutoCloseable {
    private final List<CompletableFuture<Void>> threads;
    private volatile boolean isOver;

    /** Each thread pauses for this many milliseconds after each call. */
    public Callers(final int pauseMs, final List<Runnable> calls) {
        final Executor newThread = task -> new Thread(task).start();
        threads =
                calls.stream()
                        .map(call -> runAsync(() -> repeat(call, pauseMs), newThread))
                        .toList();
    }

    /** Repeats one call on this many threads, without a pause. */
    public static Callers of(final int threads, final Runnable call) {
        return new Callers(0, Collections.nCopies(threads, call));
    }

    private void repeat(final Runnable call, final int pauseMs) {
        while (!isOver) {
            call.run();
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(pauseMs));
        }
    }

    @Override
    public void close() {
        isOver = true;
        CompletableFuture.allOf(threads.toArray(CompletableFuture[]::new)).join();
    }
}
