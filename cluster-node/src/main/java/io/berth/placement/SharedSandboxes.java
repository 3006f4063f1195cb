package io.berth.placement;

import static io.berth.placement.state.RecordTable.NONE;
import static io.berth.placement.state.SandboxTable.BUSY;
import static io.berth.placement.state.SandboxTable.HAS_ROOM;

import io.berth.placement.state.DeadlineQueue;
import io.berth.placement.state.FunctionTable;
import io.berth.placement.state.PlacementState;
import io.berth.placement.state.SandboxTable;
import io.berth.placement.state.Slots;
import io.berth.placement.state.WorkerTable;

/**
 * Manages sandboxes with several slots (rules 52 to 54): their order and graceful retirement.
 * Sandboxes with a free slot head their function's busy list, fullest first, so that the least used
 * one gets no calls and becomes idle.
 */
final class SharedSandboxes {
    /** Maximum number of list entries examined when sorting a sandbox into the busy list. */
    private static final int MAX_ORDERED = 64;

    private final PlacementCore core;
    private final PlacementState state;
    private final SandboxTable table;
    private final FunctionTable functions;
    private final Slots slots;

    SharedSandboxes(final PlacementCore core) {
        this.core = core;
        this.state = core.state;
        this.table = state.sandboxes;
        this.functions = state.functions;
        this.slots = state.slots;
    }

    // ---- starts

    /**
     * Returns whether the worker's release can host the function. Sharing needs booking support,
     * and a partition needs tenant IDs, which came with forwarding.
     */
    boolean mayStartOn(final int worker, final int function) {
        return (functions.perSandbox(function) == 1
                        || state.workers.get(worker, WorkerTable.TAKES_BOOKINGS) == 1)
                && (!functions.isPartition(function)
                        || state.workers.get(worker, WorkerTable.FORWARDS) == 1);
    }

    /** Records whether a new sandbox is shared, and the worker's largest slot count. */
    void starts(final int sandbox, final int function, final int worker) {
        final int more = functions.get(function, FunctionTable.MORE_SLOTS);
        table.set(sandbox, SandboxTable.SHARED, more > 0 ? 1 : 0);
        if (more > state.workers.get(worker, WorkerTable.MORE_SLOTS)) {
            state.workers.set(worker, WorkerTable.MORE_SLOTS, more);
        }
    }

    // ---- free slots

    /** Returns whether the sandbox is listed as busy with a free slot; false for -1. */
    boolean hasRoom(final int sandbox) {
        return sandbox != NONE && table.get(sandbox, SandboxTable.POOLED) == HAS_ROOM;
    }

    /** Repositions a busy shared sandbox in the busy list by its number of held slots. */
    void relist(final int sandbox) {
        final int function = table.get(sandbox, SandboxTable.FUNCTION);
        final int held = slots.held(sandbox);
        if (held >= functions.perSandbox(function)
                || table.get(sandbox, SandboxTable.RETIRING) == 1
                || core.sandboxes.isStale(sandbox)
                || !state.isActive(table.get(sandbox, SandboxTable.WORKER))) {
            core.sandboxes.park(sandbox);
            return;
        }
        int fuller = NONE;
        int other = state.busy.first(function);
        int looked = 0;
        boolean isBehind = hasRoom(sandbox);
        while (looked < MAX_ORDERED
                && hasRoom(other)
                && (other == sandbox || slots.held(other) > held)) {
            isBehind &= other != sandbox;
            fuller = other == sandbox ? fuller : other;
            other = state.busy.next(other);
            looked++;
        }
        core.steps.takeNodes(looked);
        if (looked == MAX_ORDERED && isBehind) {
            return;
        }
        table.set(sandbox, SandboxTable.POOLED, HAS_ROOM);
        state.busy.remove(function, sandbox);
        if (fuller == NONE) {
            state.busy.addFirst(function, sandbox);
        } else {
            state.busy.addAfter(function, fuller, sandbox);
        }
    }

    // ---- retirement

    /** Takes the sandbox out of service. A shared sandbox or a seat first finishes its calls. */
    void retire(final int sandbox) {
        if (!table.isShared(sandbox) && !state.seats.isSeat(sandbox)
                || table.get(sandbox, SandboxTable.STATE) != BUSY
                || slots.held(sandbox) == 0) {
            core.sandboxes.stop(sandbox);
        } else if (table.get(sandbox, SandboxTable.RETIRING) == 0) {
            core.steps.take(1);
            table.set(sandbox, SandboxTable.RETIRING, 1);
            core.sandboxes.park(sandbox);
            core.provisioned.recount(sandbox);
            core.recalls.endOn(sandbox);
            core.scheduler.mark(table.get(sandbox, SandboxTable.FUNCTION));
            // By then even a call that was granted just now is overdue.
            state.deadlines.set(
                    DeadlineQueue.SANDBOX,
                    sandbox,
                    state.nowNs()
                            + state.settings.placementExpiryNs()
                            + core.invocations.transferNs(state.settings.maxPayloadLength())
                            + table.get(sandbox, SandboxTable.TIMEOUT_NS)
                            + state.settings.timeoutMarginNs());
        }
    }
}
