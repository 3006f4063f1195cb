package io.berth.placement;

import static io.berth.placement.state.RecordTable.NONE;
import static io.berth.wire.CpuLoad.ONE;

import io.berth.migration.LevelRule;
import io.berth.placement.state.FunctionTable;
import io.berth.placement.state.InvocationTable;
import io.berth.placement.state.Limits;
import io.berth.placement.state.PlacementState;
import io.berth.placement.state.SandboxTable;
import io.berth.placement.state.WorkerTable;
import io.berth.schemas.protocol.StartCause;

/**
 * Moves hot functions off overloaded or slow workers (rule 58). It starts a spare sandbox on a
 * worker with a free core, and ends a booking once an idle sandbox would be clearly faster. The
 * client's next request then gets that sandbox. A busy booking also moves to the worker in its
 * client's process, if that has CPU to spare (rule 71).
 */
public final class Rebalancer {
    /** Minimum speed-up, in thousandths, that justifies a move. Prevents oscillation. */
    private static final int GAIN = 1_400;

    /** A sandbox that was idle for less than this belongs to a hot function. */
    static final long HOT_NS = 1_000_000_000L;

    /** The time between two background starts of one function. */
    private static final long START_PAUSE_NS = 1_000_000_000L;

    /** The time after an attempt that found no worker, or had to evict first. */
    private static final long RETRY_PAUSE_NS = 250_000_000L;

    /** Maximum number of surplus bookings revoked per worker report. */
    private static final int MAX_SURPLUS_ENDED = 8;

    /** A booking with fewer runs in one report gains too little to pay for a further sandbox. */
    private static final int BUSY_RUNS = 20;

    private final PlacementCore core;
    private final PlacementState state;
    private final FunctionTable functions;
    private final InvocationTable invocations;

    private boolean hasMoved;
    private int surplusEnded;

    Rebalancer(final PlacementCore core) {
        this.core = core;
        this.state = core.state;
        this.functions = state.functions;
        this.invocations = state.invocations;
    }

    /** Starts a worker's booking report. At most one booking moves, as load figures lag. */
    public void useBegins() {
        hasMoved = false;
        surplusEnded = 0;
    }

    /** Considers moving or revoking a booking that has run calls since the last report. */
    void bookingRan(final int booking, final int worker, final long runs) {
        final int function = invocations.get(booking, InvocationTable.FUNCTION);
        if (functions.hasServers(function)) {
            if (runs >= BUSY_RUNS && core.steps.areLeft()) {
                core.servers.moveTo(
                        invocations.get(booking, InvocationTable.SANDBOX),
                        Places.workerIn(core.places.of(booking)));
            }
            return;
        }
        if (core.loads.share(function) == 0
                || !state.cpu.isKnown()
                || core.bookings.isToEnd(booking)
                || core.standing.isIrreplaceable(booking)) {
            return;
        }
        if (surplusEnded < MAX_SURPLUS_ENDED && core.cpuGate.isSurplus(booking, worker)) {
            surplusEnded++;
            core.invocations.revoke(booking);
            return;
        }
        final int slowdown = core.loads.slowdown(worker, core.loads.share(function));
        final int zone = core.places.of(booking);
        if (hasMoved
                || runs >= BUSY_RUNS && movesHome(booking, function, worker, zone)
                || !isWorthMoving(function, slowdown, ONE)) {
            return;
        }
        final int idle = core.warm.take(function, zone);
        if (idle != NONE
                && isWorthMoving(function, slowdown, core.loads.slowdown(workerOf(idle)))
                && mayMove(function, worker, workerOf(idle))
                && !(worker == Places.workerIn(zone)
                        && core.places.staysHome(function, zone, workerOf(idle)))) {
            hasMoved = true;
            core.invocations.revoke(booking);
        } else {
            startElsewhere(function, worker, zone, slowdown);
        }
    }

