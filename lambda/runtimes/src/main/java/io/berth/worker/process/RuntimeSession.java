package io.berth.worker.process;

import io.berth.isolation.Guest;
import io.berth.isolation.GuestEnd;
import io.berth.isolation.GuestExtensions;
import io.berth.worker.extension.Extensions;
import io.berth.worker.extension.Shutdown;
import io.berth.worker.extension.Shutdown.Reason;
import io.berth.worker.extension.Telemetry;
import io.berth.worker.output.PlatformEvent;
import io.berth.worker.sandbox.NoticeQueue;
import io.berth.worker.sandbox.Run;
import io.berth.worker.sandbox.RunLog;
import io.berth.worker.sandbox.SandboxSpec;
import io.berth.worker.sandbox.StartProblem;
import io.netty.channel.EventLoop;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.regex.Pattern;

/** Takes one sandbox through its states, from launch to exit. Used only on the event loop. */
final class RuntimeSession implements Extensions.Host {
    private static final long MS = 1_000_000L;

    /** Idle time before freezing, so that calls in quick succession don't pay for a thaw. */
    private static final long FREEZE_AFTER_NS = 1_000 * MS;

    /** A thaw would delay many calls of a busy function, so each run postpones the freeze. */
    private static final long FREEZE_DELAY_PER_RUN_NS = 4 * MS;

    private static final long MAX_FREEZE_DELAY_NS = 4_000 * MS;

    /** How much longer a sandbox stays unfrozen while its telemetry is not delivered. */
    private static final long TELEMETRY_GRACE_NS = 2_000 * MS;

    /** Time allowed for a handler's {@code close()}; well below the timeout for a stuck stop. */
    private static final long CLOSE_GRACE_MS = 500;

    private static final long IDLE_POLL_MS = 20;

    /** How long the end of a sandbox waits until its last results have been read. */
    private static final int LAST_RESULTS_MS = 100;

    private static final int SPARE_CONNECTIONS = 16;
    private static final int CONNECTIONS_PER_EXTENSION = 4;

    /** Limits connections and requests between two calls, as all sandboxes share the event loop. */
    private static final int MAX_REQUESTS = 2_000;

    /** The misleading error of dash and bash when a file exists but its interpreter does not. */
    private static final Pattern NO_INTERPRETER =
            Pattern.compile(
                    "/(bootstrap|extensions/[^/:]+): (cannot execute: required file )?not found$");

    /** The states in their order. Only READY and FROZEN alternate, and any may be skipped. */
    private enum State {
        /** The launcher has not returned yet, though the guest may already connect. */
        LAUNCHING,
        /** The runtime or an extension has not yet asked for its first event. */
        INITIALISING,
        READY,
        FROZEN,
        /** The runtime and the extensions have time to exit. */
        SHUTTING_DOWN,
        KILLED,
        GONE
    }

    private final SandboxSpec spec;
    private final FunctionTraits function;
    private final NoticeQueue notices;
    private final RunLog log;
    private final SessionResources shared;
    private final EventLoop loop;
    private final StartReport start;
    private final List<RuntimeConnection> connections = new ArrayList<>();
    private State state = State.LAUNCHING;
    private long freezeDelayNs;
    private Guest guest;
    private Function<GuestEnd, CompletableFuture<String>> hostFault;
    private GuestOutput output;
    private PlatformLog platform;
    private SessionRuns runs;
    private int requests;
    private volatile boolean takesRunsAhead;

    // These stay null in a sandbox that has no extensions.
    private Extensions extensions;
    private Telemetry telemetry;
    private Shutdown shutdown;

    /** The failure for which the sandbox is ending, or null. */
    private FunctionError fault;

    /**
     * @param preparedNs the time since the start command.
     */
    RuntimeSession(
            final SandboxSpec spec,
            final FunctionTraits function,
            final NoticeQueue notices,
            final RunLog log,
            final SessionResources shared,
            final long preparedNs) {
        this.spec = spec;
        this.function = function;
        this.notices = notices;
        this.log = log;
        this.shared = shared;
        loop = shared.loop();
        start = new StartReport(spec, notices, log, loop, preparedNs);
    }

    SandboxSpec spec() {
        return spec;
    }

    FunctionTraits function() {
        return function;
    }

    NoticeQueue notices() {
        return notices;
    }

    SessionRuns runs() {
        return runs;
    }

