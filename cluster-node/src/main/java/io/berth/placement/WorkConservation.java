package io.berth.placement;

import static io.berth.placement.state.RecordTable.NONE;

import io.berth.placement.state.FunctionTable;
import io.berth.placement.state.InvocationTable;
import io.berth.placement.state.PlacementState;
import io.berth.placement.state.TenantTable;

/**
 * Checks work conservation: after a log entry and its sweeps, no eligible queue's next call could
 * be served. A queue is not eligible if it waits for CPU, or if its tenant has no deficit while
 * capacity is being gathered. Walks all functions, so use it only for tests and inspection.
 */
final class WorkConservation {
    private final PlacementCore core;
    private final PlacementState state;
    private final FunctionTable functions;

    WorkConservation(final PlacementCore core) {
        this.core = core;
        this.state = core.state;
        this.functions = state.functions;
    }

    /** Describes a violation, or returns null if there is none or sweeps are in progress. */
    String check() {
        if (!state.isInitialised()
                || core.epochs.isClosed()
                || core.scheduler.hasWork()
                || core.sweeps.hasWork()) {
            return null;
        }
        for (int function = 0; function < functions.highWater(); function++) {
            final String unserved = functions.isLive(function) ? unserved(function) : null;
            if (unserved != null) {
                return "function "
                        + functions.get(function, FunctionTable.NAME)
                        + " of tenant "
                        + state.tenants.get(
                                functions.get(function, FunctionTable.TENANT), TenantTable.NAME)
                        + ": "
                        + unserved;
            }
        }
        return null;
    }

    private String unserved(final int function) {
        final int head = core.scheduler.head(function);
        if (head == NONE
                || functions.get(function, FunctionTable.DELETED) == 1
                || state.invocations.get(head, InvocationTable.DEADLINE_AT_NS) <= state.nowNs()
                || !core.limits.mayTakeSlot(function)
                || core.cpuGate.isHeld(function)
                || isTurnOfOthers(functions.get(function, FunctionTable.TENANT))) {
            return null;
        }
        if (state.invocations.isTicket(head)) {
            return core.serverSlots.hasLendableSlot(
                            state.invocations.get(head, InvocationTable.BORROWER))
                    ? "its first ticket waits though a slot is free"
                    : null;
        }
        if (core.warm.hasAny(function)) {
            return "its first queued call waits though one of its sandboxes is idle";
        }
        final long missing = core.starts.missing(function);
        final boolean isStartable =
                missing > 0
                        && !core.startFailures.isBackingOff(function)
                        && core.starts.expectedFree(function, missing) < missing
                        && core.scaleUp.untilNextNs(function) == 0
                        && core.quotas.admits(function)
                        && core.starts.choice.fitsAnywhere(function);
        return isStartable
                ? "its first queued call waits though a worker has capacity for a new sandbox"
                : null;
    }

    private boolean isTurnOfOthers(final int tenant) {
        return !core.roundRobin.hasDeficit(tenant) && core.capacity.isHeld();
    }
}
