package io.berth.simulation.view;

import io.berth.schemas.protocol.WorkerState;

/** A worker in the state machine, as the checkers see it after an entry. */
public record LiveWorker(
        long workerId,
        long incarnation,
        String name,
        int zone,
        WorkerState state,
        int memoryMb,
        int usedMb,
        int maxSandboxes,
        int sandboxes) {
    public boolean isActive() {
        return state == WorkerState.ACTIVE;
    }

    /** Returns whether the worker takes new calls or may again, so that its sandboxes count. */
    public boolean isInUse() {
        return state == WorkerState.ACTIVE || state == WorkerState.DISCONNECTED;
    }
}
