package io.berth.simulation.view;

import io.berth.schemas.protocol.SandboxState;

/** A held slot, as the checkers see it after an entry. */
public record HeldSlot(
        long workerId,
        long incarnation,
        long sandboxId,
        int sandboxSlot,
        long token,
        long invocationId,
        long functionId,
        SandboxState state,
        boolean isStanding) {}
