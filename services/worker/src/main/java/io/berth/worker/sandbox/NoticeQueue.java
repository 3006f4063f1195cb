package io.berth.worker.sandbox;

import io.berth.worker.protocol.SandboxListener;
import java.util.List;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.Predicate;
import org.agrona.concurrent.NanoClock;

/**
 * Passes sandbox events from any thread to the worker's thread, and wakes that thread so that
 * results are not delayed. Its size is bounded only by the number of sandboxes and runs.
 */
public final class NoticeQueue {
    /** A queued event. It may be added again once its delivery has started. */
    abstract static class Notice {
        private Notice older;

        /**
         * @param gone receives the ID of a sandbox that has stopped, before the listener does.
         */
        abstract void deliver(long nowNs, SandboxListener listener, LongConsumer gone);
    }

    private static final int MAX_PROBLEMS = 16;

    /** The head of the linked list of undelivered notices, newest first. */
    private final AtomicReference<Notice> newest = new AtomicReference<>();

    private final ConcurrentLinkedQueue<StartProblem> problems = new ConcurrentLinkedQueue<>();
    private final Runnable taker;
    private final Consumer<String> log;

    /**
     * @param taker wakes the thread that drains this queue.
     * @param log receives a line for each failed start, and for each server that recovers.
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

    /** Reports why a sandbox did not start, even if the sandbox is then reported as stopped. */
    public void problem(final SandboxSpec sandbox, final StartProblem problem) {
        log.accept(sandbox + " did not start: " + problem.text());
        keep(problem);
    }

    /** Reports that a seat did not start because of its server, which the problem names. */
    public void serverFailed(final SandboxSpec seat, final StartProblem problem) {
        log.accept("warning: " + seat.name() + ": " + problem.text());
        keep(problem);
        startFailed(seat);
    }

    public void serverRecovered(final SandboxSpec seat, final String url) {
        log.accept(seat.name() + ": server " + url + " is healthy again");
    }

    private void keep(final StartProblem problem) {
        if (problems.size() < MAX_PROBLEMS) {
            problems.add(problem);
        }
    }

    public void startFailed(final SandboxSpec sandbox, final StartProblem problem) {
        problem(sandbox, problem);
        startFailed(sandbox);
    }

    /** Reports a failed start whose reason is known already. */
    public void startFailed(final SandboxSpec sandbox) {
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

    /** Reports that a sandbox is shutting down and can take no further run. */
    public void ending(final long sandboxId) {
        ending(sandboxId, () -> {});
    }

    /**
     * {@code then} runs on the worker's thread, after the last run has been passed to the sandbox.
     */
    public void ending(final long sandboxId, final Runnable then) {
        add(
                new Notice() {
                    @Override
                    void deliver(
                            final long nowNs,
                            final SandboxListener listener,
                            final LongConsumer gone) {
                        listener.onSandboxEnding(sandboxId);
                        then.run();
                    }
                });
    }

    /** Reports that the seat's server returns only errors. */
    public void serverErrs(final long sandboxId, final boolean hasRespondedWell) {
        add(
                new Notice() {
                    @Override
                    void deliver(
                            final long nowNs,
                            final SandboxListener listener,
                            final LongConsumer gone) {
                        listener.onServerErrs(sandboxId, hasRespondedWell);
                    }
                });
    }

    public void stopped(final long sandboxId) {
        stopped(sandboxId, List.of());
    }

    /** Reports a stop and the last runs in one notice, so that no run starts in between. */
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

    /** Reports the outcome of a run that finishes later. Must be called after {@link Run#end}. */
    public void runAnswered(final Run run) {
        add(
                new Notice() {
                    @Override
                    void deliver(
                            final long nowNs,
                            final SandboxListener listener,
                            final LongConsumer gone) {
                        run.answer(nowNs, listener);
                    }
                });
    }

    /** Reports that a run that was sent ahead will never begin, nor will those behind it. */
    public void leftOut(final Run run) {
        add(
                new Notice() {
                    @Override
                    void deliver(
                            final long nowNs,
                            final SandboxListener listener,
                            final LongConsumer gone) {
                        listener.onRunLeftOut(run.sandboxId, run.ticket());
                    }
                });
    }

    /** Reports a finished run. Must be called after {@link Run#end}. */
    public void runEnded(final Run run) {
        add(run);
    }

    /**
     * @param taker returns whether it accepted the problem; otherwise it is offered again later.
     */
    void drainProblems(final Predicate<StartProblem> taker) {
        while (!problems.isEmpty() && taker.test(problems.peek())) {
            problems.poll();
        }
    }

    void add(final Notice notice) {
        addQuietly(notice);
        wakeWorker();
    }

    void wakeWorker() {
        taker.run();
    }

    /** Adds a notice for the worker's next turn, without asking for one. */
    void addQuietly(final Notice notice) {
        do {
            notice.older = newest.get();
        } while (!newest.compareAndSet(notice.older, notice));
    }

    /** Removes all notices and returns the oldest, with the links reversed to run oldest first. */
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
     * Delivers all queued notices and returns their number. Worker thread only.
     *
     * @param clock is read for each notice, since a run may have ended after the turn began.
     * @param gone receives the ID of each sandbox that has stopped, before the listener does.
     */
    int drain(final NanoClock clock, final SandboxListener listener, final LongConsumer gone) {
        int count = 0;
        Notice next = takeAll();
        while (next != null) {
            final Notice notice = next;
            next = notice.older;
            notice.older = null;
            count++;
            notice.deliver(clock.nanoTime(), listener, gone);
        }
        return count;
    }
}
