package io.berth.placement;

import static io.berth.placement.state.RecordTable.NONE;

import io.berth.placement.message.WorkerRequests.WorkerEvent;
import io.berth.placement.state.PlacementState;
import io.berth.placement.state.SandboxTable;
import io.berth.placement.state.Slots;
import io.berth.placement.state.WorkerTable;
import io.berth.schemas.protocol.InvocationState;
import io.berth.schemas.protocol.RefuseReason;
import io.berth.schemas.protocol.WorkerEventKind;

/** Applies worker events in sequence order, each exactly once (rules 18, 20 to 23). */
public final class WorkerEventHandler {
    /** Maximum number of events in one message. */
    private static final int MAX_EVENTS = 64;

    private final PlacementCore core;
    private final PlacementState state;
    private final SandboxTable sandboxes;
    private final WorkerTable workers;

    /** Calls for which recalled bookings have ended, each with the sandbox that came free. */
    private final int[] toServe = new int[2 * MAX_EVENTS];

    private int toServeSize;

    WorkerEventHandler(final PlacementCore core) {
        this.core = core;
        this.state = core.state;
        this.sandboxes = state.sandboxes;
        this.workers = state.workers;
    }

    public void apply(final int worker, final long number, final WorkerEvent event) {
        if (number != workers.get(worker, WorkerTable.LAST_EVENT_APPLIED) + 1) {
            // A duplicate or a gap. The acknowledgement tells the worker where to resend from.
            return;
        }
        workers.set(worker, WorkerTable.LAST_EVENT_APPLIED, number);
        if (event.kind == WorkerEventKind.DRAINING) {
            core.workerSessions.drain(worker);
            return;
        }
        final int sandbox = state.findSandbox(worker, event.sandboxId);
        if (sandbox == NONE
                || !state.slots.isPossible(sandbox, event.sandboxSlot)
                || event.kind == null
                || !apply(sandbox, event)) {
            state.countIgnored();
        }
    }

    /** Serves calls from recalled slots, after all events of a message have been applied. */
    public void applied() {
        for (int i = 0; i < toServeSize; i += 2) {
            core.recalls.serve(toServe[i], toServe[i + 1]);
        }
        toServeSize = 0;
    }

    /** Defers serving a call, because a later event may report that the sandbox is gone. */
    private void serveLater(final int waiting, final int sandbox) {
        if (waiting != NONE && toServeSize < toServe.length) {
            toServe[toServeSize++] = waiting;
            toServe[toServeSize++] = sandbox;
        }
    }

    private boolean apply(final int sandbox, final WorkerEvent event) {
        switch (event.kind) {
            case STARTED:
                return started(sandbox, event.durationNs);
            case START_FAILED:
                return startFailed(sandbox);
            case STOPPED:
                stopped(sandbox);
                return true;
            case LEAVING:
                core.handovers.replace(sandbox);
                return true;
            case SERVER_ERRS:
                return core.servers.errs(sandbox, event.durationNs != 0);
            default:
                final int slot = Slots.of(sandbox, event.sandboxSlot);
                return isHolder(slot, event.token) && applyToSlot(slot, event);
        }
    }

    private boolean applyToSlot(final int slot, final WorkerEvent event) {
        final long durationNs = event.durationNs;
        return switch (event.kind) {
            case COMPLETED -> ended(slot, InvocationState.COMPLETED, durationNs);
            case FAILED -> ended(slot, InvocationState.FAILED, durationNs);
            case TIMED_OUT -> ended(slot, InvocationState.TIMED_OUT, durationNs);
            case CANCELLED -> ended(slot, InvocationState.CANCELLED, durationNs);
            case REFUSED -> refused(slot, event.refuseReason);
            case REVOKED -> returned(slot);
            case STUCK -> stuck(slot);
            case BOOKING_ENDED -> bookingEnded(slot, durationNs, false);
            case BOOKING_TIMED_OUT -> bookingEnded(slot, durationNs, true);
            case BOOKING_RUNS -> core.bookings.runs(slot);
            case RETIRING -> retiring(Slots.sandboxOf(slot));
            default -> false;
        };
    }

    private boolean isHolder(final int slot, final long token) {
        return state.slots.isHeld(slot) && state.slots.token(slot) == token;
    }

    private boolean started(final int sandbox, final long durationNs) {
        if (sandboxes.get(sandbox, SandboxTable.STATE) != SandboxTable.STARTING) {
            return false;
        }
        final int function = sandboxes.get(sandbox, SandboxTable.FUNCTION);
        if (!core.sandboxes.isFormer(sandbox)) {
            core.functionService.startTook(function, durationNs);
        }
        core.observer.started(sandbox, durationNs);
        core.startFailures.succeeded(sandbox, durationNs);
        core.workerReports.started(sandbox);
        core.sandboxes.becomeIdle(sandbox);
        core.scheduler.mark(function);
        core.scheduler.capacityFreed();
        return true;
    }

