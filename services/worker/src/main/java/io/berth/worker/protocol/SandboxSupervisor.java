package io.berth.worker.protocol;

import static io.berth.worker.protocol.RunOutcomes.bodyOf;
import static io.berth.worker.protocol.RunOutcomes.endOf;
import static io.berth.worker.protocol.RunOutcomes.eventOf;

import io.berth.schemas.payload.OpenRunDecoder;
import io.berth.schemas.payload.RunDecoder;
import io.berth.schemas.payload.RunEnd;
import io.berth.schemas.protocol.RefuseReason;
import io.berth.schemas.protocol.SandboxKind;
import io.berth.schemas.protocol.StartSandboxDecoder;
import io.berth.schemas.protocol.WorkerEventKind;
import io.berth.wire.BookingMark;
import io.berth.wire.ResultAttributes;
import io.berth.wire.ServerLimits;
import java.nio.charset.StandardCharsets;
import java.util.EnumSet;
import java.util.Set;

/**
 * Manages sandboxes and their runs: applies commands, enforces timeouts (rule 21), resolves races
 * of revocation and cancellation with a run's start (rules 20 and 22), and reports stuck runs.
 */
final class SandboxSupervisor {
    private static final long KILLED_PROCESS_GRACE_NS = 60_000_000_000L;

    /** The time that a process's extensions have to shut down, before its stop can be stuck. */
    private static final long SHUTDOWN_NS = 2_000_000_000L;

    private static final Set<SandboxKind> KINDS =
            EnumSet.range(SandboxKind.HANDLER, SandboxKind.SERVER);

    private final Registration registration;
    final SandboxRuntime runtime;
    private final EventSender events;
    private final ResultStore results;
    private final HeldSandboxes table;
    private final BookingEnds bookings;
    private final LoadTracker load;
    private final DeadlineList deadlines = new DeadlineList();
    private int runningCount;
    private int stuckRuns;
    private int stuckSandboxes;

    SandboxSupervisor(
            final Registration registration,
            final SandboxRuntime runtime,
            final EventSender events,
            final ResultStore results,
            final HeldSandboxes table,
            final BookingEnds bookings,
            final LoadTracker load) {
        this.load = load;
        this.registration = registration;
        this.runtime = runtime;
        this.events = events;
        this.results = results;
        this.table = table;
        this.bookings = bookings;
    }

    /**
     * Counts the stuck sandboxes that are not expected to exit. A killed process gets a grace
     * period, since on a busy host it may wait long for a CPU.
     */
    int hopelessSandboxes(final long nowNs) {
        int count = 0;
        for (int i = 0, size = table.size(); i < size; i++) {
            final Sandbox sandbox = table.at(i);
            if (sandbox.isStuck()
                    && (!sandbox.isProcess
                            || nowNs - sandbox.stuckSinceNs > KILLED_PROCESS_GRACE_NS)) {
                count++;
            }
        }
        return count;
    }

    /**
     * @return the number of sandboxes with a stuck run or a stuck stop.
     */
    int stuckSandboxes() {
        return stuckSandboxes;
    }

    /**
     * @return the number of active runs, including stuck ones.
     */
    int running() {
        return runningCount;
    }

    /**
     * @return the number of active runs that are not stuck.
     */
    int endingRuns() {
        return runningCount - stuckRuns;
    }

    // ---- commands

    void start(final long nowNs, final StartSandboxDecoder command) {
        final long sandboxId = command.sandboxId();
        final int slots = command.sandboxSlots();
        final SandboxKind kind = command.kind();
        if (table.find(sandboxId) != null) {
            registration.counts.ignored++;
            return;
        }
        final boolean sane = slots >= 1 && slots <= Sandbox.MAX_SLOTS && KINDS.contains(kind);
        if (!sane
                || registration.draining
                || table.size() >= registration.settings.maxSandboxes()) {
            registration.counts.startsFailed++;
            event(WorkerEventKind.START_FAILED, sandboxId, 0, 0, 0);
            return;
        }
        final Sandbox sandbox = new Sandbox(command, nowNs, registration.meter);
        table.add(sandbox);
        load.added(sandbox, kind);
        runtime.startSandbox(command);
    }

