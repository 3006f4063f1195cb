package io.berth.placement;

import static io.berth.placement.state.RecordTable.NONE;
import static io.berth.placement.state.WorkerTable.BY_ITSELF;
import static io.berth.placement.state.WorkerTable.BY_NAME;
import static io.berth.placement.state.WorkerTable.BY_ZONE;

import io.berth.placement.state.ClusterTable;
import io.berth.placement.state.DeadlineQueue;
import io.berth.placement.state.Limits;
import io.berth.placement.state.PlacementState;
import io.berth.placement.state.SandboxTable;
import io.berth.placement.state.SweepKind;
import io.berth.placement.state.WorkerTable;
import io.berth.schemas.protocol.RejectReason;
import io.berth.schemas.protocol.WorkerState;

/**
 * Lets operators drain and restore workers and zones. A drain by name and a drain by zone are
 * independent, each with its own deadline. A worker returns to use when neither applies and it is
 * not draining of its own accord.
 */
public final class WorkerDrains {
    /** Maximum number of workers that one sweep step checks against the evacuated zones. */
    static final int MAX_WORKERS = 256;

    /** Maximum number of a function's sandboxes stopped in one step. */
    private static final int MAX_STOPPED = 64;

    private final PlacementCore core;
    private final PlacementState state;
    private final WorkerTable workers;
    private final ClusterTable cell;

    WorkerDrains(final PlacementCore core) {
        this.core = core;
        this.state = core.state;
        this.workers = state.workers;
        this.cell = state.cell;
    }

    // ---- commands

    public void drain(
            final long sessionId,
            final long correlationId,
            final String name,
            final long deadlineNs) {
        final int worker = find(name);
        final RejectReason reason =
                isDeadline(deadlineNs) ? reasonOf(worker) : RejectReason.INVALID_ARGUMENT;
        if (isRefused(sessionId, correlationId, reason)) {
            return;
        }
        workers.set(worker, WorkerTable.DRAIN_UNTIL_NS, untilNs(deadlineNs));
        hold(worker, BY_NAME);
        answer(sessionId, correlationId, state.workerId(worker), RejectReason.NONE);
    }

    /** Removes a worker whose machine is gone. Rejected if the worker was heard from recently. */
    public void forget(final long sessionId, final long correlationId, final String name) {
        final int worker = name == null ? NONE : state.workersByName.getValue(name);
        final RejectReason reason =
                worker != NONE && core.workerSessions.isHeardOf(worker)
                        ? RejectReason.WORKER_ID_IN_USE
                        : reasonOf(worker);
        if (isRefused(sessionId, correlationId, reason)) {
            return;
        }
        final long workerId = state.workerId(worker);
        core.workerSessions.goodbye(worker);
        answer(sessionId, correlationId, workerId, RejectReason.NONE);
    }

    public void undrain(final long sessionId, final long correlationId, final String name) {
        final int worker = find(name);
        if (isRefused(sessionId, correlationId, reasonOf(worker))) {
            return;
        }
        workers.set(worker, WorkerTable.DRAIN_UNTIL_NS, 0);
        release(worker, BY_NAME);
        answer(sessionId, correlationId, state.workerId(worker), RejectReason.NONE);
    }

    public void evacuate(
            final long sessionId, final long correlationId, final int zone, final long deadlineNs) {
        final boolean isInRange = isZone(zone) && isDeadline(deadlineNs);
        if (isRefused(
                sessionId,
                correlationId,
                isInRange ? RejectReason.NONE : RejectReason.INVALID_ARGUMENT)) {
            return;
        }
        cell.set(ClusterTable.EVACUATED_ZONES, cell.get(ClusterTable.EVACUATED_ZONES) | 1L << zone);
        cell.set(ClusterTable.EVACUATED_UNTIL_NS[zone], untilNs(deadlineNs));
        cell.set(ClusterTable.ZONE_CURSOR, 0);
        answer(sessionId, correlationId, 0, RejectReason.NONE);
    }

