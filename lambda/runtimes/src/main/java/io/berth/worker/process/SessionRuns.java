package io.berth.worker.process;

import io.berth.isolation.Guest;
import io.berth.json.JsonText;
import io.berth.worker.extension.Extensions;
import io.berth.worker.process.ProcessRun.State;
import io.berth.worker.protocol.PayloadLoan;
import io.berth.worker.sandbox.NoticeQueue;
import io.berth.worker.sandbox.Run;
import io.berth.worker.sandbox.RunLog;
import io.berth.worker.sandbox.SandboxSpec;
import io.netty.channel.EventLoop;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.ThreadLocalRandom;

/**
 * The runs of one sandbox: assigns them to the runtime's requests to {@code /next}, and decides
 * when each has its outcome and when it frees its slot. Used only on the event loop.
 */
final class SessionRuns {
    private static final long MS = 1_000_000L;

    /** How long a result waits for a runtime that keeps working after it has responded. */
    private static final long RESULT_GRACE_NS = 20 * MS;

    /** How long an error is held while the runtime may log it or exit, so no new call hits that. */
    private static final long ERROR_GRACE_NS = 1_000 * MS;

    /** Tolerance for detecting a timeout: the protocol reads the clock just before the run. */
    private static final long CLOCK_MARGIN_NS = 50 * MS;

    private final RuntimeSession session;
    private final SandboxSpec spec;
    private final NoticeQueue notices;
    private final RunLog log;
    private final EventLoop loop;
    private final Guest guest;
    private final GuestOutput output;
    private final PlatformLog platform;
    private final Map<String, ProcessRun> runs = new LinkedHashMap<>();
    private final Deque<ProcessRun> queued = new ArrayDeque<>();
    private final Deque<ProcessRun> answered = new ArrayDeque<>();
    private final Deque<RuntimeConnection> waiting = new ArrayDeque<>();
    private final List<Run> untilRuntimeExit = new ArrayList<>();
    private final RunsAhead ahead;
    private byte[] outputOfStart;
    private long idleSinceNs;

    /** The extensions to tell of each run, or null if there are none. */
    private Extensions extensions;

    SessionRuns(
            final RuntimeSession session,
            final RunLog log,
            final EventLoop loop,
            final Guest guest,
            final GuestOutput output,
            final PlatformLog platform) {
        this.session = session;
        this.spec = session.spec();
        this.notices = session.notices();
        this.log = log;
        this.loop = loop;
        this.guest = guest;
        this.output = output;
        this.platform = platform;
        ahead = new RunsAhead(loop, output, notices, this::collect, this::endIfAllAreInterrupted);
    }

    boolean isEmpty() {
        return runs.isEmpty();
    }

    boolean areAllConcluded() {
        return runs.values().stream().allMatch(run -> run.state == State.CONCLUDED);
    }

    boolean isRuntimeWaiting() {
        return !waiting.isEmpty();
    }

    long idleNs() {
        return runs.isEmpty() ? loop.ticker().nanoTime() - idleSinceNs : 0;
    }

    /** Begins to deliver runs, now that the sandbox is ready. */
    void open(final Extensions registered) {
        extensions = registered;
        idleSinceNs = loop.ticker().nanoTime();
        outputOfStart = output.takeOutputOfStart();
        if (!runs.isEmpty()) {
            outputOfStart = null; // the tail of a run that waited has the end of it already
        }
        deliver();
    }

    void add(final Run run) {
        final String given = run.attributes().requestId();
        if (!isUsableId(given) || runs.containsKey(given) || ahead.holds(given)) {
            final ThreadLocalRandom random = ThreadLocalRandom.current();
            run.requestId(new UUID(random.nextLong(), random.nextLong()).toString());
        }
        final ProcessRun added = new ProcessRun(run);
        if (run.ticket() == 0) {
            runs.put(run.requestId(), added);
            queued.add(added);
            log.begin(run);
            deliver();
        } else if (session.isReady() && extensions == null) {
            ahead.add(added);
        } else {
            notices.leftOut(run);
        }
    }

    /** Runtimes put the request id into URL paths unescaped, so it must be URL-safe. */
    private static boolean isUsableId(final String id) {
        for (int i = 0; i < id.length(); i++) {
            if (!isIdCharacter(id.charAt(i))) {
                return false;
            }
        }
        return !id.isEmpty();
    }

    static boolean isIdCharacter(final int c) {
        return c >= '0' && c <= '9'
                || c >= 'a' && c <= 'z'
                || c == '-'
                || c >= 'A' && c <= 'Z'
                || c == '_';
    }

