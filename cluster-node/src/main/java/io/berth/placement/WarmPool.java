package io.berth.placement;

import static io.berth.placement.state.RecordTable.NONE;

import io.berth.placement.state.IndexList;
import io.berth.placement.state.Limits;
import io.berth.placement.state.PlacementState;
import io.berth.placement.state.SandboxTable;
import io.berth.placement.state.WorkerTable;
import io.berth.wire.CpuLoad;

/** Chooses the warm sandbox for a function's next call. */
public final class WarmPool {
    private static final int MAX_POOL_STEPS = 64;
    private static final int MAX_COMPARED = 32;

    private final PlacementCore core;
    private final PlacementState state;
    private final SandboxTable sandboxes;
    private boolean wasByLoad;

    WarmPool(final PlacementCore core) {
        this.core = core;
        this.state = core.state;
        this.sandboxes = state.sandboxes;
    }

    /**
     * Returns the fullest shared sandbox with a free slot, else the most recently used idle one, or
     * -1. Prefers the requested {@link Places place} among the first {@value #MAX_COMPARED}. If the
     * chosen worker has no free core, returns the least loaded of those sandboxes instead (rule
     * 56).
     */
    int take(final int function, final int place) {
        final boolean isShared = state.functions.perSandbox(function) > 1;
        if (isShared && state.slots.isFull()) {
            return NONE;
        }
        final int fullest = isShared ? first(state.busy, function) : NONE;
        final int best = fullest == NONE ? first(state.pool, function) : fullest;
        if (best == NONE) {
            return NONE;
        }
        if (state.functions.hasServers(function)) {
            wasByLoad = false;
            return core.serverSlots.chooseSeat(function, place);
        }
        final IndexList list = fullest == NONE ? state.pool : state.busy;
        final int inPlace = place == Limits.ANY_ZONE ? NONE : firstIn(list, best, place);
        final int preferred = inPlace == NONE ? best : inPlace;
        wasByLoad = false;
        if (CpuLoad.isFree(slowdownOf(preferred))) {
            return preferred;
        }
        final int keptZone = inPlace == NONE ? Limits.ANY_ZONE : place;
        final int from = place > Limits.MAX_ZONE ? best : preferred;
        final int lighter = leastLoaded(list, from, preferred, keptZone);
        final int taken =
                fullest == NONE
                        ? lighter
                        : leastLoaded(state.pool, state.pool.first(function), lighter, keptZone);
        wasByLoad =
                taken != preferred
                        && !(inPlace != NONE
                                && core.places.staysHome(
                                        function,
                                        place,
                                        sandboxes.get(taken, SandboxTable.WORKER)));
        return wasByLoad ? taken : preferred;
    }

    /** Returns whether CPU load made the last {@link #take} skip the preferred sandbox. */
    public boolean wasByLoad() {
        return wasByLoad;
    }

    private int firstIn(final IndexList list, final int from, final int place) {
        int sandbox = from;
        for (int i = 0; i < MAX_COMPARED && isListed(sandbox); i++) {
            if ((isInZone(sandbox, place)
                            || sandboxes.get(sandbox, SandboxTable.WORKER)
                                    == Places.workerIn(place))
                    && mayServe(sandbox)) {
                return sandbox;
            }
            sandbox = list.next(sandbox);
        }
        return NONE;
    }

    /**
     * Returns the first sandbox with a free core, else the least loaded; ties go to the earlier.
     */
    private int leastLoaded(final IndexList list, final int from, final int soFar, final int zone) {
        int best = soFar;
        int lowest = slowdownOf(best);
        int sandbox = from;
        int looked = 0;
        while (looked++ < MAX_COMPARED && isListed(sandbox) && !CpuLoad.isFree(lowest)) {
            final int slowdown = slowdownOf(sandbox);
            if (CpuLoad.isClearlyLower(slowdown, lowest)
                    && (zone > Limits.MAX_ZONE || isInZone(sandbox, zone))
                    && mayServe(sandbox)) {
                best = sandbox;
                lowest = slowdown;
            }
            sandbox = list.next(sandbox);
        }
        core.steps.takeNodes(looked);
        return best;
    }

    private boolean isInZone(final int sandbox, final int zone) {
        return state.workers.get(sandboxes.get(sandbox, SandboxTable.WORKER), WorkerTable.ZONE)
                == zone;
    }

    private int slowdownOf(final int sandbox) {
        return core.loads.slowdown(sandboxes.get(sandbox, SandboxTable.WORKER));
    }

    /** Returns whether the function has a busy shared sandbox with a free slot. */
    boolean mayJoin(final int function) {
        return state.functions.perSandbox(function) > 1 && hasAny(state.busy, function);
    }

    /** Returns whether the sandbox accepts calls; those at the end of the busy list do not. */
    private boolean isListed(final int sandbox) {
        return sandbox != NONE && sandboxes.get(sandbox, SandboxTable.POOLED) != 0;
    }

    private int first(final IndexList list, final int function) {
        for (int i = 0; i < MAX_POOL_STEPS; i++) {
            final int sandbox = list.first(function);
            if (!isListed(sandbox)) {
                return NONE;
            }
            if (mayServe(sandbox)) {
                return sandbox;
            }
            if (list == state.pool && state.isInUse(sandboxes.get(sandbox, SandboxTable.WORKER))) {
                core.sandboxes.stop(sandbox);
            } else {
                core.workerDrains.bringInLine(sandboxes.get(sandbox, SandboxTable.WORKER));
                core.sandboxes.park(sandbox);
            }
        }
        core.scheduler.mark(function);
        return NONE;
    }

    /** Returns whether this very sandbox could take a call now. */
    boolean serves(final int sandbox) {
        final int pooled = sandboxes.get(sandbox, SandboxTable.POOLED);
        return (pooled == SandboxTable.IN_POOL || pooled == SandboxTable.HAS_ROOM)
                && !(sandboxes.isShared(sandbox) && state.slots.isFull())
                && mayServe(sandbox);
    }

    private boolean mayServe(final int sandbox) {
        return state.isInUse(sandboxes.get(sandbox, SandboxTable.WORKER))
                && !core.sandboxes.isStale(sandbox);
    }

    /** Returns whether the function has a warm sandbox that could serve now. Changes nothing. */
    boolean hasAny(final int function) {
        return mayJoin(function) || hasAny(state.pool, function);
    }

    private boolean hasAny(final IndexList list, final int function) {
        int sandbox = list.first(function);
        for (int i = 0; i < MAX_POOL_STEPS && isListed(sandbox); i++) {
            if (mayServe(sandbox)) {
                return true;
            }
            sandbox = list.next(sandbox);
        }
        return false;
    }
}