    boolean isLaunched() {
        return guest != null;
    }

    boolean isReady() {
        return state == State.READY;
    }

    /** Returns whether the sandbox's requests are no longer served. */
    boolean isKilled() {
        return state.compareTo(State.KILLED) >= 0;
    }

    private boolean isEnding() {
        return state.compareTo(State.SHUTTING_DOWN) >= 0;
    }

    // ---- initialisation

    /**
     * @param newHostFault called after a failed start; returns the host fault behind it, or null.
     */
    void launched(
            final Guest launched,
            final Function<GuestEnd, CompletableFuture<String>> newHostFault) {
        guest = launched;
        hostFault = newHostFault;
        output = new GuestOutput(guest, log, function.logging());
        platform = new PlatformLog(spec, function, log, guest);
        runs = new SessionRuns(this, log, loop, guest, output, platform);
        if (guest.extensions() != null) {
            watch(guest.extensions());
        }
        guest.end().thenAcceptAsync(end -> exited(end, LAST_RESULTS_MS), loop);
        if (state == State.LAUNCHING) {
            state = State.INITIALISING;
            List.copyOf(connections).forEach(RuntimeConnection::startReading);
        } else {
            guest.kill();
        }
        tick();
    }

    private void watch(final GuestExtensions programs) {
        final Extensions watched = extensions();
        programs.runtimeExit().thenAcceptAsync(this::runtimeExited, loop);
        for (int i = 0; i < function.extensions().size(); i++) {
            final int index = i;
            programs.exit(index)
                    .thenAcceptAsync(
                            end ->
                                    watched.exited(
                                            index,
                                            end,
                                            FunctionError.describe(end, spec.memoryMb())),
                            loop);
        }
    }

    /** Returns the sandbox's extensions, which are set up at their first use. */
    Extensions extensions() {
        if (extensions == null) {
            telemetry =
                    new Telemetry(
                            guest,
                            loop,
                            shared.telemetryBytes(),
                            function.logging().isJson(),
                            platform::write);
            extensions = new Extensions(function.extensions(), guest, telemetry, this);
            if (state.compareTo(State.INITIALISING) <= 0) {
                platform.sendTo(telemetry);
                output.sendTo(telemetry);
            } else {
                extensions.closeRegistration();
                telemetry.endBacklog();
            }
        }
        return extensions;
    }

    void notLaunched(final StartProblem problem) {
        state = State.GONE;
        start.failed(problem);
    }

    @Override
    public void onExtensionReady() {
        becomeReady();
    }

    private void becomeReady() {
        if (state != State.INITIALISING || !runs.isRuntimeWaiting()) {
            return;
        }
        output.drainRuntime();
        platform.runtimeInitialised(null);
        if (extensions != null) {
            extensions.closeRegistration();
            if (!extensions.initialising().isEmpty()) {
                return;
            }
            extensions.initialised();
        }
        state = State.READY;
        platform.initialised(null);
        if (telemetry != null) {
            telemetry.endBacklog();
        }
        log.started();
        start.initialised();
        runs.open(extensions);
    }

    /** Returns the error of a start that took too long, which names what it waited for. */
    private FunctionError startTimedOut() {
        output.drain();
        final List<String> late = extensions == null ? List.of() : extensions.initialising();
        final String what =
                late.isEmpty()
                        ? "it had not asked for a call "
                        : "extension "
                                + String.join(", ", late)
                                + " had not registered under its file name and asked for an event ";
        return FunctionError.of(
                FunctionError.TIMED_OUT,
                what
                        + Math.round(start.elapsedNs() / 1e9)
                        + " s after its start"
                        + output.lastWords(!late.isEmpty()));
    }

    /** Adds the last output to the reason of a failed start, which has no better explanation. */
    private FunctionError withLastWords(final FunctionError error, final boolean isOfExtension) {
        if (state != State.INITIALISING) {
            return error;
        }
        final String words = output.lastWords(isOfExtension);
        final String hint =
                NO_INTERPRETER.matcher(words).find()
                        ? "; the file is there, but "
                                // Other programs are checked for line endings before the start.
                                + (isOfExtension ? "it has Windows line endings (CRLF), or " : "")
                                + "the sandbox lacks the interpreter of its #! line, or the C library that it was built for"
                        : "";
        return FunctionError.of(error.type(), error.message() + words + hint);
    }

    // ---- idling