    /** A single run can't be aborted, so the sandbox ends once all runs are interrupted. */
    void interrupt(final Run run) {
        final ProcessRun found = runs.get(run.requestId());
        if (found != null && found.run == run) {
            found.interruption =
                    run.remainingNs() < CLOCK_MARGIN_NS
                            ? FunctionError.timedOut(spec.timeoutNs())
                            : FunctionError.of("Sandbox.Cancelled", "Task was cancelled");
            if (found.state == State.CONCLUDED && found.isWithExtensions && session.isReady()) {
                log.note(
                        run,
                        found.interruption.forRequest(run.requestId()).message()
                                + " in extension "
                                + String.join(", ", extensions.working()));
            }
            endIfAllAreInterrupted();
        }
    }

    private void endIfAllAreInterrupted() {
        FunctionError interruption = null;
        for (final ProcessRun run : runs.values()) {
            interruption = run.interruption;
            if (interruption == null) {
                return;
            }
        }
        if (interruption != null && !ahead.isUndecided()) {
            session.endInterrupted(interruption);
        }
    }

    // ---- requests from the runtime

    void next(final RuntimeConnection connection) {
        waiting.push(connection); // LIFO: the thread that ran last has the warmest caches
        if (!answered.isEmpty() && session.isReady()) {
            finish(answered.peek());
        }
        deliver();
    }

    /** Lets runs wait in the bootstrap that is on this connection. */
    void sendAheadTo(final RuntimeConnection connection) {
        ahead.connection = connection;
    }

    /** Ends the runs whose results the bootstrap has put into the marks of their successors. */
    void collect() {
        while (ahead.connection != null
                && !runs.isEmpty()
                && session.isReady()
                && takeMarkedResult(current())) {
            ahead.connection.next();
            output.marks().pass(0);
        }
    }

    private boolean takeMarkedResult(final ProcessRun run) {
        final byte[] result =
                run.state == State.DELIVERED && output.findsMark()
                        ? output.marks().takeResult()
                        : null;
        if (result != null) {
            answered(run, RuntimeDecoder.JSON, result);
        }
        return result != null;
    }

    /** Returns the run of a sandbox that has one slot, or null. */
    private ProcessRun current() {
        return runs.isEmpty() ? null : runs.values().iterator().next();
    }

    /** Whether a runtime that has exited may have left results of its runs in its connection. */
    boolean awaitsLastResults() {
        return !runs.isEmpty() && ahead.connection != null && ahead.connection.isOpen();
    }

    /**
     * The bootstrap has dropped this run and those behind it. If it counts as begun, it is sent
     * again.
     */
    void dropped(final long key) {
        collect();
        final ProcessRun current = current();
        if (current != null
                && current.state == State.DELIVERED
                && current.event != null
                && current.key == key) {
            ahead.leaveOut();
            current.state = State.QUEUED;
            queued.add(current);
            ahead.connection.next();
            endIfAllAreInterrupted();
        }
    }

    void closed(final RuntimeConnection connection) {
        waiting.removeIf(connection::equals);
    }

    private void deliver() {
        while (session.isReady() && !queued.isEmpty() && !waiting.isEmpty()) {
            final ProcessRun run = queued.poll();
            // After a stall the run may be past its deadline, and its slot reassigned.
            if (run.interruption == null && run.run.remainingNs() > 0) {
                start(run);
                run.isWithExtensions = extensions != null && tellExtensions(run);
                ahead.onDelivered(run, waiting.peek());
                hand(run, waiting.pop());
            }
        }
    }

    private void start(final ProcessRun run) {
        session.resetRequestCount();
        run.state = State.DELIVERED;
        if (run.event == null) {
            platform.started(run);
        }
    }

    /** Makes a run that waited in the sandbox the current one. */
    private void follow(final ProcessRun run) {
        runs.put(run.run.requestId(), run);
        log.begin(run.run);
        platform.started(run);
        start(run);
        output.marks().pass(run.run.ticket());
    }

    private boolean tellExtensions(final ProcessRun run) {
        return extensions.invoke(
                new JsonText()
                        .put("deadlineMs", RuntimeAnswers.deadlineMs(run.run))
                        .put("requestId", run.run.requestId())
                        .put("invokedFunctionArn", session.function().arns().of(spec, run.run))
                        .put("tracing", run.tracing(spec)),
                () -> {
                    run.isWithExtensions = false;
                    if (run.state == State.CONCLUDED && session.isReady()) {
                        release(run);
                    }
                });
    }

    /** A large payload counts against the worker's budget until the runtime has read it. */
    private void hand(final ProcessRun run, final RuntimeConnection to) {
        final PayloadLoan loan = run.run.takeLoan();
        if (loan == null) {
            to.deliver(run, run.takeEvent(session.function()));

        } else {
            to.deliver(run, loan);
        }
    }

    /** Returns the run with this request id that has no outcome yet, or null. */
    ProcessRun find(final String requestId) {
        if (!ahead.isEmpty() && !runs.containsKey(requestId)) {
            collect();
        }
        final ProcessRun run = runs.get(requestId);
        return run == null || run.state == State.CONCLUDED ? null : run;
    }

