package io.berth.placement.state;

import io.berth.schemas.protocol.SandboxState;
import io.berth.schemas.protocol.WorkerState;

/** Counts derived from the tables, updated incrementally and rebuilt after a snapshot load. */
public final class FleetCounts {
    private static final int STATES = 8;

    private final DensePairCounts byFunctionAndWorker = new DensePairCounts();
    private final PairCounts byFunctionAndZone = new PairCounts();
    private final int[] sandboxStates = new int[STATES];
    private final int[] workerStates = new int[STATES];
    private int workersWithUnconfirmed;
    private int recountedWorkers;
    private int suspectWorkers;

    public void sandboxAdded(
            final int function, final int worker, final int zone, final int state) {
        byFunctionAndWorker.add(function, worker);
        byFunctionAndZone.add(function, zone);
        sandboxStates[state]++;
    }

    public void sandboxRemoved(
            final int function, final int worker, final int zone, final int state) {
        byFunctionAndWorker.remove(function, worker);
        byFunctionAndZone.remove(function, zone);
        sandboxStates[state]--;
    }

    public void sandboxChanged(final int from, final int to) {
        sandboxStates[from]--;
        sandboxStates[to]++;
    }

    public void workerChanged(final int from, final int to) {
        workerStates[from]--;
        workerStates[to]++;
    }

    /** Adjusts the number of connected workers with unconfirmed commands. */
    public void unconfirmedChanged(final int by) {
        workersWithUnconfirmed += by;
    }

    public boolean hasUnconfirmed() {
        return workersWithUnconfirmed > 0;
    }

    /** Adjusts the number of workers whose sandboxes a sweep is recounting. */
    public void recountsChanged(final int by) {
        recountedWorkers += by;
    }

    /** Returns whether some sandbox counts still lag behind their workers' states. */
    public boolean hasRecounts() {
        return recountedWorkers > 0;
    }

    /** Adjusts the number of suspect workers. */
    public void suspectsChanged(final int by) {
        suspectWorkers += by;
    }

    public boolean hasSuspects() {
        return suspectWorkers > 0;
    }

    public int onWorker(final int function, final int worker) {
        return byFunctionAndWorker.get(function, worker);
    }

    public int inZone(final int function, final int zone) {
        return byFunctionAndZone.get(function, zone);
    }

    public int sandboxes(final SandboxState state) {
        return sandboxStates[state.value()];
    }

    public int workers(final WorkerState state) {
        return workerStates[state.value()];
    }
}
