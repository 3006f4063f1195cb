package io.berth.placement.view;

import io.berth.schemas.protocol.SandboxState;

/** Visits the held slots. */
@FunctionalInterface
public interface HeldSlotVisitor {
    /** Visits a slot. {@code invocationId} is 0 if its call was already reported LOST. */
    void onHeldSlot(
            long workerId,
            long incarnation,
            long sandboxId,
            int sandboxSlot,
            long token,
            long invocationId,
            long functionId,
            SandboxState sandboxState,
            boolean isStanding);
}
