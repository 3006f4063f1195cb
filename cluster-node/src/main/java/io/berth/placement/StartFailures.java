package io.berth.placement;

import static io.berth.placement.state.RecordTable.NONE;

import io.berth.placement.state.CellIds;
import io.berth.placement.state.DeadlineQueue;
import io.berth.placement.state.FunctionTable;
import io.berth.placement.state.PlacementState;
import io.berth.placement.state.SandboxTable;
import io.berth.placement.state.WorkerTable;
import io.berth.schemas.protocol.SandboxKind;

/**
 * What failed starts lead to: the function backs off and tries elsewhere first; a worker on which
 * starts fail in a row is suspect for a while and gets a start only where no other worker fits, one
 * at a time. A function that has failed on two workers since its last good start, or whose worker
 * says that it can't start, is at fault itself and speaks against none; what it counted against the
 * first is taken back.
 *
 * <p>Where workers say that a start can't mend itself, nobody waits for another: after a few in a
 * row invocations are rejected at once, and one start is tried each time that the pause is over.
 */
public final class StartFailures {
    /** Passes of a search for a worker, each with fewer scruples than the one before. */
    static final int PASSES = 3;

    private static final long FIRST_BACKOFF_NS = 100_000_000L;
    private static final long MAX_BACKOFF_NS = 5_000_000_000L;

    /** Told apart from the longest pause of a function that may mend itself. */
    private static final long HOPELESS_BACKOFF_NS = MAX_BACKOFF_NS + 1;

    /** By then they were tried on several workers, where there are. */
    private static final int HOPELESS_STARTS = 3;

    /** Low bits of a worker's id: its index and some of its generation. */
    private static final long WORKER_MASK = 0x7FFF_FFFFL;

    private static final int INDEX_MASK = CellIds.MAX_INDICES - 1;

    private final PlacementCore core;
    private final PlacementState state;
    private final FunctionTable functions;
    private final WorkerTable workers;

    StartFailures(final PlacementCore core) {
        this.core = core;
        this.state = core.state;
        this.functions = state.functions;
        this.workers = state.workers;
    }

    // ---- for the choice of a worker

    /**
     * @return how many passes a search for a worker for this function can need: 1 where there is no
     *     one to avoid.
     */
    int passes(final int function) {
        if (state.fleet.hasSuspects() || state.cpu.faulty() > 0) {
            return PASSES;
        }
        return functions.get(function, FunctionTable.LAST_FAILED_WORKER) == NONE ? 1 : 2;
    }

    /**
     * @param pass 0: suspect workers and the one of the function's last failed start are passed
     *     over; 1: suspect workers only; 2: suspect workers get one start at a time.
     * @return whether a start of the function must not go to the worker in this pass.
     */
    boolean isAvoided(final int function, final int worker, final int pass) {
        if (isFaultyFor(function, worker) && state.cpu.faulty() < state.candidates.size()) {
            return true; // It is tried only if all are faulty, so that the caller learns the cause.
        }
        if (isSuspectFor(function, worker)) {
            return pass < PASSES - 1 || workers.get(worker, WorkerTable.STARTING) > 0;
        }
        return pass == 0
                && functions.get(function, FunctionTable.LAST_FAILED_WORKER) == nameOf(worker);
    }

    public boolean isSuspect(final int worker) {
        return workers.get(worker, WorkerTable.SUSPECT_UNTIL_NS) > state.nowNs();
    }

    /** Whether a start of the function is likely to fail on the worker. */
    public boolean isSuspectFor(final int function, final int worker) {
        return isSuspect(worker) || isFaultyFor(function, worker);
    }

    /** Only processes need the disk and the launcher that a fault of the host concerns. */
    private boolean isFaultyFor(final int function, final int worker) {
        return workers.get(worker, WorkerTable.FAULTY) == 1
                && functions.get(function, FunctionTable.KIND) == SandboxKind.PROCESS.value();
    }

    /**
     * @return whether the function pauses after a failed start.
     */
    boolean isBackingOff(final int function) {
        return state.nowNs() < functions.get(function, FunctionTable.BACKOFF_UNTIL_NS);
    }

