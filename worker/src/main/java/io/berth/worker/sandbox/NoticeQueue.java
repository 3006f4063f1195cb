package io.berth.worker.sandbox;

import io.berth.worker.protocol.SandboxListener;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.LongConsumer;
import java.util.function.Predicate;

/**
 * Brings what sandboxes say, from any thread, to the worker's thread, and wakes that where it waits
 * for something to do: a result would else lie here until it wakes by itself. As many wait as
 * sandboxes can say at a time.
 */
final class NoticeQueue {
    private enum Kind {
        STARTED,
        START_FAILED,
        STOPPED,
        RUN_ENDED,
        LAST_RUN_ENDED
    }

    /** May be used again when it was handed over. */
    static final class Notice {
        private Kind kind;
        private long sandboxId;
        private int sandboxSlot;
        private long token;
        private boolean returned;
        private byte[] result;
        private Notice older;
    }

    private static final int MAX_PROBLEMS = 16;

    /** Those that were not handed over, linked from here. */
    private final AtomicReference<Notice> newest = new AtomicReference<>();

    private final ConcurrentLinkedQueue<StartProblem> problems = new ConcurrentLinkedQueue<>();
    private final Runnable taker;

    /**
     * @param taker wakes the thread that drains.
     */
    NoticeQueue(final Runnable taker) {
        this.taker = taker;
    }

    boolean hasAny() {
        return newest.get() != null;
    }

    void started(final long sandboxId) {
        add(new Notice(), Kind.STARTED, sandboxId, 0, 0, true, null);
    }

    void startFailed(final long sandboxId, final StartProblem problem) {
        if (problems.size() < MAX_PROBLEMS) {
            problems.add(problem);
        }
        add(new Notice(), Kind.START_FAILED, sandboxId, 0, 0, false, null);
    }

    void stopped(final long sandboxId) {
        add(new Notice(), Kind.STOPPED, sandboxId, 0, 0, true, null);
    }

    /**
     * A run has ended.
     *
     * @param notice of the slot: its next run begins only after this was handed over.
     */
    void runEnded(
            final Notice notice,
            final long sandboxId,
            final int sandboxSlot,
            final long token,
            final boolean returned,
            final byte[] result) {
        add(notice, Kind.RUN_ENDED, sandboxId, sandboxSlot, token, returned, result);
    }

    /** A run failed and its sandbox is gone: one notice, so that no run begins between the two. */
    void lastRunEnded(
            final long sandboxId, final int sandboxSlot, final long token, final byte[] error) {
        add(new Notice(), Kind.LAST_RUN_ENDED, sandboxId, sandboxSlot, token, false, error);
    }

    /**
     * @param taker returns whether it took it; what it did not take comes again.
     */
    void drainProblems(final Predicate<StartProblem> taker) {
        while (!problems.isEmpty() && taker.test(problems.peek())) {
            problems.poll();
        }
    }

    private void add(
            final Notice notice,
            final Kind kind,
            final long sandboxId,
            final int sandboxSlot,
            final long token,
            final boolean returned,
            final byte[] result) {
        notice.kind = kind;
        notice.sandboxId = sandboxId;
        notice.sandboxSlot = sandboxSlot;
        notice.token = token;
        notice.returned = returned;
        notice.result = result;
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
            count++;
            switch (notice.kind) {
                case STARTED -> listener.onSandboxStarted(nowNs, notice.sandboxId);
                case START_FAILED -> {
                    gone.accept(notice.sandboxId);
                    listener.onSandboxStartFailed(nowNs, notice.sandboxId);
                }
                case STOPPED -> {
                    gone.accept(notice.sandboxId);
                    listener.onSandboxStopped(nowNs, notice.sandboxId);
                }
                case RUN_ENDED -> runEnded(nowNs, listener, notice);
                case LAST_RUN_ENDED -> {
                    runEnded(nowNs, listener, notice);
                    gone.accept(notice.sandboxId);
                    listener.onSandboxStopped(nowNs, notice.sandboxId);
                }
            }
        }
        return count;
    }

    private static void runEnded(
            final long nowNs, final SandboxListener listener, final Notice notice) {
        final byte[] result = notice.result;
        notice.result = null; // an idle sandbox keeps no result
        listener.onRunEnded(
                nowNs, notice.sandboxId, notice.sandboxSlot, notice.token, notice.returned, result);
    }
}