    /** Takes a step towards the client's own worker, and returns whether there was one. */
    private boolean movesHome(
            final int booking, final int function, final int worker, final int place) {
        final int own = Places.workerIn(place);
        if (own == NONE
                || own == worker
                || !(core.starts.choice.hasFreeCore(own) && core.loads.hasIdleCpu(own)
                        || core.places.staysHome(function, place, worker))) {
            return false;
        }
        final int idle = core.warm.take(function, place);
        if (idle != NONE && workerOf(idle) == own) {
            hasMoved = true;
            core.invocations.revoke(booking);
            return true;
        }
        if (!mayStart(function)
                || core.starts.choice.choose(function, place) != own
                || core.startFailures.isSuspectFor(function, own)) {
            return false;
        }
        start(function, own);
        return true;
    }

    private void start(final int function, final int worker) {
        functions.set(function, FunctionTable.MOVE_AT_NS, state.nowNs() + START_PAUSE_NS);
        core.scaleUp.take(function);
        core.sandboxes.start(function, worker, StartCause.REBALANCE);
    }

    /** Considers starting a sandbox elsewhere after a hot function was placed on this worker. */
    void granted(final int function, final int worker, final int zone) {
        final int share = core.loads.share(function);
        if (share > 0 && state.cpu.isKnown() && !functions.hasServers(function)) {
            final int slowdown = core.loads.slowdown(worker, share);
            if (slowdown >= GAIN && isWorthMoving(function, slowdown, ONE)) {
                startElsewhere(function, worker, zone, slowdown);
            }
        }
    }

    private boolean isWorthMoving(final int function, final int from, final int to) {
        return core.loads.callSlowdown(function, from) * ONE
                >= core.loads.callSlowdown(function, to) * GAIN;
    }

    private void startElsewhere(
            final int function, final int from, final int zone, final int slowdown) {
        if (!mayStart(function)) {
            return;
        }
        functions.set(function, FunctionTable.MOVE_AT_NS, state.nowNs() + RETRY_PAUSE_NS);
        final int worker = core.starts.choice.choose(function, zone);
        final int there = worker == NONE ? Integer.MAX_VALUE : core.loads.slowdown(worker);
        if (worker != NONE && core.loads.hasUnclaimedCore(worker)) {
            if (isWorthMoving(function, slowdown, there)
                    && mayMove(function, from, worker)
                    && !core.startFailures.isSuspectFor(function, worker)) {
                start(function, worker);
            }
        } else if (zone > Limits.MAX_ZONE) {
            core.eviction.evictForFreeCore(function);
        }
    }

    /** Returns whether a background start is possible without delaying any waiting call. */
    private boolean mayStart(final int function) {
        return state.nowNs() >= functions.get(function, FunctionTable.MOVE_AT_NS)
                && functions.get(function, FunctionTable.STARTING)
                                + functions.get(function, FunctionTable.EVICTIONS)
                                + functions.get(function, FunctionTable.DELETED)
                                + functions.get(function, FunctionTable.IN_HANDOVER)
                        == 0
                && mayStartInBackground(function);
    }

    boolean mayStartInBackground(final int function) {
        return core.quotas.admits(function)
                && core.steps.areLeft()
                && !core.capacity.isContended()
                && !core.startFailures.isBackingOff(function)
                && core.scaleUp.untilNextNs(function) == 0;
    }

    /** Brief calls leave only a saturated worker, and only for a clearly idle one. */
    private boolean mayMove(final int function, final int from, final int to) {
        return !state.level.has(LevelRule.BRIEF_CALLS_STAY)
                || !core.loads.isBrief(function)
                || !core.loads.hasIdleCpu(from)
                        && state.workers.get(to, WorkerTable.IDLE_CPU)
                                >= Math.min(2 * ONE, state.workers.get(to, WorkerTable.CORES)) / 2;
    }

    private int workerOf(final int sandbox) {
        return state.sandboxes.get(sandbox, SandboxTable.WORKER);
    }
}