    public void restore(final long sessionId, final long correlationId, final int zone) {
        if (isRefused(
                sessionId,
                correlationId,
                isZone(zone) ? RejectReason.NONE : RejectReason.INVALID_ARGUMENT)) {
            return;
        }
        cell.set(
                ClusterTable.EVACUATED_ZONES,
                cell.get(ClusterTable.EVACUATED_ZONES) & ~(1L << zone));
        cell.set(ClusterTable.EVACUATED_UNTIL_NS[zone], 0);
        cell.set(ClusterTable.ZONE_CURSOR, 0);
        // Workers that the evacuation had not yet reached are usable immediately.
        core.scheduler.capacityFreed();
        answer(sessionId, correlationId, 0, RejectReason.NONE);
    }

    /** Returns the worker with this name, or -1 if it is unknown or dead. */
    private int find(final String name) {
        final int worker = name == null ? NONE : state.workersByName.getValue(name);
        return worker != NONE && workers.get(worker, WorkerTable.STATE) != WorkerState.DEAD.value()
                ? worker
                : NONE;
    }

    private static RejectReason reasonOf(final int worker) {
        return worker == NONE ? RejectReason.UNKNOWN_WORKER : RejectReason.NONE;
    }

    private static boolean isZone(final int zone) {
        return Limits.isIn(zone, 0, Limits.MAX_ZONE);
    }

    private static boolean isDeadline(final long deadlineNs) {
        return deadlineNs == 0 || Limits.isDuration(deadlineNs);
    }

    private long untilNs(final long deadlineNs) {
        return deadlineNs == 0 ? 0 : state.nowNs() + deadlineNs;
    }

    private boolean isRefused(
            final long sessionId, final long correlationId, final RejectReason reason) {
        final RejectReason first = state.isInitialised() ? reason : RejectReason.NOT_INITIALISED;
        if (first == RejectReason.NONE) {
            return false;
        }
        answer(sessionId, correlationId, 0, first);
        return true;
    }

    private void answer(
            final long sessionId,
            final long correlationId,
            final long id,
            final RejectReason reason) {
        core.operators.answer(sessionId, correlationId, id, 0, reason);
    }

    // ---- one worker

    private void hold(final int worker, final int bit) {
        core.steps.take(1);
        workers.set(worker, WorkerTable.DRAINING, workers.get(worker, WorkerTable.DRAINING) | bit);
        schedule(worker);
        core.workerSessions.stopPlacing(worker);
        countAnew(worker);
    }

    private void release(final int worker, final int bit) {
        core.steps.take(1);
        workers.set(worker, WorkerTable.DRAINING, workers.get(worker, WorkerTable.DRAINING) & ~bit);
        schedule(worker);
        core.workerSessions.placeAgain(worker);
        countAnew(worker);
    }

    /** Recounts a disconnected worker's labels and provisioned sandboxes when its drains change. */
    private void countAnew(final int worker) {
        if (workers.get(worker, WorkerTable.STATE) == WorkerState.DISCONNECTED.value()) {
            core.workerSessions.indexLabels(worker);
            core.sweeps.add(worker, SweepKind.STOP_IDLE);
        }
    }

    /** Updates the zone drain of a registering or resuming worker; returns whether it drains. */
    boolean isHeld(final int worker) {
        final int others = workers.get(worker, WorkerTable.DRAINING) & ~BY_ZONE;
        workers.set(
                worker,
                WorkerTable.DRAINING,
                state.isEvacuated(worker) ? others | BY_ZONE : others);
        schedule(worker);
        return workers.get(worker, WorkerTable.DRAINING) != 0;
    }

    /** Returns whether an operator has drained the worker, by name or by zone. */
    boolean isDrained(final int worker) {
        return (workers.get(worker, WorkerTable.DRAINING) & BY_NAME) != 0
                || state.isEvacuated(worker);
    }

    /** Returns the time until the drain deadline: 0 if it has passed, -1 if there is none. */
    long remainingNs(final int worker) {
        final long untilNs = deadlineNs(worker);
        if (untilNs == 0) {
            return -1;
        }
        return untilNs > state.nowNs() ? untilNs - state.nowNs() : 0;
    }

    /** Returns whether the worker's drain deadline has passed. */
    boolean isOver(final int worker) {
        return remainingNs(worker) == 0;
    }