    void stop(final long nowNs, final long sandboxId) {
        final Sandbox sandbox = table.find(sandboxId);
        if (sandbox == null) {
            event(
                    WorkerEventKind.STOPPED,
                    sandboxId,
                    0,
                    0,
                    0); // the sandbox is unknown, so it counts as stopped
            return;
        }
        stop(nowNs, sandbox, RunSlot.Cause.STOP);
    }

    /**
     * Revokes the slot's tokens up to this one (rule 20). If the token's run has started, it
     * continues, but its booking ends. A finished or refused token has already been reported.
     */
    void revoke(final long sandboxId, final int sandboxSlot, final long token) {
        registration.tokenSeen(token);
        final RunSlot slot = table.slot(sandboxId, sandboxSlot);
        if (slot != null) {
            bookings.endUpTo(slot, token);
            if (token <= slot.lastToken) {
                return;
            }
        }
        bookings.revoke(sandboxId, sandboxSlot, slot, token);
    }

    void cancel(final long nowNs, final long sandboxId, final int sandboxSlot, final long token) {
        final RunSlot slot = table.slot(sandboxId, sandboxSlot);
        // A caller that has its outcome can only give up its booking, not the extensions' work.
        if (slot != null && slot.runningToken == token && token != 0 && slot.outcome == null) {
            registration.tokenSeen(token);
            interrupt(nowNs, slot, RunSlot.Cause.CANCEL);
        } else {
            revoke(sandboxId, sandboxSlot, token);
        }
    }

    // ---- runs

    void begin(
            final long nowNs,
            final RunSlot slot,
            final long replyTo,
            final RunDecoder run,
            final RunInput input) {
        occupy(nowNs, slot, replyTo, run, nowNs);
        if (!input.isAttempt() || admits(nowNs, slot, input.open)) {
            runtime.run(run, input);
        }
    }

    /** Like {@link #begin}, for a run that was sent ahead and admitted only until {@code dueNs}. */
    void follow(
            final long nowNs,
            final RunSlot slot,
            final long replyTo,
            final RunDecoder run,
            final RunInput input,
            final long dueNs) {
        occupy(nowNs, slot, replyTo, run, nowNs - dueNs < 0 ? nowNs : dueNs);
        if (input.isAttempt()) {
            final long request = input.open.identity();
            registration.gate.admitReserved(run.token(), request, slot.sandbox.publishedVersion);
            registration.observer.onAttempt(run.token(), request, input.open.attempt());
        }
    }

    private void occupy(
            final long nowNs,
            final RunSlot slot,
            final long replyTo,
            final RunDecoder run,
            final long timeoutFromNs) {
        slot.isFollowed = false;
        // A newer token may have been refused or revoked while the run waited in its sandbox.
        if (run.token() >= slot.lastToken) {
            slot.lastToken = run.token();
            slot.lastRefusal = io.berth.schemas.payload.RefuseReason.NONE;
        }
        slot.runningToken = run.token();
        slot.invocationId = run.invocationId();
        slot.sequence = run.sequence();
        slot.requestSlot = run.requestSlot();
        slot.replyTo = replyTo;
        slot.begunNs = nowNs;
        slot.sandbox.runsBegun++;
        slot.sandbox.lastBegunNs = nowNs;
        slot.cause = RunSlot.Cause.NONE;
        slot.answered = false;
        slot.callerVersion = run.actingVersion();
        load.began(nowNs, slot.sandbox.use);
        slot.sandbox.running++;
        runningCount++;
        registration.counts.begun++;
        deadlines.set(slot, timeoutFromNs + run.timeoutNs());
        if (BookingMark.isBooking(run.payloadLength())) {
            bookings.began(nowNs, slot, run);
        }
        registration.observer.onBegun(run, slot.sandbox.functionId);
    }

    private boolean admits(final long nowNs, final RunSlot slot, final OpenRunDecoder open) {
        final byte[] refusal =
                registration.gate.admit(
                        slot.runningToken,
                        open.identity(),
                        open.attempt(),
                        open.roster(),
                        slot.sandbox.publishedVersion);
        if (refusal == null) {
            registration.observer.onAttempt(slot.runningToken, open.identity(), open.attempt());
        } else {
            slot.output.attributes = ResultAttributes.HELD_BACK;
            end(nowNs, slot, false, refusal);
        }
        return refusal == null;
    }

    /** Sends the function's outcome. The run keeps its slot and its timeout until it ends. */
    void answered(
            final long nowNs, final RunSlot slot, final boolean returned, final byte[] result) {
        slot.outcome = endOf(slot.cause, returned);
        respond(nowNs, slot, slot.outcome, result);
    }

