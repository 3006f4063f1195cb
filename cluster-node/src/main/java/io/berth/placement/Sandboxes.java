package io.berth.placement;

import static io.berth.placement.state.RecordTable.NONE;
import static io.berth.placement.state.SandboxTable.BUSY;
import static io.berth.placement.state.SandboxTable.IDLE;
import static io.berth.placement.state.SandboxTable.IN_POOL;
import static io.berth.placement.state.SandboxTable.LEAVING;
import static io.berth.placement.state.SandboxTable.LOST;
import static io.berth.placement.state.SandboxTable.STARTING;
import static io.berth.placement.state.SandboxTable.STOPPING;
import static io.berth.placement.state.SandboxTable.STUCK;

import io.berth.placement.state.ClusterTable;
import io.berth.placement.state.DeadlineQueue;
import io.berth.placement.state.FunctionTable;
import io.berth.placement.state.PlacementState;
import io.berth.placement.state.SandboxTable;
import io.berth.placement.state.ServerTable;
import io.berth.placement.state.Slots;
import io.berth.placement.state.WorkerTable;
import io.berth.schemas.protocol.StartCause;
import io.berth.schemas.protocol.WorkerState;

/** Drives sandboxes through STARTING, IDLE, BUSY, STOPPING, LOST and STUCK, and counts them. */
public final class Sandboxes {
    private static final int MAX_REPOOL_STEPS = 256;

    /** Number of pool entries that can be traversed for one budget step. */
    private static final int REPOOL_STEPS_OF_ONE = 16;

    private final PlacementCore core;
    private final PlacementState state;
    private final SandboxTable table;
    private final FunctionTable functions;
    private final WorkerTable workers;

    Sandboxes(final PlacementCore core) {
        this.core = core;
        this.state = core.state;
        this.table = state.sandboxes;
        this.functions = state.functions;
        this.workers = state.workers;
    }

    /** Tells the worker to start a sandbox. The sandbox must fit both worker and table. */
    void start(final int function, final int worker, final StartCause cause) {
        start(table.allocate(), function, worker, cause);
    }

    /** Starts the seat of one slot of a server. */
    void startSeat(final int server, final int number, final int worker) {
        final int sandbox = table.allocate();
        state.seats.add(server, number, sandbox);
        start(
                sandbox,
                state.servers.get(server, ServerTable.FUNCTION),
                worker,
                StartCause.EXPECTED);
    }

    private void start(
            final int sandbox, final int function, final int worker, final StartCause cause) {
        core.steps.take(2);
        assert state.isActive(worker) : "sandboxes start only on active workers";
        assert workers.get(worker, WorkerTable.SANDBOXES)
                        < workers.get(worker, WorkerTable.MAX_SANDBOXES)
                : "a start keeps the worker's limit of sandboxes";
        table.set(sandbox, SandboxTable.FUNCTION, function);
        table.set(
                sandbox,
                SandboxTable.FUNCTION_VERSION,
                functions.get(function, FunctionTable.VERSION));
        table.set(
                sandbox,
                SandboxTable.TIMEOUT_NS,
                functions.get(function, FunctionTable.TIMEOUT_NS));
        table.set(
                sandbox, SandboxTable.MEMORY_MB, functions.get(function, FunctionTable.MEMORY_MB));
        table.set(sandbox, SandboxTable.WORKER, worker);
        table.set(sandbox, SandboxTable.STATE, STARTING);
        core.shared.starts(sandbox, function, worker);
        functions.add(function, FunctionTable.SANDBOXES, 1);
        workers.add(worker, WorkerTable.SANDBOXES, 1);
        changeUsedMb(worker, state.footprintMb(sandbox));
        state.workerSandboxes.addLast(worker, sandbox);
        state.fleet.sandboxAdded(function, worker, workers.get(worker, WorkerTable.ZONE), STARTING);
        enter(sandbox);
        core.provisioned.recount(sandbox);
        wakeAt(sandbox, state.nowNs() + state.settings.startTimeoutNs());
        table.set(
                sandbox,
                SandboxTable.START_COMMAND,
                core.commands.issue(worker, WorkerCommands.START, state.sandboxId(sandbox), 0, 0));
        core.observer.starts(sandbox, cause);
    }