    /**
     * @param error the run's error, or null if it succeeded.
     */
    void answered(final ProcessRun run, final FunctionError error) {
        if (run.state != State.DELIVERED && run.state != State.POSTING) {
            return;
        }
        run.error = error;
        run.state = State.ANSWERED;
        run.answeredNs = loop.ticker().nanoTime();
        answered.add(run);
        if (error == null && !waiting.isEmpty() && session.isReady()) {
            finish(run);
        }
    }

    /** Takes a run's whole result. */
    void answered(final ProcessRun run, final String contentType, final byte[] result) {
        run.contentType = contentType;
        run.result = result;
        run.resultBytes = result.length;
        answered(run, null);
    }

    /** Fails a run because the connection that carried its payload or result broke. */
    void cut(final ProcessRun run, final String type, final String message) {
        run.isCut = run.state != State.ANSWERED;
        answered(run, FunctionError.of(type, message).forRequest(run.run.requestId()));
    }

    // ---- outcomes

    /** Finishes the runs whose runtime has responded, but is slow to ask for the next call. */
    void finishOverdue() {
        final long nowNs = loop.ticker().nanoTime();
        for (final ProcessRun run : List.copyOf(answered)) {
            if (session.isReady()
                    && ahead.isEmpty()
                    && nowNs - run.answeredNs
                            > (run.error == null && !run.isDying
                                    ? RESULT_GRACE_NS
                                    : ERROR_GRACE_NS)) {
                finish(run);
            }
        }
    }

    /** The caller gets the outcome now, but the slot is held while extensions are working. */
    private void finish(final ProcessRun run) {
        output.drainRuntime();
        conclude(run, null);
        final ProcessRun next = ahead.next(run);
        if (run.isWithExtensions) {
            notices.runAnswered(run.run);
        } else {
            release(run);
        }
        if (next != null) {
            follow(next);
            waiting.pop().skipEvent();
        }
    }

    private void release(final ProcessRun run) {
        platform.ended(run, null);
        runs.remove(run.run.requestId());
        notices.runEnded(run.run);
        idleSinceNs = loop.ticker().nanoTime();
        endIfAllAreInterrupted();
    }

    /** Gives every run its outcome, because the sandbox shuts down. Their slots stay held. */
    void abort(final FunctionError cause) {
        for (final ProcessRun run : List.copyOf(runs.values())) {
            if (!abort(run, cause)) {
                continue;
            }
            if (run.interruption == null) {
                notices.runAnswered(run.run);
            } else {
                untilRuntimeExit.add(run.run);
            }
        }
    }

    /** Answers the callers of interrupted runs, which need not wait for the extensions. */
    void runtimeExited() {
        untilRuntimeExit.forEach(notices::runAnswered);
        untilRuntimeExit.clear();
    }

    /** Returns whether the run has received its outcome only now. */
    private boolean abort(final ProcessRun run, final FunctionError cause) {
        final FunctionError failure = run.interruption == null ? cause : run.interruption;
        final boolean isOpen = run.state != State.CONCLUDED;
        if (isOpen) {
            final boolean hasResponded = run.state == State.ANSWERED && !run.isCut;
            if (!hasResponded) {
                run.error = failure.forRequest(run.run.requestId());
                log.note(run.run, run.error.message());
            }
            conclude(run, failure);
        }
        if (!run.isAborted) {
            run.isAborted = true;
            platform.ended(run, failure);
        }
        return isOpen;
    }

    /** Ends all runs of a sandbox that has exited, and returns them. */
    List<Run> removeAll(final FunctionError cause) {
        final List<Run> last = new ArrayList<>();
        for (final ProcessRun run : List.copyOf(runs.values())) {
            takeMarkedResult(run);
            abort(run, cause);
            last.add(run.run);
            ProcessRun current = run;
            while (ahead.isFirstMarked()) {
                current = ahead.next(current);
                follow(current);
                output.drainAll();
                takeMarkedResult(current);
                abort(current, cause);
                last.add(current.run);
            }
        }
        ahead.clear();
        runs.clear();
        return last;
    }

    /**
     * @param failure why the sandbox ends, or null if it continues.
     */
    private void conclude(final ProcessRun over, final FunctionError failure) {
        final Run run = over.run;
        over.state = State.CONCLUDED;
        answered.remove(over);
        platform.runtimeDone(over, failure);
        byte[] tail = log.end(run, run.wantsTail() ? guest.peakMemoryBytes() : 0);
        if (outputOfStart != null && run.wantsTail()) {
            tail = GuestOutput.tailOf(outputOfStart, tail);
        }
        outputOfStart = null;
        if (over.error == null) {
            run.end(true, over.result, over.contentType, tail);
        } else {
            run.end(false, over.error.body(), over.error.type(), tail);
        }
        over.result = null;
        over.event = null;
    }
}