    private void respond(
            final long nowNs, final RunSlot slot, final RunEnd end, final byte[] result) {
        final byte[] body = bodyOf(slot, result);
        registration.observer.onEnded(slot.runningToken, slot.runNumber(), end, body);
        results.put(nowNs, slot, end, body);
    }

    void runEnded(
            final long nowNs, final RunSlot slot, final boolean returned, final byte[] result) {

        end(nowNs, slot, returned, result == null ? KeptResult.EMPTY : result);
        final Sandbox sandbox = slot.sandbox;
        if (sandbox.stopRequested && sandbox.running == 0 && !slot.isFollowed) {
            handStopOver(nowNs, sandbox);
        }
    }

    private void end(
            final long nowNs, final RunSlot slot, final boolean returned, final byte[] result) {
        load.ended(nowNs, slot);
        final RunEnd end = slot.outcome == null ? endOf(slot.cause, returned) : slot.outcome;
        if (slot.answered) {
            registration.observer.onEnded(
                    slot.runningToken, slot.runNumber(), end, bodyOf(slot, KeptResult.EMPTY));
        } else if (slot.outcome == null) {
            respond(nowNs, slot, end, result);
        }
        slot.outcome = null;
        final boolean isBooked = slot.isRunBooked();
        if (!isBooked) {
            event(
                    eventOf(end),
                    slot.sandbox.id,
                    slot.index,
                    slot.runningToken,
                    nowNs - slot.begunNs);
        }
        registration.counts.count(end);
        // A retry that the gate held back has not run, nor has a call that never reached its
        // server.
        if (slot.output.attributes != ResultAttributes.HELD_BACK
                && !slot.output.attributes.isNotDelivered()) {
            slot.sandbox.tally.onRan(end, nowNs - slot.begunNs);
        }
        slot.sandbox.spent |= slot.stuck || end == RunEnd.TIMED_OUT && !slot.isFollowed;
        if (slot.stuck) {
            slot.stuck = false;
            stuckRuns--;
            recountStuck(slot.sandbox, true);
        }
        deadlines.clear(slot);
        slot.runningToken = 0;
        slot.sandbox.running--;
        runningCount--;
        if (slot.sandbox.spent && !slot.answered && !slot.sandbox.stopRequested) {
            awaitInterrupted(nowNs, slot.sandbox);
        }
        if (isBooked) {
            bookings.runEnded(nowNs, slot.booking, end, nowNs - slot.begunNs);
        }
    }

    /** Interrupts a run. The first cause wins and determines the run's outcome. */
    void interrupt(final long nowNs, final RunSlot slot, final RunSlot.Cause cause) {
        if (slot.cause != RunSlot.Cause.NONE) {
            return;
        }
        slot.cause = cause;
        bookings.end(slot.booking);
        if (slot.sandbox.slots.length > 1 && !slot.sandbox.stopRequested) {
            giveUp(nowNs, slot);
        }
        if (slot.sandbox.isForwarding) {
            // The server continues the request, so the run keeps its slot and is never stuck.
            giveUp(nowNs, slot);
        } else {
            awaitInterrupted(nowNs, slot.sandbox);
        }
        runtime.interrupt(slot.sandbox.id, slot.index, slot.runningToken);
    }

    /** Responds early, since a run in a shared sandbox cannot be killed alone (rule 53). */
    private void giveUp(final long nowNs, final RunSlot slot) {
        final RunEnd told = endOf(slot.cause, false);
        final byte[] body = bodyOf(slot, KeptResult.EMPTY);
        if (slot.outcome == null) {
            registration.observer.onGivenUp(slot.runningToken, slot.runNumber(), told, body);
        }
        answerEarly(nowNs, slot, told, body);
        deadlines.clear(slot);
        if (!slot.sandbox.spent && !slot.sandbox.isForwarding) {
            slot.sandbox.spent = true;
            event(WorkerEventKind.RETIRING, slot.sandbox.id, slot.index, slot.runningToken, 0);
            endBookings(slot.sandbox);
        }
    }

    private void answerEarly(
            final long nowNs, final RunSlot slot, final RunEnd told, final byte[] body) {
        if (!slot.answered && slot.outcome == null) {
            results.put(nowNs, slot, told, body);
            slot.answered = true;
        }
    }

