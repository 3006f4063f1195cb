package io.berth.worker.sandbox;

import java.util.Queue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import org.agrona.concurrent.ManyToManyConcurrentArrayQueue;

/**
 * A group of in-process runs that each take less time than waking a thread. The worker wakes one of
 * their threads, each thread wakes the next after its run, and the last one wakes the worker.
 * Otherwise every run would preempt the worker, and every result would wake it.
 *
 * <p>A handler may block after all, so the worker dissolves the group after {@link #LIFETIME_NS}.
 */
final class Relay {
    static final long LIFETIME_NS = 2_000_000;

    /**
     * The worker's longest wait while a group is pending. It could not watch its sockets in a
     * shorter one.
     */
    static final long CHECK_NS = 1_000_000;

    /**
     * In a group of this size, a thread's next run is likely to arrive while the other threads have
     * their turns.
     */
    private static final int CROWD = 8;

    static final int CAPACITY = 256;

    private final NoticeQueue notices;
    private final Queue<Run> unwoken = new ManyToManyConcurrentArrayQueue<>(CAPACITY);
    private final AtomicInteger notBegun = new AtomicInteger();
    private final Run[] added = new Run[CAPACITY];
    private volatile boolean isDissolved;
    private volatile boolean isCrowded;
    private int runs;
    private int started;
    private long startedNs;

    Relay(final NoticeQueue notices) {
        this.notices = notices;
    }

    // ---- the worker's thread

    /** Adds a run, before its thread can see it. Returns false if the group is full. */
    boolean add(final Run run, final Thread thread) {
        if (runs == CAPACITY) {
            return false;
        }
        if (++runs == CROWD) {
            isCrowded = true;
        }
        notBegun.incrementAndGet();
        added[runs - 1] = run;
        run.relay = this;
        run.sleeper = thread;
        return true;
    }

    /**
     * Starts to wake the threads that were added since the last turn, which can all see their runs
     * by now.
     */
    void start(final long nowNs) {
        if (started == 0) {
            startedNs = nowNs;
        }
        while (started < runs) {
            if (!unwoken.offer(added[started])) {
                LockSupport.unpark(added[started].sleeper);
            }
            added[started++] = null;
        }
        wakeNext();
    }

    /**
     * Returns the group for further runs. If this one is too old, it is dissolved, and the caller
     * must then drain the notices.
     */
    Relay renew(final long nowNs) {
        if (runs == 0) {
            return this;
        }
        if (!isPending()) {
            unwoken.clear();
            runs = 0;
            started = 0;
            isCrowded = false;
            return this;
        }
        if (nowNs - startedNs < LIFETIME_NS) {
            return this;
        }
        isDissolved = true;
        while (!unwoken.isEmpty()) {
            wakeNext();
        }
        return new Relay(notices);
    }

    // ---- any thread

    /** Whether a run or a result may be waiting for another thread of the group. */
    boolean isPending() {
        return !isDissolved && notBegun.get() > 0;
    }

    boolean isCrowded() {
        return isCrowded;
    }

    /**
     * Skips threads that have found their runs by themselves, since they may have ended them
     * already.
     */
    private void wakeNext() {
        for (Run run = unwoken.poll(); run != null; run = unwoken.poll()) {
            final Thread sleeper = run.sleeper;
            if (sleeper != null) {
                LockSupport.unpark(sleeper);
                return;
            }
        }
    }

    // ---- the threads of the runs

    /**
     * The last run releases the earlier results before it begins, because the worker sets no timer
     * for it.
     */
    void onBegin(final Run run) {
        run.sleeper = null;
        if (notBegun.decrementAndGet() == 0 && notices.hasAny()) {
            notices.wakeWorker();
        }
    }

    void onEnd(final Run run) {
        notices.addQuietly(run);
        if (!isPending()) {
            notices.wakeWorker();
        }
        wakeNext();
    }
}
