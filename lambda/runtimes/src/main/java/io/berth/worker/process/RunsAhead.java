package io.berth.worker.process;

import io.berth.worker.sandbox.NoticeQueue;
import io.berth.worker.sandbox.Run;
import io.netty.channel.EventLoop;
import java.util.ArrayDeque;
import java.util.concurrent.TimeUnit;

/**
 * The runs that wait in a sandbox behind its current run (rule 65). Used only on the event loop.
 *
 * <p>The bootstrap prints a run's mark, then reads the clock, and begins the run if it is not late.
 * This class reads the clock, and then the output. So a run that is late and has no mark never
 * begins. Unlike a TCP connection, a pipe holds all that was written to it.
 */
final class RunsAhead {
    /** The longest time for which a result stays in the pipe, because its successor is slow. */
    private static final long POLL_NS = 1_000_000;

    /** A bootstrap drops the runs behind a long result, so none are sent after one. */
    private static final int LONGEST_RESULT = 16 << 10;

    /** How long a mark may precede the result of the run before it, which comes over HTTP. */
    private static final long RESULT_GRACE_NS = 100_000_000;

    private final ArrayDeque<ProcessRun> waiting = new ArrayDeque<>();
    private final EventLoop loop;
    private final GuestOutput output;
    private final NoticeQueue notices;
    private final Runnable collect;
    private final Runnable onDue;

    /** The connection of a bootstrap that takes runs ahead, or null. */
    RuntimeConnection connection;

    /** The run behind which the next one may wait, or null if the bootstrap would drop that. */
    private Run last;

    private boolean isResultLong;
    private boolean isTimerSet;

    /**
     * @param collect takes the results that are in the output.
     * @param onDue runs when waiting runs have passed their time.
     */
    RunsAhead(
            final EventLoop loop,
            final GuestOutput output,
            final NoticeQueue notices,
            final Runnable collect,
            final Runnable onDue) {
        this.collect = collect;
        this.loop = loop;
        this.output = output;
        this.notices = notices;
        this.onDue = onDue;
    }

    boolean isEmpty() {
        return waiting.isEmpty();
    }

    boolean holds(final String requestId) {
        for (final ProcessRun run : waiting) {
            if (run.run.requestId().equals(requestId)) {
                return true;
            }
        }
        return false;
    }

    /**
     * Whether a waiting run may begin or may have begun, so that the sandbox should not be killed
     * yet. The timer leaves out a late run that has no mark.
     */
    boolean isUndecided() {
        return !waiting.isEmpty()
                && System.nanoTime() - waiting.getLast().run.beginByNs() <= RESULT_GRACE_NS;
    }

    /** Records a run that the bootstrap has asked for. Others may wait behind it. */
    void onDelivered(final ProcessRun run, final RuntimeConnection to) {
        last = to == connection ? run.run : null;
    }

    /**
     * Sends the run to the sandbox if it follows the last one there. Otherwise reports it left out.
     */
    void add(final ProcessRun run) {
        if (last == null || isResultLong || !run.run.follows(last)) {
            notices.leftOut(run.run);
            return;
        }
        last = run.run;
        waiting.add(run);
        run.key = output.marks().keyOf(last.ticket());
        connection.deliverAhead(run);
        setTimer();
    }

    /** Ends the current run, and returns the one that takes its place, or null. */
    ProcessRun next(final ProcessRun ended) {
        isResultLong = ended.resultBytes > LONGEST_RESULT;
        final ProcessRun next = waiting.poll();
        if (next == null) {
            last = null;
        } else {
            ended.run.passTo(next.run);
        }
        return next;
    }

    /** Whether the bootstrap has turned to the first waiting run. */
    boolean isFirstMarked() {
        return !waiting.isEmpty() && output.findsMark();
    }

    /** Gives up the waiting runs, because the bootstrap drops them all from the first on. */
    void leaveOut() {
        last = null;
        if (!waiting.isEmpty()) {
            notices.leftOut(waiting.getFirst().run);
            output.marks().pass(waiting.getLast().run.ticket());
            waiting.clear();
        }
    }

    /** Forgets the waiting runs of a sandbox that has exited. Its last run has no follower. */
    void clear() {
        last = null;
        waiting.clear();
    }

    private void setTimer() {
        if (!isTimerSet && !waiting.isEmpty()) {
            isTimerSet = true;
            loop.schedule(this::onTimer, POLL_NS, TimeUnit.NANOSECONDS);
        }
    }

    private void onTimer() {
        isTimerSet = false;
        collect.run();
        if (!waiting.isEmpty() && System.nanoTime() - waiting.getFirst().run.beginByNs() > 0) {
            if (!isFirstMarked()) {
                leaveOut();
            }
            onDue.run();
        }
        setTimer();
    }
}