    /**
     * @return whether nothing serves the function and the next start is not worth waiting for.
     */
    boolean isHopeless(final int function) {
        return functions.get(function, FunctionTable.BACKOFF_NS) == HOPELESS_BACKOFF_NS
                && isBackingOff(function)
                && functions.get(function, FunctionTable.IDLE)
                                + functions.get(function, FunctionTable.BUSY)
                                + functions.get(function, FunctionTable.STARTING)
                        == 0;
    }

    // ---- what happens

    /** A worker says why a start failed there, before or after its event. */
    public void told(
            final long sessionId,
            final long functionId,
            final int functionVersion,
            final boolean isFinal,
            final String text) {
        final long peer = state.peers.get(sessionId);
        final int function = state.findFunction(functionId);
        if (peer == NONE
                || (peer & 1) != PlacementState.WORKER
                || function == NONE
                || functions.get(function, FunctionTable.VERSION) != functionVersion) {
            state.countIgnored();
            return;
        }
        core.output.startProblem(functionId, functionVersion, text);
        if (!isFinal) {
            functions.set(
                    function,
                    FunctionTable.BACKOFF_NS,
                    Math.min(functions.get(function, FunctionTable.BACKOFF_NS), MAX_BACKOFF_NS));
            return;
        }
        blameFunction(function);
        if (functions.get(function, FunctionTable.FAILED_STARTS) >= HOPELESS_STARTS - 1) {
            functions.set(function, FunctionTable.BACKOFF_NS, HOPELESS_BACKOFF_NS);
            if (isBackingOff(function)) {
                functions.set(
                        function,
                        FunctionTable.BACKOFF_UNTIL_NS,
                        state.nowNs() + HOPELESS_BACKOFF_NS);
            }
            markHopeless(function);
        }
    }

    /** Nobody waits for what is hopeless. */
    void markHopeless(final int function) {
        if (functions.get(function, FunctionTable.QUEUED) > 0 && isHopeless(function)) {
            core.scheduler.mark(function);
        }
    }

    /**
     * The start of a sandbox failed, or no word of it came in time. One of a former version of its
     * function says nothing of the newest.
     */
    void failed(final int sandbox) {
        if (core.sandboxes.isFormer(sandbox)) {
            return;
        }
        final int function = state.sandboxes.get(sandbox, SandboxTable.FUNCTION);
        final int worker = state.sandboxes.get(sandbox, SandboxTable.WORKER);
        if (!isBackingOff(function)) {
            backOff(function);
        }
        final int last = functions.get(function, FunctionTable.LAST_FAILED_WORKER);
        final int name = nameOf(worker);
        if (last != NONE && last != name) {
            blameFunction(function);
        }
        functions.add(function, FunctionTable.FAILED_STARTS, 1);
        functions.set(function, FunctionTable.LAST_FAILED_WORKER, name);
        if (functions.get(function, FunctionTable.FAILED_ELSEWHERE) == 0) {
            countAgainst(function, worker);
        }
    }

    private void blameFunction(final int function) {
        if (functions.get(function, FunctionTable.FAILED_ELSEWHERE) == 0) {
            functions.set(function, FunctionTable.FAILED_ELSEWHERE, 1);
            if (functions.get(function, FunctionTable.LAST_FAILED_WORKER) != NONE) {
                takeBack(function, functions.get(function, FunctionTable.LAST_FAILED_WORKER));
            }
        }
    }

    /** Starts that fail together, while the function pauses already, double its pause once. */
    private void backOff(final int function) {
        final long before = functions.get(function, FunctionTable.BACKOFF_NS);
        final long doubled = before == 0 ? FIRST_BACKOFF_NS : before * 2;
        final long backoffNs =
                before == HOPELESS_BACKOFF_NS ? before : Math.min(doubled, MAX_BACKOFF_NS);
        functions.set(function, FunctionTable.BACKOFF_NS, backoffNs);
        functions.set(function, FunctionTable.BACKOFF_UNTIL_NS, state.nowNs() + backoffNs);
    }

