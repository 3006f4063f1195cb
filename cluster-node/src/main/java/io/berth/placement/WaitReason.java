package io.berth.placement;

import io.berth.placement.state.CapacityIndex;
import io.berth.placement.state.CellTable;
import io.berth.placement.state.FunctionTable;
import io.berth.placement.state.InvocationTable;
import io.berth.placement.state.PlacementState;
import io.berth.schemas.protocol.RejectReason;

/** Why an invocation waits: told at its deadline, and to an operator who asks. */
public final class WaitReason {
    private final PlacementCore core;
    private final PlacementState state;
    private final FunctionTable functions;
    private final CapacityIndex.Filter takesSought = this::takesSought;
    private int sought;

    WaitReason(final PlacementCore core) {
        this.core = core;
        this.state = core.state;
        this.functions = state.functions;
    }

    /**
     * @return what a queued invocation waits for now.
     */
    RejectReason cause(final int invocation) {
        return causeOf(state.invocations.get(invocation, InvocationTable.FUNCTION));
    }

    /**
     * @return whether a queued invocation waits for a limit, or for room on the workers.
     */
    boolean isFull(final int invocation) {
        final int function = state.invocations.get(invocation, InvocationTable.FUNCTION);
        return core.limits.blocking(function) != RejectReason.NONE
                || !core.quotas.admits(function)
                || causeOf(function) == RejectReason.NO_CAPACITY;
    }

    /**
     * What the queue of a function waits for, for observers. Unlike {@link #cause} it takes no
     * steps: it reads where the scheduler has left the function.
     */
    public RejectReason atAGlance(final int function) {
        final RejectReason limit = core.limits.blocking(function);
        if (limit != RejectReason.NONE) {
            return limit;
        }
        if (core.cpuGate.isHeld(function)) {
            return RejectReason.NO_CPU;
        }
        if (core.demand.missing(function) <= 0) {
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
     * Whether a healthy worker has room for the function but no start slot. It takes no steps, and
     * also holds below feature level 3, where decisions call that a lack of capacity.
     */
    public boolean fitsBehindStarts(final int function) {
        final CapacityIndex index = state.candidates.behindStarts();
        sought = function;
        final int found =
                index.next(
                        0,
                        functions.get(function, FunctionTable.MEMORY_MB),
                        functions.get(function, FunctionTable.LABELS),
                        ~state.cell.get(CellTable.EVACUATED_ZONES),
                        takesSought);
        index.takeVisited(); // The next decision would otherwise pay for this search.
        return found >= 0 && !state.sandboxes.isFull();
    }

    private boolean takesSought(final int candidate) {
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
        final long missing = core.demand.missing(function);
        if (missing <= 0) {
            return RejectReason.SANDBOX_EXPECTED;
        }
        if (core.startFailures.isBackingOff(function)) {
            return RejectReason.START_FAILED;
        }
        if (missing <= core.demand.expectedFree(function, missing)) {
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

    /**
     * @return whose limit the cause is: the index of a tenant or the id of a function; 0 where it
     *     is no one's.
     */
    long owner(final int invocation, final RejectReason cause) {
        final int function = state.invocations.get(invocation, InvocationTable.FUNCTION);
        switch (cause) {
            case START_FAILED:
            case SCALE_UP_RATE:
            case NO_LABELLED_WORKER:
                return state.functionId(function);
            case FAIR_SHARE:
            case TENANT_MEMORY:
                return functions.get(function, FunctionTable.TENANT);
            default:
                return core.limits.owner(function, cause);
        }
    }

    /**
     * @return what counts against that limit.
     */
    public long current(final int invocation, final RejectReason cause) {
        return currentOf(state.invocations.get(invocation, InvocationTable.FUNCTION), cause);
    }

    long currentOf(final int function, final RejectReason cause) {
        switch (cause) {
            case START_FAILED:
                return functions.get(function, FunctionTable.FAILED_STARTS);
            case SCALE_UP_RATE:
                return core.scaleUp.started(function);
            case TENANT_MEMORY:
                return core.quotas.neededMb(function);
            case NO_CAPACITY:
                return functions.get(function, FunctionTable.MEMORY_MB);
            default:
                return core.limits.current(function, cause);
        }
    }

    /**
     * @return what the limit allows.
     */
    public long allowed(final int invocation, final RejectReason cause) {
        return allowedOf(state.invocations.get(invocation, InvocationTable.FUNCTION), cause);
    }

    long allowedOf(final int function, final RejectReason cause) {
        switch (cause) {
            case SCALE_UP_RATE:
                return core.scaleUp.size(function);
            case TENANT_MEMORY:
                return core.quotas.quotaMb(function);
            case NO_CAPACITY:
                return state.candidates.mostFreeMb();
            default:
                return core.limits.allowed(function, cause);
        }
    }
}
