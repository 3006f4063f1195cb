package io.berth.placement;

import static io.berth.placement.state.RecordTable.NONE;

import io.berth.placement.state.IndexList;
import io.berth.placement.state.Limits;
import io.berth.placement.state.PlacementState;
import io.berth.placement.state.SandboxTable;
import io.berth.placement.state.WorkerTable;
import io.berth.wire.CpuLoad;

/** Finds the started sandbox that serves next. */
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
     * @return the fullest sandbox of the function that has room, else the most recently used idle
     *     one, or -1. Either is on an ACTIVE worker, and in the zone asked for where such a one is
     *     among the first {@value #MAX_COMPARED}. If its worker has no free core, the least loaded
     *     of those is taken instead (rule 56).
     */
    int take(final int function, final int zone) {
        final boolean isShared = state.functions.perSandbox(function) > 1;
        if (isShared && state.slots.isFull()) {
            return NONE;
        }
        final int fullest = isShared ? first(state.busy, function) : NONE;
        final int best = fullest == NONE ? first(state.pool, function) : fullest;
        if (best == NONE) {
            return NONE;
        }
        final IndexList list = fullest == NONE ? state.pool : state.busy;
        final int inZone = zone > Limits.MAX_ZONE ? NONE : firstInZone(list, best, zone);
        final int preferred = inZone == NONE ? best : inZone;
        wasByLoad = false;
        if (CpuLoad.isFree(slowdownOf(preferred))) {
            return preferred;
        }
        final int keptZone = inZone == NONE ? Limits.ANY_ZONE : zone;
        final int lighter = leastLoaded(list, preferred, preferred, keptZone);
        final int taken =
                fullest == NONE
                        ? lighter
                        : leastLoaded(state.pool, state.pool.first(function), lighter, keptZone);
        wasByLoad = taken != preferred;
        return taken;
    }

    /** For observers: whether load made the last {@link #take} pass over the preferred sandbox. */
    public boolean wasByLoad() {
        return wasByLoad;
    }

    private int firstInZone(final IndexList list, final int from, final int zone) {
        int sandbox = from;
        for (int i = 0; i < MAX_COMPARED && isListed(sandbox); i++) {
            if (isInZone(sandbox, zone) && mayServe(sandbox)) {
                return sandbox;
            }
            sandbox = list.next(sandbox);
        }
        return NONE;
    }

    /**
     * The first sandbox with a free core, else the least loaded; the more recently used of equals.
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

    /** Whether {@link #take} would give a sandbox that is busy already. */
    boolean mayJoin(final int function) {
        return state.functions.perSandbox(function) > 1 && hasAny(state.busy, function);
    }

    /** The busy list goes on with sandboxes that take no call. */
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

    private boolean mayServe(final int sandbox) {
        return state.isInUse(sandboxes.get(sandbox, SandboxTable.WORKER))
                && !core.sandboxes.isStale(sandbox);
    }

    /**
     * @return whether one of the first {@value #MAX_POOL_STEPS} could serve now. For inspection.
     */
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