    private boolean startFailed(final int sandbox) {
        final int current = sandboxes.get(sandbox, SandboxTable.STATE);
        final boolean isStart =
                current == SandboxTable.STARTING
                        || (current == SandboxTable.STOPPING && sandboxes.used(sandbox) == 0);
        if (!isStart || sandboxes.get(sandbox, SandboxTable.HELD) == 1) {
            return false;
        }
        if (current == SandboxTable.STARTING) {
            core.startFailures.failed(sandbox);
        }
        final int function = sandboxes.get(sandbox, SandboxTable.FUNCTION);
        core.sandboxes.remove(sandbox);
        core.keepAlive.startFailed(function);
        core.startFailures.markHopeless(function);
        return true;
    }

    /** Removes a stopped sandbox. Runs report their end first, so remaining holders never ran. */
    private void stopped(final int sandbox) {
        for (int slot = state.slots.first(sandbox); slot != NONE; slot = state.slots.next(slot)) {
            final int invocation = state.slots.holder(slot);
            core.sandboxes.releaseSlot(slot);
            if (invocation != NONE) {
                core.invocations.returned(invocation);
            }
        }
        core.sandboxes.remove(sandbox);
    }

    private boolean ended(final int slot, final InvocationState end, final long durationNs) {
        final int sandbox = Slots.sandboxOf(slot);
        final int invocation = state.slots.holder(slot);
        final long token = state.slots.token(slot);
        core.observer.ran(sandbox, invocation, 1, durationNs);
        if (end == InvocationState.COMPLETED || end == InvocationState.FAILED) {
            core.functionService.runTook(sandboxes.get(sandbox, SandboxTable.FUNCTION), durationNs);
        }
        core.sandboxes.releaseSlot(slot);
        if (invocation != NONE) {
            core.invocations.finish(invocation, end, token);
        }
        if (end == InvocationState.TIMED_OUT) {
            core.shared.retire(sandbox);
        } else {
            serveAgain(sandbox);
        }
        return true;
    }

    private boolean bookingEnded(final int slot, final long lastRun, final boolean isTimedOut) {
        final int sandbox = Slots.sandboxOf(slot);
        final int waiting = core.recalls.servedBy(slot);
        final long unusedSinceNs = core.standing.unusedSinceNs(state.slots.holder(slot), lastRun);
        if (!core.bookings.ended(slot, lastRun, isTimedOut)) {
            return false;
        }
        if (isTimedOut) {
            core.shared.retire(sandbox);
        } else {
            serveAgain(sandbox);
            core.keepAlive.wasUnusedSince(sandbox, unusedSinceNs);
        }
        serveLater(waiting, sandbox);
        return true;
    }

    /** Only a sandbox that was BUSY goes back to the pool; one that was stuck is stopped. */
    private void serveAgain(final int sandbox) {
        if (sandboxes.get(sandbox, SandboxTable.STATE) != SandboxTable.BUSY) {
            core.sandboxes.stop(sandbox);
        } else if (sandboxes.get(sandbox, SandboxTable.HELD) == 1) {
            core.shared.relist(sandbox);
        } else {
            core.sandboxes.becomeIdle(sandbox);
        }
    }

    private boolean refused(final int slot, final RefuseReason reason) {
        final int sandbox = Slots.sandboxOf(slot);
        if (reason == RefuseReason.UNKNOWN_SANDBOX || reason == RefuseReason.BUSY) {
            // The worker and the state disagree about this sandbox, so it is retired.
            if (sandboxes.get(sandbox, SandboxTable.RETIRING) == 0) {
                state.countRepair();
            }
            final int invocation = state.slots.holder(slot);
            core.sandboxes.releaseSlot(slot);
            core.shared.retire(sandbox);
            if (invocation != NONE) {
                core.invocations.returned(invocation);
            }
            return true;
        }
        return returned(slot);
    }

    private boolean returned(final int slot) {
        final int sandbox = Slots.sandboxOf(slot);
        final int invocation = state.slots.holder(slot);
        final int waiting = core.recalls.servedBy(slot);
        final long unusedSinceNs = core.standing.unusedSinceNs(invocation, 0);
        core.sandboxes.releaseSlot(slot);
        if (invocation != NONE) {
            core.invocations.returned(invocation);
        }
        serveAgain(sandbox);
        core.keepAlive.wasUnusedSince(sandbox, unusedSinceNs);
        serveLater(waiting, sandbox);
        return true;
    }

    private boolean stuck(final int slot) {
        final int sandbox = Slots.sandboxOf(slot);
        final int invocation = state.slots.holder(slot);
        if (sandboxes.get(sandbox, SandboxTable.STATE) == SandboxTable.STUCK
                && invocation == NONE) {
            return false;
        }
        core.sandboxes.becomeStuck(sandbox);
        core.sandboxes.disown(slot);
        core.invocations.lose(invocation);
        return true;
    }

    private boolean retiring(final int sandbox) {
        if (!sandboxes.isShared(sandbox)) {
            return false;
        }
        core.shared.retire(sandbox);
        return true;
    }
}