    private void tick() {
        if (state == State.GONE) {
            return;
        }
        output.drain();
        runs.finishOverdue();
        if (state == State.INITIALISING) {
            start.continueIfSlow();
            if (runs.isEmpty() && start.isOverdue()) {
                fail(startTimedOut());
            }
        }
        if (state == State.READY && mayFreeze()) {
            setFrozen(true);
        } else {
            loop.schedule(this::tick, output.pauseMs(), TimeUnit.MILLISECONDS);
        }
    }

    private boolean mayFreeze() {
        final long idleNs = runs.idleNs();
        // Deliver early, so that subscribers have time to pass the telemetry on.
        final boolean isDelivered =
                telemetry == null || idleNs > FREEZE_AFTER_NS / 2 && telemetry.flush();
        return idleNs
                > FREEZE_AFTER_NS
                        + freezeDelayNs
                        + (runs.isRuntimeWaiting() ? 0 : spec.timeoutNs())
                        + (isDelivered ? 0 : TELEMETRY_GRACE_NS);
    }

    private void setFrozen(final boolean isFrozen) {
        state = isFrozen ? State.FROZEN : State.READY;
        freezeDelayNs = 0;
        shared.freezer().execute(isFrozen ? guest::freeze : guest::thaw);
        if (telemetry != null) {
            telemetry.setPaused(isFrozen);
        }
    }

    private void thaw() {
        if (state == State.FROZEN) {
            setFrozen(false);
            output.drain();
            loop.schedule(this::tick, output.pauseMs(), TimeUnit.MILLISECONDS);
        }
    }

    // ---- commands from the worker

    void run(final Run run) {
        if (state != State.GONE) { // otherwise the notice of the exit also fails this run
            thaw();
            runs.add(run);
            freezeDelayNs = Math.min(MAX_FREEZE_DELAY_NS, freezeDelayNs + FREEZE_DELAY_PER_RUN_NS);
        }
    }

    void interrupt(final Run run) {
        runs.interrupt(run);
    }

    void stop() {
        start.stopRequested();
        if (state == State.GONE) {
            notices.stopped(spec.id());
            return;
        }
        if (state == State.INITIALISING && start.elapsedNs() > StartReport.SLOW_NS) {
            start.explain(startTimedOut());
        }
        end(Reason.SPINDOWN, FunctionError.of("Sandbox.Cancelled", "The sandbox was stopped"));
    }

    /** Stops a launched sandbox that gets no further run, without failing its start or a run. */
    void stopWhenIdle() {
        if (isEnding()) {
            return;
        }
        if (start.isStarted() && runs.isEmpty()) {
            stop();
        } else {
            loop.schedule(this::stopWhenIdle, IDLE_POLL_MS, TimeUnit.MILLISECONDS);
        }
    }

    // ---- ending

    /** Ends a sandbox whose runs are all interrupted. */
    void endInterrupted(final FunctionError interruption) {
        if (state == State.INITIALISING) {
            start.explain(startTimedOut());
        }
        end(interruption.isTimeout() ? Reason.TIMEOUT : Reason.SPINDOWN, interruption);
        if (shutdown != null) {
            shutdown.hurry();
        }
    }

    private void fail(final FunctionError error) {
        if (isEnding()) {
            return;
        }
        fault = error;
        if (state == State.INITIALISING && start.isStarted()) {
            start.explain(error);
        } else if (start.isStarted() && runs.isEmpty()) {
            log.note(null, "between two calls: " + error);
        } else if (start.isStarted() && runs.areAllConcluded()) {
            log.note(null, "after a response: " + error);
        }
        end(Reason.FAILURE, error);
    }

    @Override
    public void onExtensionFailed(final String errorType, final String message) {
        if (!isEnding()) {
            output.drain();
            fail(withLastWords(FunctionError.of(errorType, message), true));
        }
    }

    private void runtimeExited(final GuestEnd end) {
        if (!isKilled()) {
            output.drainRuntime();
            fail(withLastWords(FunctionError.ended(end, spec.memoryMb()), false));
        }
        if (state == State.SHUTTING_DOWN && shutdown != null) {
            runs.runtimeExited();
            shutdown.runtimeExited();
        }
    }