    /** Makes an unoccupied sandbox idle, or stops it if it must not serve again. */
    void becomeIdle(final int sandbox) {
        assert table.get(sandbox, SandboxTable.HELD) == 0 : "an idle sandbox holds no slot";
        final int worker = table.get(sandbox, SandboxTable.WORKER);
        final boolean isDraining =
                workers.get(worker, WorkerTable.STATE) == WorkerState.DRAINING.value();
        if (isStale(sandbox)
                || table.get(sandbox, SandboxTable.RETIRING) == 1
                || (isDraining && core.workerDrains.mayGo(sandbox))
                || core.quotas.isExceeded(table.get(sandbox, SandboxTable.FUNCTION))
                || core.keepAlive.stopsUntilExpected(sandbox)) {
            stop(sandbox);
            return;
        }
        table.set(sandbox, SandboxTable.SINCE_NS, state.nowNs());
        core.eviction.appraise(sandbox);
        changeState(sandbox, IDLE);
        retime(sandbox);
        if (state.isActive(worker)) {
            table.set(sandbox, SandboxTable.POOLED, IN_POOL);
            state.pool.addFirst(table.get(sandbox, SandboxTable.FUNCTION), sandbox);
            core.scheduler.idleAppeared();
            core.quotas.roomAppeared(table.get(sandbox, SandboxTable.FUNCTION));
        } else if (isDraining) {
            leaveLater(sandbox);
        }
    }

    /** Keeps an idle sandbox on a draining worker until its function has others elsewhere. */
    void leaveLater(final int sandbox) {
        assert table.get(sandbox, SandboxTable.STATE) == IDLE
                : "only an idle sandbox waits to leave";
        if (table.get(sandbox, SandboxTable.POOLED) != LEAVING) {
            park(sandbox);
            table.set(sandbox, SandboxTable.POOLED, LEAVING);
            state.leaving.addLast(table.get(sandbox, SandboxTable.FUNCTION), sandbox);
        }
    }

    /** Returns whether the sandbox is outdated or its worker has lost a required label. */
    boolean isStale(final int sandbox) {
        return isFormer(sandbox) || lacksLabels(sandbox);
    }

    /** Returns whether the sandbox's worker lacks a label that the function requires. */
    public boolean lacksLabels(final int sandbox) {
        final long required = state.requiredLabels(table.get(sandbox, SandboxTable.FUNCTION));
        final int worker = table.get(sandbox, SandboxTable.WORKER);
        return (required & ~workers.get(worker, WorkerTable.LABELS)) != 0;
    }

    /** Returns whether the sandbox's function was deleted or has a newer revision. */
    public boolean isFormer(final int sandbox) {
        final int function = table.get(sandbox, SandboxTable.FUNCTION);
        return functions.get(function, FunctionTable.DELETED) == 1
                || functions.get(function, FunctionTable.VERSION)
                        != table.get(sandbox, SandboxTable.FUNCTION_VERSION);
    }

    /** Takes the sandbox out of the pool, so that it gets no calls until it is listed again. */
    void park(final int sandbox) {
        if (table.get(sandbox, SandboxTable.POOLED) == IN_POOL) {
            state.pool.remove(table.get(sandbox, SandboxTable.FUNCTION), sandbox);
        } else if (table.get(sandbox, SandboxTable.POOLED) == LEAVING) {
            state.leaving.remove(table.get(sandbox, SandboxTable.FUNCTION), sandbox);
        } else if (core.shared.hasRoom(sandbox)) {
            state.busy.remove(table.get(sandbox, SandboxTable.FUNCTION), sandbox);
            state.busy.addLast(table.get(sandbox, SandboxTable.FUNCTION), sandbox);
        }
        table.set(sandbox, SandboxTable.POOLED, 0);
    }

    /** Lists a parked sandbox again. An idle one is inserted in order of last use. */
    void unpark(final int sandbox) {
        if (table.isShared(sandbox) && table.get(sandbox, SandboxTable.STATE) == BUSY) {
            core.shared.relist(sandbox);
            core.scheduler.mark(table.get(sandbox, SandboxTable.FUNCTION));
        }
        if (table.get(sandbox, SandboxTable.STATE) != IDLE
                || table.get(sandbox, SandboxTable.POOLED) == IN_POOL) {
            return;
        }
        park(sandbox);
        if (isStale(sandbox) || core.quotas.isExceeded(table.get(sandbox, SandboxTable.FUNCTION))) {
            stop(sandbox);
            return;
        }
        final int function = table.get(sandbox, SandboxTable.FUNCTION);
        int newer = NONE;
        int other = state.pool.first(function);
        int looked = 0;
        while (looked < MAX_REPOOL_STEPS && other != NONE && isNewer(other, sandbox)) {
            newer = other;
            other = state.pool.next(other);
            looked++;
        }
        core.steps.take(1 + looked / REPOOL_STEPS_OF_ONE);
        table.set(sandbox, SandboxTable.POOLED, IN_POOL);
        if (newer == NONE) {
            state.pool.addFirst(function, sandbox);
        } else {
            state.pool.addAfter(function, newer, sandbox);
        }
        core.scheduler.mark(function);
    }

