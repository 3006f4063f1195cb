package io.berth.worker.process;

import io.berth.isolation.Guest;
import io.berth.isolation.GuestEnd;
import io.berth.worker.process.ProcessRun.State;
import io.berth.worker.protocol.PayloadLoan;
import io.berth.worker.sandbox.NoticeQueue;
import io.berth.worker.sandbox.Run;
import io.berth.worker.sandbox.RunLog;
import io.berth.worker.sandbox.SandboxSpec;
import io.berth.worker.sandbox.StartProblem;
import io.netty.channel.EventLoop;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.regex.Pattern;

/**
 * The life of one guest, from its launch to its end: which of its requests to {@code /next} gets
 * which run, and when a run is over. All of it on the event loop.
 */
final class RuntimeSession {
    private static final long MS = 1_000_000L;

    /** Calls that follow each other do not pay for thawing. */
    private static final long FREEZE_AFTER_NS = 1_000 * MS;

    /** A runtime may work on after its answer; the caller waits for that no longer than this. */
    private static final long RESULT_GRACE_NS = 20 * MS;

    /** After an error runtimes print its trace, and some end: no next call is to meet that. */
    private static final long ERROR_GRACE_NS = 1_000 * MS;

    /** For {@code close()} of a handler; well within the time after which a stop is stuck. */
    private static final long CLOSE_GRACE_MS = 500;

    /** A start that is stopped sooner is no longer needed, rather than too slow. */
    static final long SLOW_START_NS = 2_000 * MS;

    /** The protocol has read the clock a moment before the run did. */
    private static final long CLOCK_MARGIN_NS = 50 * MS;

    private static final int SPARE_CONNECTIONS = 16;

    /** Connections and requests from one call to the next: the event loop is everybody's. */
    private static final int MAX_REQUESTS = 2_000;

    /** What dash and bash say of a file that is there, but needs one that is not. */
    private static final Pattern NO_INTERPRETER =
            Pattern.compile("/bootstrap: (cannot execute: required file )?not found$");

    private final SandboxSpec spec;
    private final boolean isHandler;
    private final NoticeQueue notices;
    private final RunLog log;
    private final EventLoop loop;
    private final Map<String, ProcessRun> runs = new LinkedHashMap<>();
    private final Deque<ProcessRun> queued = new ArrayDeque<>();
    private final Deque<ProcessRun> answered = new ArrayDeque<>();
    private final Deque<RuntimeConnection> waiting = new ArrayDeque<>();
    private final List<RuntimeConnection> connections = new ArrayList<>();
    private Guest guest;
    private Executor freezer;
    private Function<GuestEnd, CompletableFuture<String>> hostFault;
    private GuestOutput output;
    private byte[] outputOfStart;
    private long idleSinceNs;
    private int requests;
    private boolean isReady;
    private boolean isFrozen;
    private boolean isStopping;
    private boolean isEnding;
    private boolean isGone;

    /** For which it is ended, null: none. */
    private FunctionError fault;

    /**
     * @param isHandler whether it is a handler of Berth's, which gets an empty payload as it is,
     *     and time to close.
     */
    RuntimeSession(
            final SandboxSpec spec,
            final boolean isHandler,
            final NoticeQueue notices,
            final RunLog log,
            final EventLoop loop) {
        this.spec = spec;
        this.isHandler = isHandler;
        this.notices = notices;
        this.log = log;
        this.loop = loop;
        idleSinceNs = loop.ticker().nanoTime();
    }

    SandboxSpec spec() {
        return spec;
    }

    NoticeQueue notices() {
        return notices;
    }

    // ---- the launcher; connections may come before the guest does

    /**
     * @param newFreezer runs tasks in order. Freezing and thawing can block on a lock of the
     *     kernel.
     * @param newHostFault asked after a failed start; gives the fault of the host that explains it,
     *     or null.
     */
    void launched(
            final Guest launched,
            final Executor newFreezer,
            final Function<GuestEnd, CompletableFuture<String>> newHostFault) {
        guest = launched;
        freezer = newFreezer;
        hostFault = newHostFault;
        output = new GuestOutput(guest.output(), log);
        guest.end().thenAcceptAsync(this::ended, loop);
        if (isEnding) {
            guest.kill();
        }
        becomeReady();
        tick();
    }

    void notLaunched(final StartProblem problem) {
        isGone = true;
        failStart(problem);
    }

    private void becomeReady() {
        if (!isReady && !isEnding && guest != null && !waiting.isEmpty()) {
            isReady = true;
            idleSinceNs = loop.ticker().nanoTime();
            output.drain();
            outputOfStart = output.takeOutputOfStart();
            log.started();
            notices.started(spec.id());
        }
    }

