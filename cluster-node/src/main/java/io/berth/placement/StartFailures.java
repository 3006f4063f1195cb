package io.berth.placement;

import static io.berth.placement.state.RecordTable.NONE;

import io.berth.placement.state.ClusterIds;
import io.berth.placement.state.DeadlineQueue;
import io.berth.placement.state.FunctionTable;
import io.berth.placement.state.PlacementState;
import io.berth.placement.state.SandboxTable;
import io.berth.placement.state.WorkerTable;
import io.berth.schemas.protocol.SandboxKind;

/**
 * Handles failed sandbox starts. The function backs off and prefers another worker. A worker with
 * consecutive failures becomes <em>suspect</em> for a while: it gets starts only if no other worker
 * fits, one at a time. A function that fails on two workers, or fails permanently, is blamed
 * itself, and its failures no longer count against workers.
 *
 * <p>After a few permanent failures the function is <em>hopeless</em>: its invocations are rejected
 * immediately, and one start is tried after each backoff.
 */
public final class StartFailures {
    /** Number of passes in a worker search; each avoids fewer workers than the previous one. */
    static final int PASSES = 3;

    private static final long FIRST_BACKOFF_NS = 100_000_000L;
    private static final long MAX_BACKOFF_NS = 5_000_000_000L;

    /** Backoff of a hopeless function, distinguishable from the longest ordinary backoff. */
    private static final long HOPELESS_BACKOFF_NS = MAX_BACKOFF_NS + 1;

    /** Failed starts after which a function is hopeless; enough to have tried several workers. */
    private static final int HOPELESS_STARTS = 3;

    /** Selects a worker ID's index and part of its generation. */
    private static final long WORKER_MASK = 0x7FFF_FFFFL;

    private static final int INDEX_MASK = ClusterIds.MAX_INDICES - 1;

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

    // ---- queries for choosing a worker

    /** Returns how many passes a worker search may need: 1 if there is no worker to avoid. */
    int passes(final int function) {
        if (state.fleet.hasSuspects() || state.cpu.faulty() > 0) {
            return PASSES;
        }
        return functions.get(function, FunctionTable.LAST_FAILED_WORKER) == NONE ? 1 : 2;
    }

    /**
     * Returns whether this pass must skip the worker. Pass 0 skips suspect workers and the one
     * where the function last failed, pass 1 only suspect ones, and pass 2 allows them one start
     * each.
     */
    boolean isAvoided(final int function, final int worker, final int pass) {
        if (isFaultyFor(function, worker) && state.cpu.faulty() < state.candidates.size()) {
            return true; // Tried only if all workers are faulty, so the caller learns the cause.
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

    /** Returns whether the worker's host fault affects the function. It affects only processes. */
    private boolean isFaultyFor(final int function, final int worker) {
        return workers.get(worker, WorkerTable.FAULTY) == 1
                && functions.get(function, FunctionTable.KIND) == SandboxKind.PROCESS.value();
    }

    boolean isBackingOff(final int function) {
        return state.nowNs() < functions.get(function, FunctionTable.BACKOFF_UNTIL_NS);
    }

    /** Returns whether the function has no sandbox and is backing off from permanent failures. */
    boolean isHopeless(final int function) {
        return functions.get(function, FunctionTable.BACKOFF_NS) == HOPELESS_BACKOFF_NS
                && isBackingOff(function)
                && functions.get(function, FunctionTable.IDLE)
                                + functions.get(function, FunctionTable.BUSY)
                                + functions.get(function, FunctionTable.STARTING)
                        == 0;
    }

    // ---- events

    /** Handles a worker's explanation of a failed start, sent before or after the failure event. */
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
        if (functions.hasServers(function)) {
            // The text names the server's address, which neither callers nor owners may learn.
            core.observer.serverProblem(function, text);
            return;
        }
        core.output.startProblem(functionId, functionVersion, text);
        tellParent(function, text);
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

    /**
     * Operators see a partition's last start as that of its function. An empty text is a success.
     */
    private void tellParent(final int function, final String problem) {
        if (functions.isPartition(function)) {
            final int parent = state.partitions.parentOf(function);
            core.output.startProblem(
                    state.functionId(parent),
                    functions.get(parent, FunctionTable.VERSION),
                    problem);
        }
    }

    /** Schedules the rejection of queued calls if the function is hopeless. */
    void markHopeless(final int function) {
        if (functions.get(function, FunctionTable.QUEUED) > 0 && isHopeless(function)) {
            core.scheduler.mark(function);
        }
    }

    /** Records a failed or timed-out start, unless the sandbox is of an earlier revision. */
    void failed(final int sandbox) {
        if (state.seats.isSeat(sandbox)) {
            core.servers.failed(sandbox);
            return;
        }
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

    /** Doubles the function's backoff. Called once for starts that fail together. */
    private void backOff(final int function) {
        final long before = functions.get(function, FunctionTable.BACKOFF_NS);
        final long doubled = before == 0 ? FIRST_BACKOFF_NS : before * 2;
        final long backoffNs =
                before == HOPELESS_BACKOFF_NS ? before : Math.min(doubled, MAX_BACKOFF_NS);
        functions.set(function, FunctionTable.BACKOFF_NS, backoffNs);
        functions.set(function, FunctionTable.BACKOFF_UNTIL_NS, state.nowNs() + backoffNs);
    }

    /**
     * Withdraws the failures that the function counted against a worker, unless a successful start
     * there has already cleared them.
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

    /** Clears the failure counts of worker and function after a successful start. */
    void succeeded(final int sandbox, final long durationNs) {
        if (state.seats.isSeat(sandbox)) {
            core.servers.started(sandbox, durationNs);
            return;
        }
        final int worker = state.sandboxes.get(sandbox, SandboxTable.WORKER);
        if (!core.sandboxes.isFormer(sandbox)) {
            forgive(state.sandboxes.get(sandbox, SandboxTable.FUNCTION));
            tellParent(state.sandboxes.get(sandbox, SandboxTable.FUNCTION), "");
        }
        if (workers.get(worker, WorkerTable.START_FAILURES) > 0) {
            workers.set(worker, WorkerTable.START_FAILURES, 0);
            workers.add(worker, WorkerTable.CLEARINGS, 1);
        }
        clear(worker);
    }

    /** Resets the function's failures, after a successful start or for a new revision. */
    void forgive(final int function) {
        functions.set(function, FunctionTable.BACKOFF_NS, 0);
        functions.set(function, FunctionTable.BACKOFF_UNTIL_NS, 0);
        functions.set(function, FunctionTable.FAILED_STARTS, 0);
        functions.set(function, FunctionTable.LAST_FAILED_WORKER, NONE);
        functions.set(function, FunctionTable.FAILED_ELSEWHERE, 0);
        functions.set(function, FunctionTable.BLAMED, 0);
    }

    /** Ends the worker's time as a suspect, so that it gets starts normally again. */
    void onTimer(final int worker) {
        state.fleet.suspectsChanged(-1);
        core.scheduler.capacityFreed();
    }

    /** Cancels the worker's suspect timer. Must precede freeing the worker's record. */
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

    /** Returns a short ID that distinguishes the worker from later users of its index. */
    private int nameOf(final int worker) {
        return (int) (state.workerId(worker) & WORKER_MASK);
    }
}