    private boolean isNewer(final int a, final int b) {
        return table.get(a, SandboxTable.SINCE_NS) > table.get(b, SandboxTable.SINCE_NS)
                || (table.get(a, SandboxTable.SINCE_NS) == table.get(b, SandboxTable.SINCE_NS)
                        && table.get(a, SandboxTable.TOKEN) > table.get(b, SandboxTable.TOKEN));
    }

    /** Reschedules the idle sandbox's next keep-alive check. */
    void retime(final int sandbox) {
        wakeAt(sandbox, core.keepAlive.nextCheckNs(sandbox));
    }

    /** Grants the invocation a slot in the sandbox and returns that slot. */
    int grant(final int sandbox, final int invocation, final long token) {
        assert table.get(sandbox, SandboxTable.STATE) == IDLE
                        || table.get(sandbox, SandboxTable.STATE) == BUSY && table.isShared(sandbox)
                : "only an idle or a shared sandbox has a free slot";
        assert token > table.get(sandbox, SandboxTable.TOKEN) : "a sandbox's tokens increase";
        assert state.isInUse(table.get(sandbox, SandboxTable.WORKER))
                : "calls go only to connected workers";
        final int function = table.get(sandbox, SandboxTable.FUNCTION);
        if (!state.invocations.isUncalled(invocation)) {
            core.keepAlive.beforeGrant(function, invocation);
            core.provisioned.beforeGrant(function);
        }
        if (table.get(sandbox, SandboxTable.HELD) == 0) {
            changeState(sandbox, BUSY);
            workers.add(table.get(sandbox, SandboxTable.WORKER), WorkerTable.BUSY, 1);
        }
        final int slot = state.slots.hold(sandbox, invocation, token);
        table.set(
                sandbox,
                SandboxTable.USES,
                GreedyDual.oneMore(table.get(sandbox, SandboxTable.USES)));
        table.set(sandbox, SandboxTable.SINCE_NS, state.nowNs());
        core.limits.changeInFlight(function, 1);
        if (state.seats.isSeat(sandbox)) {
            core.servers.granted(state.seats.serverOf(sandbox), token);
        }
        if (table.isShared(sandbox)) {
            core.shared.relist(sandbox);
        }
        return slot;
    }

    /** Releases a slot that its worker reported free, or in which nothing can still be running. */
    void releaseSlot(final int slot) {
        assert state.slots.isHeld(slot) : "a slot is freed once";
        final int sandbox = Slots.sandboxOf(slot);
        final int function = table.get(sandbox, SandboxTable.FUNCTION);
        core.loads.released(slot);

        state.standing.remove(slot);
        state.slots.free(slot);
        if (table.get(sandbox, SandboxTable.HELD) == 0) {
            workers.add(table.get(sandbox, SandboxTable.WORKER), WorkerTable.BUSY, -1);
            core.loads.sandboxFreed(table.get(sandbox, SandboxTable.WORKER));
        }
        countReleased(function, 1);
    }

    /** Counts slots of the function as free, and wakes the calls that wait for them. */
    void countReleased(final int function, final int slots) {
        core.limits.changeInFlight(function, -slots);
        core.keepAlive.afterRelease(function);
        core.scheduler.mark(function);
        if (functions.isPartition(function)) {
            core.partitions.admitNext(functions.baseOf(function));
        }
        if (core.limits.freedForOthers(function)) {
            core.scheduler.tenantSlotFreed(functions.get(function, FunctionTable.TENANT));
        }
    }

    /** Detaches a slot from its invocation, which is about to be LOST. The slot stays held. */
    void disown(final int slot) {
        assert state.slots.isHeld(slot) : "only a held slot has a holder";
        core.loads.released(slot);
        state.standing.setResting(state.slots.holder(slot), false);
        state.slots.disown(slot);
    }

