package io.berth.simulation.view;

import io.berth.schemas.protocol.SandboxState;

/** A sandbox in the state machine, as the checkers see it after an entry. */
public record LiveSandbox(
        long sandboxId,
        long functionId,
        int functionVersion,
        long workerId,
        int memoryMb,
        SandboxState state,
        boolean pooled,
        boolean retiring) {
    public boolean isUsable() {
        return state == SandboxState.STARTING
                || state == SandboxState.IDLE
                || state == SandboxState.BUSY && !retiring;
    }
}