    /** Returns the earlier of the worker's drain deadlines, or 0 if it has none. */
    private long deadlineNs(final int worker) {
        final int draining = workers.get(worker, WorkerTable.DRAINING);
        final long byName =
                (draining & BY_NAME) != 0 ? workers.get(worker, WorkerTable.DRAIN_UNTIL_NS) : 0;
        final long byZone =
                (draining & BY_ZONE) != 0
                        ? cell.get(
                                ClusterTable.EVACUATED_UNTIL_NS[
                                        workers.get(worker, WorkerTable.ZONE)])
                        : 0;
        if (byName == 0 || byZone == 0) {
            return byName + byZone;
        }
        return byName < byZone ? byName : byZone;
    }

    private void schedule(final int worker) {
        final long untilNs = deadlineNs(worker);
        if (untilNs == 0) {
            cancelTimer(worker);
        } else {
            state.deadlines.set(DeadlineQueue.DRAIN, worker, untilNs);
        }
    }

    /** Cancels the drain timer. Must precede freeing the worker's record. */
    void cancelTimer(final int worker) {
        state.deadlines.cancel(DeadlineQueue.DRAIN, worker);
    }

    /** Stops the worker's remaining sandboxes when the drain deadline passes. */
    void onTimer(final int worker) {
        if (state.isConnected(worker)) {
            core.sweeps.add(worker, SweepKind.STOP_ALL);
        }
    }

    // ---- provisioned sandboxes, which stop only after they have been replaced

    /**
     * Returns whether a draining worker's idle sandbox may stop: the worker itself asked to drain,
     * the deadline has passed, or the function has all its provisioned sandboxes elsewhere.
     */
    boolean mayGo(final int sandbox) {
        final int worker = state.sandboxes.get(sandbox, SandboxTable.WORKER);
        return (workers.get(worker, WorkerTable.DRAINING) & BY_ITSELF) != 0
                || isOver(worker)
                || core.provisioned.isComplete(state.sandboxes.get(sandbox, SandboxTable.FUNCTION));
    }

    /** Stops the function's sandboxes on draining workers once their replacements are ready. */
    void replaced(final int function) {
        for (int i = 0; i < MAX_STOPPED && !state.leaving.isEmpty(function); i++) {
            if (i > 0 && !core.steps.areLeft()) {
                break;
            }
            final int sandbox = state.leaving.first(function);
            if (!core.sandboxes.isStale(sandbox) && !core.provisioned.isComplete(function)) {
                return;
            }
            core.sandboxes.park(sandbox);
            final int worker = state.sandboxes.get(sandbox, SandboxTable.WORKER);
            if (workers.get(worker, WorkerTable.DRAINING) != 0 && state.isConnected(worker)) {
                core.sandboxes.stop(sandbox);
            }
        }
        if (!state.leaving.isEmpty(function)) {
            core.scheduler.wakeAt(function, state.nowNs() + 1);
        }
    }

    // ---- zones, a bounded number of workers in each step

    boolean hasWork() {
        return cell.get(ClusterTable.ZONE_CURSOR) != NONE;
    }

    void sweepStep() {
        int worker = cell.get(ClusterTable.ZONE_CURSOR);
        if (worker == NONE) {
            return;
        }
        for (int i = 0; i < MAX_WORKERS && worker < workers.highWater(); i++, worker++) {
            if (!core.steps.areLeft()) {
                break;
            }
            if (workers.isLive(worker)
                    && workers.get(worker, WorkerTable.STATE) != WorkerState.DEAD.value()) {
                settle(worker);
            }
        }
        cell.set(ClusterTable.ZONE_CURSOR, worker < workers.highWater() ? worker : NONE);
    }

    /**
     * Drains a worker of an evacuated zone before the scan of that zone reaches it. Otherwise it
     * could lose its idle sandboxes while it is still ACTIVE.
     */
    void bringInLine(final int worker) {
        if (state.isActive(worker) && state.isEvacuated(worker)) {
            hold(worker, BY_ZONE);
        }
    }

    private void settle(final int worker) {
        if (state.isEvacuated(worker)) {
            hold(worker, BY_ZONE);
        } else if ((workers.get(worker, WorkerTable.DRAINING) & BY_ZONE) != 0) {
            release(worker, BY_ZONE);
        }
    }
}
