package io.berth.worker.runtime;

import io.berth.concurrent.BackgroundThread;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.LockSupport;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.LongPredicate;

/**
 * Runs background work one piece at a time, each a second after the start that asked for it and
 * when a core is idle. A busy host gains most from compiled code, so no piece waits for long.
 */
final class IdleQueue implements Executor {
    private static final long DELAY_NS = TimeUnit.SECONDS.toNanos(1);
    private static final long MAX_DELAY_NS = TimeUnit.SECONDS.toNanos(5);
    private static final long POLL_NS = TimeUnit.MILLISECONDS.toNanos(100);
    private static final Path LOAD = Path.of("/proc/loadavg");

    private final Executor thread;
    private final LongPredicate isDue;
    private final Lock running = new ReentrantLock();
    private volatile boolean isStopped;

    IdleQueue() {
        this(BackgroundThread.onDemand("berth-compiler"), IdleQueue::isDue);
    }

    /**
     * @param isDue tells whether a piece may run after it has waited that many nanoseconds.
     */
    IdleQueue(final Executor thread, final LongPredicate isDue) {
        this.thread = thread;
        this.isDue = isDue;
    }

    @Override
    public void execute(final Runnable work) {
        final long askedNs = System.nanoTime();
        thread.execute(
                () -> {
                    while (!isStopped && !isDue.test(System.nanoTime() - askedNs)) {
                        LockSupport.parkNanos(POLL_NS);
                    }
                    runUnlessStopped(work);
                });
    }

    private void runUnlessStopped(final Runnable work) {
        running.lock();
        try {
            if (!isStopped) {
                work.run();
            }
        } finally {
            running.unlock();
        }
    }

    /** Drops all work that has not begun, now and later. */
    void stop() {
        isStopped = true;
    }

    boolean isStopped() {
        return isStopped;
    }

    /** Waits a few seconds at most for the piece that was running when the queue stopped. */
    void awaitEnd() {
        try {
            if (running.tryLock(MAX_DELAY_NS, TimeUnit.NANOSECONDS)) {
                running.unlock();
            }
        } catch (final InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
    }

    private static boolean isDue(final long waitedNs) {
        return waitedNs >= MAX_DELAY_NS || waitedNs >= DELAY_NS && hasIdleCore();
    }

    /** The fourth field counts the runnable threads, including this one. */
    private static boolean hasIdleCore() {
        try {
            final int runnable = Integer.parseInt(Files.readString(LOAD).split("[ /]")[3]);
            return runnable <= Runtime.getRuntime().availableProcessors();
        } catch (final IOException | RuntimeException notLinux) {
            return true;
        }
    }
}