    /**
     * The function is at fault itself: what it has counted against a worker no longer counts. What
     * a good start there has cleared already does not count: it is not taken from what others have
     * counted since.
     */
    private void takeBack(final int function, final int name) {
        final int worker = name & INDEX_MASK;
        if (!workers.isLive(worker)
                || nameOf(worker) != name
                || workers.get(worker, WorkerTable.CLEARINGS)
                        != functions.get(function, FunctionTable.BLAMED_AT)) {
            return;
        }
        workers.add(
                worker, WorkerTable.START_FAILURES, -functions.get(function, FunctionTable.BLAMED));
        if (workers.get(worker, WorkerTable.START_FAILURES) < state.policy.suspectFailures()
                && state.deadlines.isSet(DeadlineQueue.SUSPECT, worker)) {
            clear(worker);
            core.scheduler.capacityFreed();
        }
    }

    private void clear(final int worker) {
        workers.set(worker, WorkerTable.SUSPECT_UNTIL_NS, 0);
        cancelTimer(worker);
    }

    private void countAgainst(final int function, final int worker) {
        if (functions.get(function, FunctionTable.BLAMED_AT)
                != workers.get(worker, WorkerTable.CLEARINGS)) {
            functions.set(
                    function, FunctionTable.BLAMED_AT, workers.get(worker, WorkerTable.CLEARINGS));
            functions.set(function, FunctionTable.BLAMED, 0);
        }
        functions.add(function, FunctionTable.BLAMED, 1);
        workers.add(worker, WorkerTable.START_FAILURES, 1);
        if (workers.get(worker, WorkerTable.START_FAILURES) >= state.policy.suspectFailures()) {
            final long untilNs = state.nowNs() + state.policy.suspectNs();
            workers.set(worker, WorkerTable.SUSPECT_UNTIL_NS, untilNs);
            wakeAt(worker, untilNs);
        }
    }

    /** The start of a sandbox went well: its worker is cleared, and its function. */
    void succeeded(final int sandbox) {
        final int worker = state.sandboxes.get(sandbox, SandboxTable.WORKER);
        if (!core.sandboxes.isFormer(sandbox)) {
            forgive(state.sandboxes.get(sandbox, SandboxTable.FUNCTION));
        }
        if (workers.get(worker, WorkerTable.START_FAILURES) > 0) {
            workers.set(worker, WorkerTable.START_FAILURES, 0);
            workers.add(worker, WorkerTable.CLEARINGS, 1);
        }
        clear(worker);
    }

    /** The function starts over: after a good start, or as a new version. */
    void forgive(final int function) {
        functions.set(function, FunctionTable.BACKOFF_NS, 0);
        functions.set(function, FunctionTable.BACKOFF_UNTIL_NS, 0);
        functions.set(function, FunctionTable.FAILED_STARTS, 0);
        functions.set(function, FunctionTable.LAST_FAILED_WORKER, NONE);
        functions.set(function, FunctionTable.FAILED_ELSEWHERE, 0);
        functions.set(function, FunctionTable.BLAMED, 0);
    }

    /** The suspicion is over by time: the worker takes as many starts again as any other. */
    void onTimer(final int worker) {
        state.fleet.suspectsChanged(-1);
        core.scheduler.capacityFreed();
    }

    /** Before the record of the worker is freed. */
    void cancelTimer(final int worker) {
        if (state.deadlines.isSet(DeadlineQueue.SUSPECT, worker)) {
            state.deadlines.cancel(DeadlineQueue.SUSPECT, worker);
            state.fleet.suspectsChanged(-1);
        }
    }

    private void wakeAt(final int worker, final long atNs) {
        if (!state.deadlines.isSet(DeadlineQueue.SUSPECT, worker)) {
            state.fleet.suspectsChanged(1);
        }
        state.deadlines.set(DeadlineQueue.SUSPECT, worker, atNs);
    }

    /** Another worker that takes the index later has another name. */
    private int nameOf(final int worker) {
        return (int) (state.workerId(worker) & WORKER_MASK);
    }
}
