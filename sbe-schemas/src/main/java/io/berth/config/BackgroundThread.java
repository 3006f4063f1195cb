package io.berth.config;

import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/** A daemon thread that works until it is closed. */
public final class BackgroundThread implements AutoCloseable {
    private final CountDownLatch stop = new CountDownLatch(1);
    private final Thread thread;
    private final long endLimitMs;

    /**
     * @param work done once; it asks {@link #pause} or {@link #isStopped} when to end.
     * @param endLimitMs how long {@link #close} waits for its end; 0: it does not wait.
     */
    public BackgroundThread(final String name, final long endLimitMs, final Runnable work) {
        this.endLimitMs = endLimitMs;
        thread = new Thread(work, name);
        thread.setDaemon(true);
    }

    /** Runs tasks in turn on a daemon thread that is there only while there are some. */
    public static Executor onDemand(final String name) {
        return new ThreadPoolExecutor(
                0,
                1,
                1,
                TimeUnit.SECONDS,
                new LinkedBlockingQueue<>(),
                work -> new BackgroundThread(name, 0, work).thread);
    }

    /** Begins the work. */
    public void start() {
        thread.start();
    }

    /**
     * Waits for so long, or until the work is to end.
     *
     * @return whether it is to end.
     */
    public boolean pause(final long milliseconds) {
        try {
            return stop.await(milliseconds, TimeUnit.MILLISECONDS);
        } catch (final InterruptedException ex) {
            Thread.currentThread().interrupt();
            return true;
        }
    }

    /** Whether the work is to end. */
    public boolean isStopped() {
        return stop.getCount() == 0;
    }

    @Override
    public void close() {
        stop.countDown();
        if (endLimitMs > 0) {
            join(thread, endLimitMs);
        }
    }

    /** Waits for the end of a thread, no longer than this and not when interrupted. */
    public static void join(final Thread thread, final long limitMs) {
        try {
            thread.join(limitMs);
        } catch (final InterruptedException ex) {
            Thread.currentThread().interrupt();
        }
    }
}