    /** Starts the stuck timer of interrupted runs, once no other run is active in the sandbox. */
    private void awaitInterrupted(final long nowNs, final Sandbox sandbox) {
        if (sandbox.hasWantedRun()) {
            return;
        }
        for (final RunSlot slot : sandbox.slots) {
            if (slot.isRunning()) {
                deadlines.set(slot, nowNs + registration.settings.stuckAfterNs());
            }
        }
    }

    // ---- stops

    /** Stops all sandboxes and interrupts their runs with the given cause. */
    void stopAll(final long nowNs, final RunSlot.Cause cause) {
        for (int i = table.size() - 1; i >= 0; i--) {
            final Sandbox sandbox = table.at(i);
            stop(nowNs, sandbox, cause);
            if (registration.state == RegistrationState.CLEARING
                    && sandbox.isForwarding
                    && !sandbox.stopHandedOver) {
                handStopOver(nowNs, sandbox); // The balancer keeps a dead worker's seats counted.
            }
        }
    }

    private void stop(final long nowNs, final Sandbox sandbox, final RunSlot.Cause cause) {
        if (sandbox.stopRequested) {
            return;
        }
        sandbox.stopRequested = true;
        sandbox.stopCause = cause;
        endBookings(sandbox);
        if (sandbox.running == 0) {
            handStopOver(nowNs, sandbox);
            return;
        }
        for (final RunSlot slot : sandbox.slots) {
            if (slot.isRunning()) {
                interrupt(nowNs, slot, cause);
            }
        }
    }

    /** Ends all bookings: idle ones now, the others when their run finishes. */
    void endBookings() {
        for (int i = 0, size = table.size(); i < size; i++) {
            endBookings(table.at(i));
        }
    }

    private void endBookings(final Sandbox sandbox) {
        for (final RunSlot slot : sandbox.slots) {
            bookings.end(slot.booking);
        }
    }

    private void handStopOver(final long nowNs, final Sandbox sandbox) {
        sandbox.stopHandedOver = true;
        final long shutdownNs = sandbox.isProcess ? SHUTDOWN_NS : 0;
        deadlines.set(sandbox, nowNs + shutdownNs + registration.settings.stuckAfterNs());
        runtime.stopSandbox(sandbox.id);
    }

    // ---- events from the runtime

    void started(final long nowNs, final long sandboxId) {
        final Sandbox sandbox = table.find(sandboxId);
        if (sandbox == null || sandbox.ready || sandbox.stopRequested) {
            registration.counts.ignored++;
            return;
        }
        sandbox.ready = true;
        load.started(sandbox);
        sandbox.tally.onStarted(sandbox.isProvisioned);
        registration.counts.sandboxesStarted++;
        registration.observer.onSandboxStarted(
                sandboxId, sandbox.functionId, sandbox.functionVersion);
        sandbox.startNs = nowNs - sandbox.commandedNs;
        event(WorkerEventKind.STARTED, sandboxId, 0, 0, sandbox.startNs);
    }

    void startFailed(final long nowNs, final long sandboxId) {
        final Sandbox sandbox = table.find(sandboxId);
        if (sandbox == null || sandbox.ready) {
            registration.counts.ignored++;
            return;
        }
        if (sandbox.stopRequested) {
            // The stop came too late to find anything, so the runtime may never report it.
            stopped(nowNs, sandboxId);
            return;
        }
        table.remove(sandbox);
        load.removed(sandbox);
        sandbox.tally.onStartFailed();
        sandbox.tally.close();
        registration.counts.startsFailed++;
        event(WorkerEventKind.START_FAILED, sandboxId, 0, 0, nowNs - sandbox.commandedNs);
    }

    /** Refuses further runs in a sandbox that is shutting down, so that they are placed again. */
    void ending(final long sandboxId) {
        final Sandbox sandbox = table.find(sandboxId);
        if (sandbox != null) {
            sandbox.spent = true;
            endBookings(sandbox);
        }
    }

    void serverErrs(final long seatId, final boolean hasRespondedWell) {
        if (registration.featureLevel >= ServerLimits.POOL_LEVEL && table.find(seatId) != null) {
            events.add(
                    WorkerEventKind.SERVER_ERRS,
                    seatId,
                    0,
                    0,
                    hasRespondedWell ? 1 : 0,
                    RefuseReason.NONE);
        }
    }

