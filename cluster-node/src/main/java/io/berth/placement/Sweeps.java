package io.berth.placement;

import static io.berth.placement.state.PlacementState.CELL;
import static io.berth.placement.state.RecordTable.NONE;
import static io.berth.placement.state.SweepKind.BACK_IN_POOL;
import static io.berth.placement.state.SweepKind.DEATH;
import static io.berth.placement.state.SweepKind.REPORT;
import static io.berth.placement.state.SweepKind.STOP_ALL;
import static io.berth.placement.state.SweepKind.STOP_IDLE;
import static io.berth.placement.state.SweepKind.STOP_STALE;

import io.berth.placement.state.ClusterTable;
import io.berth.placement.state.PlacementState;
import io.berth.placement.state.SandboxTable;
import io.berth.placement.state.SweepKind;
import io.berth.placement.state.WorkerTable;

/** Spreads work on many sandboxes or request slots over several log entries (rule 34). */
final class Sweeps {
    /** Maximum number of sandboxes that one run examines. */
    private static final int MAX_STEPS = 256;

    /** Number of a dead worker's commands that one step drops. */
    private static final int COMMANDS_OF_ONE = 16;

    /** Budget cost, in search nodes, of examining a sandbox. */
    private static final int VISITED_NODES = 32;

    private static final int MAX_CLIENTS = 4;

    private final PlacementCore core;
    private final PlacementState state;
    private final WorkerTable workers;
    private final SandboxTable sandboxes;

    Sweeps(final PlacementCore core) {
        this.core = core;
        this.state = core.state;
        this.workers = state.workers;
        this.sandboxes = state.sandboxes;
    }

    boolean hasWork() {
        return state.cell.get(ClusterTable.SWEEP_HEAD) != NONE
                || state.cell.get(ClusterTable.CLIENT_SWEEP_HEAD) != NONE
                || core.workerDrains.hasWork()
                || core.cellPolicy.hasWork();
    }

    /** Starts a sweep over the worker's sandboxes, or restarts a running one, which is harmless. */
    void add(final int worker, final int what) {
        if (workers.get(worker, WorkerTable.SWEEP) == 0) {
            state.workerSweeps.addLast(CELL, worker);
        }
        change(worker, what == DEATH ? DEATH : workers.get(worker, WorkerTable.SWEEP) | what);
        workers.set(worker, WorkerTable.SWEEP_CURSOR, state.workerSandboxes.first(worker));
    }

    private void change(final int worker, final int newSweep) {
        final boolean wasRecount = SweepKind.isRecount(workers.get(worker, WorkerTable.SWEEP));
        workers.set(worker, WorkerTable.SWEEP, newSweep);
        if (wasRecount != SweepKind.isRecount(newSweep)) {
            state.fleet.recountsChanged(wasRecount ? -1 : 1);
        }
    }

    void abandonReport(final int worker) {
        if (workers.get(worker, WorkerTable.SWEEP) == REPORT) {
            end(worker);
        } else {
            workers.set(
                    worker, WorkerTable.SWEEP, workers.get(worker, WorkerTable.SWEEP) & ~REPORT);
        }
    }

    void end(final int worker) {
        if (workers.get(worker, WorkerTable.SWEEP) != 0) {
            change(worker, 0);
            workers.set(worker, WorkerTable.SWEEP_CURSOR, NONE);
            state.workerSweeps.remove(CELL, worker);
        }
    }

    void run() {
        if (!hasWork()) {
            return;
        }
        core.workerDrains.sweepStep();
        core.cellPolicy.sweepStep();
        for (int i = 0; i < MAX_CLIENTS && !state.clientSweeps.isEmpty(CELL); i++) {
            core.clientSessions.sweepStep(state.clientSweeps.first(CELL));
        }
        for (int i = 0; i < MAX_STEPS && !state.workerSweeps.isEmpty(CELL); i++) {
            if (i > 0 && !core.steps.areLeft()) {
                return;
            }
            step(state.workerSweeps.first(CELL));
        }
    }

