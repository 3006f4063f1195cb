package io.berth.placement.view;

import io.berth.schemas.protocol.SandboxState;

/** Visits the sandboxes, including stopping and lost ones. */
@FunctionalInterface
public interface SandboxVisitor {
    /**
     * Visits a sandbox.
     *
     * @param pooled whether it has a free slot on an ACTIVE worker.
     * @param retiring whether it is shared and accepts no new calls.
     */
    void onSandbox(
            long sandboxId,
            long functionId,
            int functionVersion,
            long workerId,
            int memoryMb,
            SandboxState state,
            boolean pooled,
            boolean retiring);
}