    /** Removes a sandbox that has stopped, on request or not, and ends its runs. */
    void stopped(final long nowNs, final long sandboxId) {
        final Sandbox sandbox = table.find(sandboxId);
        if (sandbox == null) {
            registration.counts.ignored++;
            return;
        }
        endBookings(sandbox);
        for (final RunSlot slot : sandbox.slots) {
            if (slot.isRunning()) {
                end(nowNs, slot, false, "the sandbox ended".getBytes(StandardCharsets.UTF_8));
            }
        }
        if (sandbox.stopStuck) {
            sandbox.stopStuck = false;
            recountStuck(sandbox, true);
        }
        deadlines.clear(sandbox);
        table.remove(sandbox);
        load.removed(sandbox);
        if (!sandbox.ready && nowNs - sandbox.commandedNs >= sandbox.startTimeoutNs) {
            sandbox.tally.onStartFailed();
        }
        sandbox.tally.close();
        if (sandbox.ready) {
            registration.counts.sandboxesGone++;
            registration.observer.onSandboxStopped(
                    sandboxId, sandbox.functionId, stopOf(sandbox.stopCause));
        }
        event(WorkerEventKind.STOPPED, sandboxId, 0, 0, 0);
    }

    private WorkerObserver.Stop stopOf(final RunSlot.Cause cause) {
        return switch (cause) {
            case NONE -> WorkerObserver.Stop.BY_ITSELF;
            case DRAIN -> WorkerObserver.Stop.DRAIN;
            default ->
                    registration.state == RegistrationState.CLEARING
                            ? WorkerObserver.Stop.DEAD
                            : WorkerObserver.Stop.COMMANDED;
        };
    }

    // ---- timers

    long untilDueNs(final long nowNs, final long mostNs) {
        return deadlines.untilDueNs(nowNs, mostNs);
    }

    int poll(final long nowNs) {
        int work = 0;
        for (Timed due = deadlines.takeDue(nowNs); due != null; due = deadlines.takeDue(nowNs)) {
            if (due instanceof RunSlot slot) {
                runDue(nowNs, slot);
            } else {
                stopDue(nowNs, (Sandbox) due);
            }
            work++;
        }
        return work;
    }

    private void runDue(final long nowNs, final RunSlot slot) {
        if (slot.cause == RunSlot.Cause.NONE) {
            interrupt(nowNs, slot, RunSlot.Cause.TIME_LIMIT);
            return;
        }
        final boolean wasStuck = slot.sandbox.isStuck();
        final RunEnd told = endOf(slot.cause, false);
        final byte[] body = bodyOf(slot, KeptResult.EMPTY);
        if (slot.outcome == null) {
            registration.observer.onStuck(slot.runningToken, slot.runNumber(), told, body);
        }
        // Respond now, as the run may never end. The slot stays held until it does.
        answerEarly(nowNs, slot, told, body);
        slot.stuck = true;
        stuckRuns++;
        becameStuck(nowNs, slot.sandbox, wasStuck);
        event(
                WorkerEventKind.STUCK,
                slot.sandbox.id,
                slot.index,
                slot.runningToken,
                nowNs - slot.begunNs);
    }

    private void stopDue(final long nowNs, final Sandbox sandbox) {
        final boolean wasStuck = sandbox.isStuck();
        sandbox.stopStuck = true;
        becameStuck(nowNs, sandbox, wasStuck);
        event(WorkerEventKind.STUCK, sandbox.id, 0, 0, 0);
    }

    private void becameStuck(final long nowNs, final Sandbox sandbox, final boolean wasStuck) {
        if (!wasStuck) {
            sandbox.stuckSinceNs = nowNs;
        }
        recountStuck(sandbox, wasStuck);
    }

    private void recountStuck(final Sandbox sandbox, final boolean wasStuck) {
        final boolean isStuck = sandbox.isStuck();
        if (isStuck && !wasStuck) {
            stuckSandboxes++;
            registration.counts.stuckEver++;
        } else if (!isStuck && wasStuck) {
            stuckSandboxes--;
        }
    }

    private void event(
            final WorkerEventKind kind,
            final long sandboxId,
            final int sandboxSlot,
            final long token,
            final long durationNs) {
        events.add(kind, sandboxId, sandboxSlot, token, durationNs, RefuseReason.NONE);
    }
}