    private void step(final int worker) {
        final int sandbox = workers.get(worker, WorkerTable.SWEEP_CURSOR);
        if (sandbox != NONE) {
            core.steps.takeNodes(VISITED_NODES);
            workers.set(worker, WorkerTable.SWEEP_CURSOR, state.workerSandboxes.next(sandbox));
            visit(worker, sandbox);
        } else if (workers.get(worker, WorkerTable.SWEEP) == DEATH
                && workers.get(worker, WorkerTable.COMMANDS) > 0) {
            core.steps.take(1);
            core.commands.dropSome(worker, COMMANDS_OF_ONE);
        } else {
            core.steps.take(1);
            end(worker);
            core.workerSessions.forgetIfEmpty(worker);
        }
    }

    private void visit(final int worker, final int sandbox) {
        final int what = workers.get(worker, WorkerTable.SWEEP);
        if (what == DEATH) {
            bury(worker, sandbox);
            return;
        }
        core.provisioned.recount(sandbox);
        final int before = state.sandboxes.size();
        if ((what & REPORT) != 0) {
            core.workerReports.judge(sandbox);
        }
        if (state.sandboxes.size() < before) {
            return;
        }
        if (!state.isInUse(worker)) {
            core.scheduler.makesWayInVain(sandbox);
            core.recalls.outOfReach(sandbox);
        }
        if ((what & BACK_IN_POOL) != 0 && state.isActive(worker)) {
            core.sandboxes.unpark(sandbox);
        }
        if (state.isConnected(worker)
                && (!state.isInUse(worker) || core.sandboxes.isStale(sandbox))
                && !core.handovers.spares(sandbox)) {
            core.recalls.endOn(sandbox);
        }
        if (isToGo(worker, sandbox, what)) {
            core.sandboxes.stop(sandbox);
        } else if (sandboxes.get(sandbox, SandboxTable.STATE) == SandboxTable.BUSY
                && !state.isInUse(worker)) {
            // Calls that were waiting for this sandbox may now need another start.
            core.scheduler.mark(sandboxes.get(sandbox, SandboxTable.FUNCTION));
        }
    }

    /**
     * Returns whether to stop the sandbox, rechecking the sweep's reason, which may have lapsed.
     */
    private boolean isToGo(final int worker, final int sandbox, final int what) {
        final int current = sandboxes.get(sandbox, SandboxTable.STATE);
        if ((what & STOP_STALE) != 0
                && current == SandboxTable.IDLE
                && core.sandboxes.isStale(sandbox)) {
            return true;
        }
        if (current == SandboxTable.STARTING && core.functionService.isTooWeak(sandbox)) {
            return true;
        }
        if (workers.get(worker, WorkerTable.DRAINING) == 0 || !state.isConnected(worker)) {
            return false;
        }
        if ((what & STOP_ALL) != 0 && core.workerDrains.isOver(worker)) {
            return true;
        }
        if ((what & (STOP_IDLE | STOP_ALL)) == 0) {
            return false;
        }
        if (current == SandboxTable.IDLE && !core.workerDrains.mayGo(sandbox)) {
            core.sandboxes.leaveLater(sandbox);
            return false;
        }
        return current == SandboxTable.IDLE || current == SandboxTable.STARTING;
    }

    /** Handles a dead worker's sandbox: its calls become LOST, held slots still count (rule 26). */
    private void bury(final int worker, final int sandbox) {
        for (int slot = state.slots.first(sandbox); slot != NONE; slot = state.slots.next(slot)) {
            final int invocation = state.slots.holder(slot);
            core.sandboxes.disown(slot);
            // An attached server continues a request although its worker is gone.
            if (workers.get(worker, WorkerTable.RELEASE_AT_ONCE) == 1
                    && !state.seats.isForwarded(sandbox)) {
                core.sandboxes.releaseSlot(slot);
            }
            core.invocations.lose(invocation);
        }
        if (sandboxes.get(sandbox, SandboxTable.HELD) == 0) {
            core.sandboxes.remove(sandbox);
        } else if (sandboxes.get(sandbox, SandboxTable.STATE) != SandboxTable.LOST) {
            core.sandboxes.becomeLost(sandbox);
        }
    }
}
