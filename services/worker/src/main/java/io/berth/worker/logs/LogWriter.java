package io.berth.worker.logs;

import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Runs the writes of all function logs, so that no thread that serves calls waits for the disk. It
 * also bounds the memory of the lines that wait. Thread safe.
 */
public final class LogWriter {
    static final long MAX_PENDING_BYTES = 24 << 20;

    private static final long DELAY_MS = 50;

    private final Executor delayed;
    private final Executor immediate;
    private final AtomicLong pendingBytes = new AtomicLong();

    public LogWriter(final Executor delayed, final Executor immediate) {
        this.delayed = delayed;
        this.immediate = immediate;
    }

    /** The thread must not belong to the function that happens to print first. */
    static LogWriter onOwnThread() {
        final ThreadGroup group = Thread.currentThread().getThreadGroup();
        final ScheduledExecutorService executor =
                Executors.newSingleThreadScheduledExecutor(
                        work -> {
                            final Thread thread =
                                    new Thread(group, work, "berth-log-writer", 0, false);
                            thread.setContextClassLoader(null);
                            thread.setDaemon(true);
                            return thread;
                        });
        return on(executor);
    }

    static LogWriter on(final ScheduledExecutorService executor) {
        return new LogWriter(
                work -> executor.schedule(work, DELAY_MS, TimeUnit.MILLISECONDS), executor);
    }

    /** Runs the task after a short delay, in which more lines can gather. */
    void soon(final Runnable task) {
        delayed.execute(task);
    }

    void now(final Runnable task) {
        immediate.execute(task);
    }

    /** Adds bytes that wait to be written, or subtracts those that have been written. */
    void countPending(final long bytes) {
        pendingBytes.addAndGet(bytes);
    }

    boolean isOverloaded() {
        return pendingBytes.get() > MAX_PENDING_BYTES;
    }
}