    /** As in Lambda, only a sandbox with extensions gets time to shut down. */
    private void end(final Reason reason, final FunctionError cause) {
        if (isEnding()) {
            return;
        }
        final boolean mayClose =
                function.isHandler()
                        && reason == Reason.SPINDOWN
                        && state.compareTo(State.READY) >= 0
                        && runs.isEmpty();
        final boolean hasExtensions = extensions != null && extensions.isAnyRegistered();
        if (state == State.INITIALISING) {
            platform.initialised(cause);
        }
        if (start.isStarted()) {
            notices.ending(spec.id());
        }
        if (!mayClose && !hasExtensions) {
            kill();
            return;
        }
        thaw();
        state = State.SHUTTING_DOWN;
        if (mayClose) {
            connections.stream()
                    .filter(connection -> !hasExtensions || connection.isOfRuntime())
                    .toList()
                    .forEach(RuntimeConnection::close);
        } else {
            guest.terminateRuntime();
        }
        if (hasExtensions) {
            output.drainRuntime();
            runs.abort(cause);
            shutdown = new Shutdown(reason, extensions, telemetry, guest, loop, this::kill);
        } else {
            loop.schedule(this::kill, CLOSE_GRACE_MS, TimeUnit.MILLISECONDS);
        }
    }

    private void kill() {
        if (!isKilled()) {
            state = State.KILLED;
            if (guest != null) {
                guest.kill();
            }
        }
    }

    private void exited(final GuestEnd end, final int patienceMs) {
        if (patienceMs > 0 && isReady() && runs.awaitsLastResults()) {
            loop.schedule(() -> exited(end, patienceMs - 1), 1, TimeUnit.MILLISECONDS);
        } else {
            ended(end);
        }
    }

    private void ended(final GuestEnd end) {
        output.drainAll();
        final FunctionError exit = FunctionError.ended(end, spec.memoryMb());
        fail(withLastWords(exit, output.lastWords(false).isEmpty()));
        state = State.GONE;
        if (telemetry != null) {
            telemetry.close();
        }
        final FunctionError cause = fault == null ? exit : fault;
        if (start.isStarted()) {
            final List<Run> last = runs.removeAll(cause);
            log.close();
            notices.stopped(spec.id(), last);
        } else {
            start.exited(end, cause, hostFault);
        }
    }

    // ---- requests from the sandbox

    /** Registers a connection, or returns false if the sandbox has too many. */
    boolean admits(final RuntimeConnection connection) {
        countRequest();
        final int ofExtensions =
                CONNECTIONS_PER_EXTENSION
                        * (extensions == null ? function.extensions().size() : extensions.count());
        return connections.size() < 2 * spec.slots() + SPARE_CONNECTIONS + ofExtensions
                && connections.add(connection);
    }

    void countRequest() {
        if (++requests > MAX_REQUESTS) {
            fail(
                    FunctionError.of(
                            "Runtime.TooManyRequests",
                            "Runtime asked its API "
                                    + MAX_REQUESTS
                                    + " times without taking a call"));
            kill();
        }
    }

    void resetRequestCount() {
        requests = 0;
    }

    void closed(final RuntimeConnection connection) {
        connections.remove(connection);
        if (runs != null) {
            runs.closed(connection);
        }
        if (extensions != null) {
            extensions.closed(connection);
        }
    }

    /** Handles an initialisation error. Returns false if the runtime had already started. */
    boolean initFailed(final FunctionError error) {
        final boolean isInitialising = state == State.INITIALISING;
        if (isInitialising) {
            fail(error);
        }
        return isInitialising;
    }

    /** Accepts the offer if the bootstrap shares the worker's clock, which a micro-VM does not. */
    void offersToRunAhead(final RuntimeConnection connection, final long clockUs) {
        final long ageUs = System.nanoTime() / 1_000 - clockUs;
        if (state == State.INITIALISING
                && function.printsDirectly()
                && spec.slots() == 1
                && extensions == null
                && ageUs >= 0
                && ageUs <= start.elapsedNs() / 1_000) {
            connection.readToTheEnd();
            runs.sendAheadTo(connection);
            takesRunsAhead = true;
        }
    }

    /** Any thread may call this. */
    boolean takesRunsAhead() {
        return takesRunsAhead;
    }

    void next(final RuntimeConnection connection) {
        runs.next(connection);
        becomeReady();
    }

    @Override
    public void publish(final PlatformEvent event) {
        platform.publish(event);
    }

    @Override
    public void warn(final String text) {
        log.note(null, "berth: " + text);
    }
}
