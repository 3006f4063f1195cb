package io.berth.placement.view;

import io.berth.schemas.protocol.SandboxState;

/** Is shown the sandboxes, those that wait for their end too. */
@FunctionalInterface
public interface SandboxVisitor {
    /**
     * @param pooled whether an invocation may be given to it at once: it has a free slot, its
     *     worker is ACTIVE.
     * @param retiring whether it is shared and takes nothing new.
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
