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
 * Manages one sandbox process from launch to exit: assigns runs to its requests to {@code /next}
 * and decides when each run is complete. Used only on the event loop.
 */
final class RuntimeSession {
    private static final long MS = 1_000_000L;

    /** Idle time before freezing, so that calls in quick succession don't pay for a thaw. */
    private static final long FREEZE_AFTER_NS = 1_000 * MS;

    /** How long a result waits for a runtime that keeps working after it has responded. */
    private static final long RESULT_GRACE_NS = 20 * MS;

    /** How long an error is held while the runtime may log it or exit, so no new call hits that. */
    private static final long ERROR_GRACE_NS = 1_000 * MS;

    /** Time allowed for a handler's {@code close()}; well below the timeout for a stuck stop. */
    private static final long CLOSE_GRACE_MS = 500;

    /** A sandbox that is stopped during its start is reported as slow only after this time. */
    static final long SLOW_START_NS = 2_000 * MS;

    /** Tolerance for detecting a timeout: the protocol reads the clock just before the run. */
    private static final long CLOCK_MARGIN_NS = 50 * MS;

    private static final int SPARE_CONNECTIONS = 16;

    /** Limits connections and requests between two calls, as all sandboxes share the event loop. */
    private static final int MAX_REQUESTS = 2_000;

    /** The misleading error of dash and bash when a file exists but its interpreter does not. */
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

    /** The error for which the process is being killed, or null. */
    private FunctionError fault;

    /**
     * @param isHandler whether the function is a Berth {@code FunctionHandler}, which receives
     *     empty payloads unchanged and gets time to close.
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

    // ---- events from the launcher; a connection may arrive before launched() is called

    /**
     * @param newFreezer runs freezes and thaws in order; they can block on a kernel lock.
     * @param newHostFault called after a failed start; returns the host fault behind it, or null.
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

    /** Fails the start; as final only if the function, rather than this host, is the cause. */
    private void endedBeforeReady(final GuestEnd end, final String text) {
        final CompletableFuture<String> verdict = hostFault.apply(end);
        if (isStopping || verdict.isDone()) {
            failStart(text, verdict.getNow(null));
            return;
        }
        verdict.thenAcceptAsync(
                ofHost -> {
                    if (isStopping) {
                        log.close(); // stop() has already reported the exit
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

    // ---- commands from the worker

    void run(final Run run) {
        if (isGone) {
            return; // the notice of the sandbox's exit also fails this run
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

    /** Runtimes put the request id into URL paths unescaped, so it must be URL-safe. */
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

    /** A single run can't be aborted, so the process is killed once all runs are interrupted. */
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

    // ---- requests from the runtime

    /** Registers a connection, or returns false if the sandbox has too many. */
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

    /** Handles an initialisation error. Returns false if the runtime had already started. */
    boolean initFailed(final FunctionError error) {
        if (!isReady) {
            endFor(error);
        }
        return !isReady;
    }

    void next(final RuntimeConnection connection) {
        waiting.push(connection); // LIFO: the thread that ran last has the warmest caches
        becomeReady();
        if (!answered.isEmpty()) {
            finish(answered.peek());
        }
        deliver();
    }

    private void deliver() {
        while (!isEnding && !queued.isEmpty() && !waiting.isEmpty()) {
            final ProcessRun run = queued.poll();
            // After a stall the run may be past its deadline, and its slot reassigned.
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

    /** Returns the unfinished run with this request id, or null. */
    ProcessRun find(final String requestId) {
        return runs.get(requestId);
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
        if (error == null && !waiting.isEmpty() && !isEnding) {
            finish(run);
        }
    }

    /** Fails a run because the connection that carried its payload or result broke. */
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
