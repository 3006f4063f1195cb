package io.berth.concurrent;

import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/** A daemon thread that works until it is closed. */
public final class BackgroundThread implements AutoCloseable {
    private final CountDownLatch stop = new CountDownLatch(1);
    private final Thread thread;
    private final long endLimitMs;

    /**
     * @param work runs once, and must return when {@link #pause} or {@link #isStopped} is true.
     * @param endLimitMs how long {@link #close} waits for the thread to exit; 0 means not at all.
     */
    public BackgroundThread(final String name, final long endLimitMs, final Runnable work) {
        this.endLimitMs = endLimitMs;
        thread = daemon(name, work);
    }

    public static Thread daemon(final String name, final Runnable work) {
        final Thread thread = new Thread(work, name);
        thread.setDaemon(true);
        return thread;
    }

    /** Returns a serial executor whose daemon thread exits when there are no tasks. */
    public static Executor onDemand(final String name) {
        return new ThreadPoolExecutor(
                0, 1, 1, TimeUnit.SECONDS, new LinkedBlockingQueue<>(), daemons(name));
    }

    /** Like {@link #onDemand}, but runs any number of tasks at once. */
    public static Executor onDemandInParallel(final String name) {
        return new ThreadPoolExecutor(
                0, Integer.MAX_VALUE, 1, TimeUnit.SECONDS, new SynchronousQueue<>(), daemons(name));
    }

    public static ThreadFactory daemons(final String name) {
        return work -> daemon(name, work);
    }

    public void start() {
        thread.start();
    }

    /** Sleeps for this long, or until closed or interrupted. Returns whether the work must stop. */
    public boolean pause(final long milliseconds) {
        try {
            return stop.await(milliseconds, TimeUnit.MILLISECONDS);
        } catch (final InterruptedException ex) {
            Thread.currentThread().interrupt();
            return true;
        }
    }

    /** Whether {@link #close} has been called. */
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

    /** Waits for a thread to exit, until the timeout or until the caller is interrupted. */
    public static void join(final Thread thread, final long limitMs) {
        try {
            thread.join(limitMs);
        } catch (final InterruptedException ex) {
            Thread.currentThread().interrupt();
        }
    }
}