    private void tick() {
        if (isGone) {
            return;
        }
        output.drain();
        final long nowNs = loop.ticker().nanoTime();
        for (final ProcessRun run : List.copyOf(answered)) {
            if (!isEnding
                    && nowNs - run.answeredNs
                            > (run.error == null ? RESULT_GRACE_NS : ERROR_GRACE_NS)) {
                finish(run);
            }
        }
        final long patienceNs = FREEZE_AFTER_NS + (waiting.isEmpty() ? spec.timeoutNs() : 0);
        if (isReady && !isEnding && runs.isEmpty() && nowNs - idleSinceNs > patienceNs) {
            isFrozen = true;
            freezer.execute(guest::freeze);
        } else {
            loop.schedule(this::tick, output.pauseMs(), TimeUnit.MILLISECONDS);
        }
    }

    private void thaw() {
        if (isFrozen) {
            isFrozen = false;
            freezer.execute(guest::thaw);
            tick();
        }
    }

    private void kill() {
        isEnding = true;
        if (guest != null && !isGone) {
            guest.kill();
        }
    }

    private void ended(final GuestEnd end) {
        final boolean isUnasked = !isEnding || fault != null;
        isGone = true;
        isEnding = true;
        output.drain();
        final FunctionError cause =
                fault == null ? FunctionError.ended(end, spec.memoryMb()) : fault;
        if (!isReady) {
            endedBeforeReady(end, cause + (fault == null ? lastWords() : ""));
            return;
        }
        if (runs.isEmpty() && isUnasked) {
            log.note(null, "between two calls: " + cause);
        }
        final List<Run> last = new ArrayList<>();
        for (final ProcessRun run : List.copyOf(runs.values())) {
            if (run.state != State.ANSWERED || run.isCut) {
                run.error =
                        (run.interruption == null ? cause : run.interruption)
                                .forRequest(run.run.requestId());
                log.note(run.run, run.error.message());
            }
            last.add(conclude(run));
        }
        log.close();
        notices.stopped(spec.id(), last);
    }

    /**
     * The failure is final only if the function caused it: another worker may have a sound host.
     */
    private void endedBeforeReady(final GuestEnd end, final String text) {
        final CompletableFuture<String> verdict = hostFault.apply(end);
        if (isStopping || verdict.isDone()) {
            failStart(text, verdict.getNow(null));
            return;
        }
        verdict.thenAcceptAsync(
                ofHost -> {
                    if (isStopping) {
                        log.close(); // stop() has reported the end
                    } else {
                        failStart(text, ofHost);
                    }
                },
                loop);
    }

    private void failStart(final String ofGuest, final String ofHost) {
        failStart(StartProblem.of(spec, ofHost == null, ofHost == null ? ofGuest : ofHost));
    }

    private String lastWords() {
        final String words = output.lastWords();
        return NO_INTERPRETER.matcher(words).find()
                ? words
                        + "; the file is there, but the sandbox lacks the interpreter of its #! line, or the C library that it was built for"
                : words;
    }

    private void failStart(final StartProblem problem) {
        if (isStopping) {
            notices.stopped(spec.id());
        } else {
            log.note(null, "did not start: " + problem.text());
            notices.startFailed(spec, problem);
        }
        log.close();
    }

    // ---- the worker

    void run(final Run run) {
        if (isGone) {
            return; // it ends with the word that the sandbox has
        }
        final String given = run.attributes().requestId();
        if (!isUsableId(given) || runs.containsKey(given)) {
            final ThreadLocalRandom random = ThreadLocalRandom.current();
            run.requestId(new UUID(random.nextLong(), random.nextLong()).toString());
        }
        final ProcessRun added = new ProcessRun(run);
        runs.put(run.requestId(), added);
        queued.add(added);
        thaw();
        log.begin(run);
        deliver();
    }