    /** Tells the worker to stop the sandbox. Its slots stay held until the worker confirms. */
    void stop(final int sandbox) {
        final int current = table.get(sandbox, SandboxTable.STATE);
        if (current == STOPPING || current == LOST) {
            return;
        }
        final int worker = table.get(sandbox, SandboxTable.WORKER);
        if (workers.get(worker, WorkerTable.STATE) == WorkerState.DEAD.value()) {
            if (table.get(sandbox, SandboxTable.HELD) == 0) {
                remove(sandbox);
            }
            return;
        }
        core.steps.take(1);
        core.observer.goes(sandbox);
        changeState(sandbox, STOPPING);
        cancelTimer(sandbox);
        core.commands.issue(worker, WorkerCommands.STOP, state.sandboxId(sandbox), 0, 0);
        if (current == STARTING || current == BUSY) {
            // Calls that were waiting for this sandbox may now need another start.
            core.scheduler.mark(table.get(sandbox, SandboxTable.FUNCTION));
        }
        if (current == STARTING) {
            core.scheduler.capacityFreed();
        }
    }

    void becomeStuck(final int sandbox) {
        changeState(sandbox, STUCK);
        core.scheduler.mark(table.get(sandbox, SandboxTable.FUNCTION));
    }

    /** Marks a dead worker's sandbox LOST. Its slots count until its runs time out (rule 26). */
    void becomeLost(final int sandbox) {
        assert table.get(sandbox, SandboxTable.HELD) == 1
                : "a sandbox is lost only while a run may go on";
        core.observer.goes(sandbox);
        changeState(sandbox, LOST);
        core.outages.strand(sandbox);
        wakeAt(
                sandbox,
                state.nowNs()
                        + table.get(sandbox, SandboxTable.TIMEOUT_NS)
                        + state.settings.timeoutMarginNs());
    }

    /** Removes a sandbox that no longer exists and holds no slots. */
    void remove(final int sandbox) {
        assert table.get(sandbox, SandboxTable.HELD) == 0
                : "a sandbox goes only after its slots are free";
        core.observer.goes(sandbox);
        final int function = table.get(sandbox, SandboxTable.FUNCTION);
        final int worker = table.get(sandbox, SandboxTable.WORKER);
        core.steps.take(1);
        leave(sandbox);
        core.provisioned.discount(sandbox);
        cancelTimer(sandbox);
        if (workers.get(worker, WorkerTable.SWEEP_CURSOR) == sandbox) {
            workers.set(worker, WorkerTable.SWEEP_CURSOR, state.workerSandboxes.next(sandbox));
        }
        state.workerSandboxes.remove(worker, sandbox);
        state.fleet.sandboxRemoved(
                function,
                worker,
                workers.get(worker, WorkerTable.ZONE),
                table.get(sandbox, SandboxTable.STATE));
        workers.add(worker, WorkerTable.SANDBOXES, -1);
        functions.add(function, FunctionTable.SANDBOXES, -1);
        changeUsedMb(worker, -state.footprintMb(sandbox));
        final int evictedFor = table.evictedFor(sandbox);
        core.scheduler.madeWay(sandbox);
        if (state.seats.isSeat(sandbox)) {
            core.servers.removed(sandbox);
        }
        table.free(sandbox);
        core.scheduler.capacityFreed();
        core.scheduler.mark(function);
        core.quotas.roomAppeared(function);
        core.functionService.retireIfEmpty(function);
        if (evictedFor != NONE) {
            core.functionService.retireIfEmpty(evictedFor);
        }
        core.workerSessions.forgetIfEmpty(worker);
    }

    private void changeUsedMb(final int worker, final int by) {
        workers.add(worker, WorkerTable.USED_MB, by);
        assert workers.get(worker, WorkerTable.USED_MB) >= 0 : "memory is freed once";
        assert by <= 0
                        || workers.get(worker, WorkerTable.USED_MB)
                                <= workers.get(worker, WorkerTable.MEMORY_MB)
                : "a start fits the worker's memory";
        if (state.isActive(worker)) {
            state.cell.add(ClusterTable.USED_MB, by);
        }
        state.candidates.changed(worker);
    }

    /** Handles a start timeout: counts one failed start and stops the sandbox. */
    private void startHangs(final int sandbox) {
        final int worker = table.get(sandbox, SandboxTable.WORKER);
        if (workers.get(worker, WorkerTable.STATE) != WorkerState.DEAD.value()) {
            core.startFailures.failed(sandbox);
        }
        final int function = table.get(sandbox, SandboxTable.FUNCTION);
        stop(sandbox);
        core.keepAlive.startFailed(function);
    }

    private void idleTimeOver(final int sandbox) {
        if (core.keepAlive.isOver(sandbox)) {
            stop(sandbox);
        } else {
            retime(sandbox);
        }
    }

