package io.berth.placement;

import io.berth.placement.state.CapacityIndex;
import io.berth.placement.state.ClusterTable;
import io.berth.placement.state.FunctionTable;
import io.berth.placement.state.InvocationTable;
import io.berth.placement.state.PlacementState;
import io.berth.placement.state.TenantTable;
import io.berth.schemas.protocol.RejectReason;

/** Determines why an invocation is waiting, for deadline rejections and operator queries. */
public final class WaitReason {
    private final PlacementCore core;
    private final PlacementState state;
    private final FunctionTable functions;
    private final CapacityIndex.Filter canStartSought = this::canStartSought;
    private int sought;

    WaitReason(final PlacementCore core) {
        this.core = core;
        this.state = core.state;
        this.functions = state.functions;
    }

    /** Returns the current reason why a queued invocation is waiting. */
    RejectReason cause(final int invocation) {
        return causeOf(state.invocations.get(invocation, InvocationTable.FUNCTION));
    }

    /** Returns whether a queued invocation waits for a limit, a quota or worker capacity. */
    boolean isFull(final int invocation) {
        final int function = state.invocations.get(invocation, InvocationTable.FUNCTION);
        if (functions.hasServers(function)) {
            return core.servers.areWorthBooking(function);
        }
        return core.limits.blocking(function) != RejectReason.NONE
                || !core.quotas.admits(function)
                || causeOf(function) == RejectReason.NO_CAPACITY;
    }

    /** Like {@link #cause}, but for observers: reads scheduler state and uses no step budget. */
    public RejectReason causeForObservers(final int function) {
        final RejectReason limit = core.limits.blocking(function);
        if (limit != RejectReason.NONE) {
            return limit;
        }
        if (core.cpuGate.isHeld(function)) {
            return RejectReason.NO_CPU;
        }
        if (functions.hasServers(function)) {
            return RejectReason.NO_SERVER;
        }
        if (core.starts.missing(function) <= 0) {
            return RejectReason.SANDBOX_EXPECTED;
        }
        if (core.startFailures.isBackingOff(function)) {
            return RejectReason.START_FAILED;
        }
        if (core.scaleUp.untilNextNs(function) > 0) {
            return RejectReason.SCALE_UP_RATE;
        }
        if (!core.quotas.admits(function)) {
            return RejectReason.TENANT_MEMORY;
        }
        if (!state.isLabelCarried(function)) {
            return RejectReason.NO_LABELLED_WORKER;
        }
        if (!core.capacity.isWaiting(function)) {
            return RejectReason.SANDBOX_EXPECTED;
        }
        final boolean mayFit =
                !state.pool.isEmpty(function)
                        || state.candidates.mostFreeMb()
                                >= functions.get(function, FunctionTable.MEMORY_MB);
        if (mayFit && !core.capacity.isTried(function)) {
            return core.capacity.mayTake(functions.get(function, FunctionTable.TENANT))
                    ? RejectReason.SANDBOX_EXPECTED
                    : RejectReason.FAIR_SHARE;
        }
        return fitsBehindStarts(function) ? RejectReason.NO_START_SLOT : RejectReason.NO_CAPACITY;
    }

    /**
     * Returns whether a healthy worker has capacity for the function but no free start slot. Uses
     * no step budget, and also works below feature level 3.
     */
    public boolean fitsBehindStarts(final int function) {
        final CapacityIndex index = state.candidates.behindStarts();
        sought = function;
        final int found =
                index.next(
                        0,
                        functions.get(function, FunctionTable.MEMORY_MB),
                        state.soughtLabels(function),
                        ~state.cell.get(ClusterTable.EVACUATED_ZONES),
                        canStartSought);
        index.takeVisited(); // The next decision would otherwise pay for this search.
        return found >= 0 && !state.sandboxes.isFull();
    }

    private boolean canStartSought(final int candidate) {
        final int worker = state.candidates.get(candidate);
        return !core.startFailures.isSuspectFor(sought, worker)
                && core.shared.mayStartOn(worker, sought);
    }

