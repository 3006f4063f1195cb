package io.berth.worker.sandbox;

import io.berth.worker.protocol.SandboxListener;
import java.util.List;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.Predicate;

/**
 * Brings what sandboxes say, from any thread, to the worker's thread, and wakes that where it waits
 * for something to do: a result would else lie here until it wakes by itself. As many wait as
 * sandboxes can say at a time.
 */
public final class NoticeQueue {
    /** May be added again once its delivery has begun. */
    abstract static class Notice {
        private Notice older;

        /**
         * @param gone told of a sandbox that is no more, before the listener is.
         */
        abstract void deliver(long nowNs, SandboxListener listener, LongConsumer gone);
    }

    private static final int MAX_PROBLEMS = 16;

    /** Those that were not handed over, linked from here. */
    private final AtomicReference<Notice> newest = new AtomicReference<>();

    private final ConcurrentLinkedQueue<StartProblem> problems = new ConcurrentLinkedQueue<>();
    private final Runnable taker;
    private final Consumer<String> log;

    /**
     * @param taker wakes the thread that drains.
     * @param log hears of each failed start.
     */
    NoticeQueue(final Runnable taker, final Consumer<String> log) {
        this.taker = taker;
        this.log = log;
    }

    boolean hasAny() {
        return newest.get() != null;
    }

    public void started(final long sandboxId) {
        add(
                new Notice() {
                    @Override
                    void deliver(
                            final long nowNs,
                            final SandboxListener listener,
                            final LongConsumer gone) {
                        listener.onSandboxStarted(nowNs, sandboxId);
                    }
                });
    }

    /** Why a sandbox did not start, also of one that ends as stopped. */
    public void problem(final SandboxSpec sandbox, final StartProblem problem) {
        log.accept(sandbox + " did not start: " + problem.text());
        if (problems.size() < MAX_PROBLEMS) {
            problems.add(problem);
        }
    }

    public void startFailed(final SandboxSpec sandbox, final StartProblem problem) {
        problem(sandbox, problem);
        add(
                new Notice() {
                    @Override
                    void deliver(
                            final long nowNs,
                            final SandboxListener listener,
                            final LongConsumer gone) {
                        gone.accept(sandbox.id());
                        listener.onSandboxStartFailed(nowNs, sandbox.id());
                    }
                });
    }

    public void stopped(final long sandboxId) {
        stopped(sandboxId, List.of());
    }

    /** Runs have ended with their sandbox: one notice, so that no run begins in between. */
    public void stopped(final long sandboxId, final List<Run> lastRuns) {
        add(
                new Notice() {
                    @Override
                    void deliver(
                            final long nowNs,
                            final SandboxListener listener,
                            final LongConsumer gone) {
                        lastRuns.forEach(run -> run.deliver(nowNs, listener, gone));
                        gone.accept(sandboxId);
                        listener.onSandboxStopped(nowNs, sandboxId);
                    }
                });
    }

    /** After {@link Run#end}. */
    public void runEnded(final Run run) {
        add(run);
    }

    /**
     * @param taker returns whether it took it; what it did not take comes again.
     */
    void drainProblems(final Predicate<StartProblem> taker) {
        while (!problems.isEmpty() && taker.test(problems.peek())) {
            problems.poll();
        }
    }

    void add(final Notice notice) {
        do {
            notice.older = newest.get();
        } while (!newest.compareAndSet(notice.older, notice));
        taker.run();
    }

    /**
     * @return the oldest of what is there, each linked to the next by {@link Notice#older}.
     */
    private Notice takeAll() {
        Notice first = null;
        Notice notice = newest.get() == null ? null : newest.getAndSet(null);
        while (notice != null) {
            final Notice next = notice.older;
            notice.older = first;
            first = notice;
            notice = next;
        }
        return first;
    }

    /**
     * On the worker's thread.
     *
     * @param gone told of each sandbox that is no more, before the listener is.
     * @return notices handed over.
     */
    int drain(final long nowNs, final SandboxListener listener, final LongConsumer gone) {
        int count = 0;
        Notice next = takeAll();
        while (next != null) {
            final Notice notice = next;
            next = notice.older;
            notice.older = null;
            count++;
            notice.deliver(nowNs, listener, gone);
        }
        return count;
    }
}