    void onTimer(final int sandbox) {
        final int current = table.get(sandbox, SandboxTable.STATE);
        if (current == STARTING) {
            startHangs(sandbox);
        } else if (current == IDLE) {
            idleTimeOver(sandbox);
        } else if (current == BUSY && table.get(sandbox, SandboxTable.RETIRING) == 1) {
            stop(sandbox);
        } else if (current == LOST) {
            releaseLost(sandbox, core.outages.strandedUntilNs(sandbox));
        }
    }

    /** Releases the slots of a lost sandbox in which nothing can run any more. */
    void releaseLost(final int sandbox, final long strandedUntilNs) {
        for (int slot = state.slots.first(sandbox); slot != NONE; slot = state.slots.next(slot)) {
            if (!state.slots.isStanding(slot) || state.nowNs() >= strandedUntilNs) {
                releaseSlot(slot);
            }
        }
        if (table.get(sandbox, SandboxTable.HELD) == 0) {
            remove(sandbox);
        } else {
            wakeAt(sandbox, strandedUntilNs);
        }
    }

    private void wakeAt(final int sandbox, final long atNs) {
        state.deadlines.set(DeadlineQueue.SANDBOX, sandbox, atNs);
    }

    private void cancelTimer(final int sandbox) {
        state.deadlines.cancel(DeadlineQueue.SANDBOX, sandbox);
    }

    // ---- states

    private void changeState(final int sandbox, final int newState) {
        assert table.get(sandbox, SandboxTable.STATE) != LOST : "a lost sandbox never comes back";
        assert newState != STARTING : "a sandbox starts once";
        leave(sandbox);
        state.fleet.sandboxChanged(table.get(sandbox, SandboxTable.STATE), newState);
        table.set(sandbox, SandboxTable.STATE, newState);
        enter(sandbox);
        core.provisioned.recount(sandbox);
    }

    private void enter(final int sandbox) {
        final int function = table.get(sandbox, SandboxTable.FUNCTION);
        final int worker = table.get(sandbox, SandboxTable.WORKER);
        final int current = table.get(sandbox, SandboxTable.STATE);
        count(sandbox, function, worker, current, 1);
        if (current == IDLE && !state.seats.isSeat(sandbox)) {
            state.idleOrder.add(worker, sandbox);
        } else if (current == BUSY) {
            state.busy.addLast(function, sandbox);
        }
    }

    private void leave(final int sandbox) {
        final int function = table.get(sandbox, SandboxTable.FUNCTION);
        final int worker = table.get(sandbox, SandboxTable.WORKER);
        final int current = table.get(sandbox, SandboxTable.STATE);
        count(sandbox, function, worker, current, -1);
        if (current == IDLE) {
            if (!state.seats.isSeat(sandbox)) {
                state.idleOrder.remove(worker, sandbox);
            }
            park(sandbox);
        } else if (current == BUSY) {
            state.busy.remove(function, sandbox);
            table.set(sandbox, SandboxTable.POOLED, 0);
            core.scheduler.mark(function);
        }
    }

    private void count(
            final int sandbox,
            final int function,
            final int worker,
            final int current,
            final int by) {
        final int memoryMb = by * table.get(sandbox, SandboxTable.MEMORY_MB);
        state.tenantMemory.count(functions.get(function, FunctionTable.TENANT), current, memoryMb);
        final boolean isSeat = state.seats.isSeat(sandbox);
        if (isSeat) {
            state.seats.count(sandbox, current, by);
        }
        if (current == STARTING && isSeat) {
            // A seat only waits for a health check, so it takes no start slot.
            functions.add(function, FunctionTable.STARTING, by);
        } else if (current == STARTING) {
            functions.add(function, FunctionTable.STARTING, by);
            workers.add(worker, WorkerTable.STARTING, by);
            core.loads.startsChanged(function, worker, by);
            state.candidates.changed(worker);
        } else if (current == IDLE) {
            functions.add(function, FunctionTable.IDLE, by);
            core.quotas.idleChanged(function, by);
            workers.add(worker, WorkerTable.IDLE_MB, by * state.footprintMb(sandbox));
        } else if (current == BUSY) {
            functions.add(function, FunctionTable.BUSY, by);
        } else if (current == STOPPING) {
            workers.add(worker, WorkerTable.STOPPING, by);
            workers.add(worker, WorkerTable.STOPPING_MB, by * state.footprintMb(sandbox));
        }
    }
}