    private RejectReason causeOf(final int function) {
        final RejectReason limit = core.limits.blocking(function);
        if (limit != RejectReason.NONE) {
            return limit;
        }
        if (core.cpuGate.isHeld(function)) {
            return RejectReason.NO_CPU;
        }
        if (core.warm.hasAny(function)) {
            return core.capacity.mayTake(functions.get(function, FunctionTable.TENANT))
                    ? RejectReason.SANDBOX_EXPECTED
                    : RejectReason.FAIR_SHARE;
        }
        if (functions.hasServers(function)) {
            return RejectReason.NO_SERVER;
        }
        final long missing = core.starts.missing(function);
        if (missing <= 0) {
            return RejectReason.SANDBOX_EXPECTED;
        }
        if (core.startFailures.isBackingOff(function)) {
            return RejectReason.START_FAILED;
        }
        if (missing <= core.starts.expectedFree(function, missing)) {
            return RejectReason.SANDBOX_EXPECTED;
        }
        if (core.scaleUp.untilNextNs(function) > 0) {
            return RejectReason.SCALE_UP_RATE;
        }
        if (!core.quotas.admits(function)) {
            return RejectReason.TENANT_MEMORY;
        }
        if (!state.isLabelCarried(function)) {
            return RejectReason.NO_LABELLED_WORKER;
        }
        if (!core.starts.choice.fitsAnywhere(function)) {
            return core.starts.choice.lacksOnlyStartSlot(function)
                    ? RejectReason.NO_START_SLOT
                    : RejectReason.NO_CAPACITY;
        }
        return core.capacity.mayTake(functions.get(function, FunctionTable.TENANT))
                ? RejectReason.SANDBOX_EXPECTED
                : RejectReason.FAIR_SHARE;
    }

    /** Returns the tenant index or function ID that owns the cause's limit, or 0 if neither. */
    long owner(final int invocation, final RejectReason cause) {
        final int function = state.invocations.get(invocation, InvocationTable.FUNCTION);
        switch (cause) {
            case START_FAILED:
            case SCALE_UP_RATE:
            case NO_SERVER:
            case NO_LABELLED_WORKER:
                return state.functionId(function);
            case FAIR_SHARE:
            case TENANT_MEMORY:
                return functions.get(function, FunctionTable.TENANT);
            default:
                return core.limits.owner(function, cause);
        }
    }

    /** Returns the current usage of the cause's limit. */
    public long current(final int invocation, final RejectReason cause) {
        return currentOf(state.invocations.get(invocation, InvocationTable.FUNCTION), cause);
    }

    public long currentOf(final int function, final RejectReason cause) {
        switch (cause) {
            case START_FAILED:
                return functions.get(function, FunctionTable.FAILED_STARTS);
            case SCALE_UP_RATE:
                return core.scaleUp.started(function);
            case TENANT_MEMORY:
                return core.quotas.neededMb(function);
            case NO_LABELLED_WORKER:
                return core.functionService.missingIsolation(function);
            case NO_SERVER:
                return core.servers.servingSlots(function);
            case NO_CAPACITY:
                return functions.get(function, FunctionTable.MEMORY_MB);
            case QUEUE_FULL:
                return functions.get(function, FunctionTable.QUEUED);
            case TENANT_QUEUE_FULL:
                return state.tenants.get(
                        functions.get(function, FunctionTable.TENANT), TenantTable.QUEUED);
            default:
                return core.limits.current(function, cause);
        }
    }

    /** Returns the maximum that the cause's limit allows. */
    public long allowed(final int invocation, final RejectReason cause) {
        return allowedOf(state.invocations.get(invocation, InvocationTable.FUNCTION), cause);
    }

    public long allowedOf(final int function, final RejectReason cause) {
        switch (cause) {
            case SCALE_UP_RATE:
                return core.scaleUp.size(function);
            case TENANT_MEMORY:
                return core.quotas.quotaMb(function);
            case NO_CAPACITY:
                return state.candidates.mostFreeMb();
            case NO_SERVER:
                return core.servers.slotsInService(function, false);
            case QUEUE_FULL:
                return functions.get(function, FunctionTable.MAX_QUEUED);
            case TENANT_QUEUE_FULL:
                return state.tenants.get(
                        functions.get(function, FunctionTable.TENANT), TenantTable.MAX_QUEUED);
            default:
                return core.limits.allowed(function, cause);
        }
    }
}