    /** Runtimes put a request id into paths as it is. */
    private static boolean isUsableId(final String id) {
        for (final char c : id.toCharArray()) {
            if (!isIdCharacter(c)) {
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

    /** One run can't be taken out of a process, so that ends when all that it has are to end. */
    void interrupt(final Run run) {
        final ProcessRun found = runs.get(run.requestId());
        if (found != null && found.run == run) {
            found.interruption =
                    run.remainingNs() < CLOCK_MARGIN_NS
                            ? FunctionError.timedOut(spec.timeoutNs())
                            : FunctionError.of("Sandbox.Cancelled", "Task was cancelled");
            killIfAllAreInterrupted();
        }
    }

    private void killIfAllAreInterrupted() {
        for (final ProcessRun run : runs.values()) {
            if (run.interruption == null) {
                return;
            }
        }
        if (!runs.isEmpty()) {
            kill();
        }
    }

    void stop() {
        isStopping = true;
        if (isGone) {
            notices.stopped(spec.id());
        } else if (isReady && isHandler && !isEnding) {
            isEnding = true;
            thaw();
            List.copyOf(connections).forEach(RuntimeConnection::close);
            loop.schedule(this::kill, CLOSE_GRACE_MS, TimeUnit.MILLISECONDS);
        } else {
            tellIfSlow();
            kill();
        }
    }

    private void tellIfSlow() {
        final long tookNs = loop.ticker().nanoTime() - idleSinceNs;
        if (!isReady && guest != null && tookNs > SLOW_START_NS) {
            final String text =
                    "Sandbox.Timedout: it had not asked for a call "
                            + Math.round(tookNs / 1e9)
                            + " s after its start"
                            + output.lastWords();
            log.note(null, "did not start: " + text);
            notices.problem(spec, StartProblem.of(spec, false, text));
        }
    }

    // ---- the runtime

    /** Whether it may have one more connection. */
    boolean admits(final RuntimeConnection connection) {
        countRequest();
        return connections.size() < 2 * spec.slots() + SPARE_CONNECTIONS
                && connections.add(connection);
    }

    boolean isEnding() {
        return isEnding;
    }

    void countRequest() {
        if (++requests > MAX_REQUESTS) {
            endFor(
                    FunctionError.of(
                            "Runtime.TooManyRequests",
                            "Runtime asked its API "
                                    + MAX_REQUESTS
                                    + " times without taking a call"));
        }
    }

    private void endFor(final FunctionError error) {
        if (!isEnding) {
            fault = error;
            kill();
        }
    }

    void closed(final RuntimeConnection connection) {
        connections.remove(connection);
        waiting.removeIf(connection::equals);
    }

    /** Whether it was still starting, as it must be for that. */
    boolean initFailed(final FunctionError error) {
        if (!isReady) {
            endFor(error);
        }
        return !isReady;
    }

    void next(final RuntimeConnection connection) {
        waiting.push(connection); // the thread that ran last is the warmest
        becomeReady();
        if (!answered.isEmpty()) {
            finish(answered.peek());
        }
        deliver();
    }

    private void deliver() {
        while (!isEnding && !queued.isEmpty() && !waiting.isEmpty()) {
            final ProcessRun run = queued.poll();
            // The worker may have stood still: past its limit the slot may be another's.
            if (run.interruption == null && run.run.remainingNs() > 0) {

                requests = 0;
                run.state = State.DELIVERED;
                hand(run, waiting.pop());
            }
        }
    }

    /** A large payload counts against the worker's budget until the runtime has read it. */
    private void hand(final ProcessRun run, final RuntimeConnection to) {
        final PayloadLoan loan = run.run.takeLoan();
        if (loan == null) {
            final byte[] payload = run.run.takePayload();
            to.deliver(run, payload.length > 0 || isHandler ? payload : new byte[] {'{', '}'});
        } else {
            to.deliver(run, loan);
        }
    }

    /** Null: no such run goes on. */
    ProcessRun find(final String requestId) {
        return runs.get(requestId);
    }

    /**
     * @param error null: it has its result.
     */
    void answered(final ProcessRun run, final FunctionError error) {
        if (run.state != State.DELIVERED && run.state != State.POSTING) {
            return;
        }
        run.error = error;
        run.state = State.ANSWERED;
        run.answeredNs = loop.ticker().nanoTime();
        answered.add(run);
        if (error == null && !waiting.isEmpty() && !isEnding) {
            finish(run);
        }
    }

    /** The connection has failed that carried the payload or the result. */
    void cut(final ProcessRun run, final String type, final String message) {
        run.isCut = run.state != State.ANSWERED;
        answered(run, FunctionError.of(type, message).forRequest(run.run.requestId()));
    }

    private void finish(final ProcessRun run) {
        output.drain();
        notices.runEnded(conclude(run));
        idleSinceNs = loop.ticker().nanoTime();
        killIfAllAreInterrupted();
    }

    private Run conclude(final ProcessRun over) {
        final Run run = over.run;
        over.state = State.OVER;
        runs.remove(run.requestId());
        answered.remove(over);
        byte[] tail = log.end(run, run.wantsTail() ? guest.peakMemoryBytes() : 0);
        if (outputOfStart != null && run.wantsTail()) {
            tail = GuestOutput.tailOf(outputOfStart, tail);
        }
        outputOfStart = null;
        return over.error == null
                ? run.end(true, over.result, over.contentType, tail)
                : run.end(false, over.error.body(), over.error.type(), tail);
    }
}
