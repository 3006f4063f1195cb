package io.berth.placement.state;

import static io.berth.placement.state.RecordTable.NONE;
import static io.berth.placement.state.StateInvariants.equal;
import static io.berth.placement.state.StateInvariants.holds;

/** Part of {@link StateInvariants}: held slots, and where shared sandboxes are listed. */
final class SlotInvariants {
    private final PlacementState state;
    private final SandboxTable sandboxes;
    private final InvocationTable invocations;
    private final Slots slots;

    SlotInvariants(final PlacementState state) {
        this.state = state;
        sandboxes = state.sandboxes;
        invocations = state.invocations;
        slots = state.slots;
    }

    void check() {
        int shared = 0;
        for (int i = 0; i < sandboxes.highWater(); i++) {
            if (sandboxes.isLive(i)) {
                shared += slots.besideRow(i);
                for (int slot = slots.first(i); slot != NONE; slot = slots.next(slot)) {
                    checkSlot(i, slot);
                }
                checkRoom(i);
            }
        }
        equal("held slots of shared sandboxes", 0, shared, slots.shared());
    }

    private void checkSlot(final int i, final int slot) {
        final int holder = slots.holder(slot);
        holds(slots.token(slot) > 0, "a held slot without a token", i);
        if (holder == NONE) {
            holds(
                    sandboxes.get(i, SandboxTable.STATE) != SandboxTable.BUSY,
                    "a BUSY sandbox has a held slot without a holder",
                    i);
            return;
        }
        holds(invocations.isLive(holder), "a sandbox's slot holder no longer exists", i);
        holds(
                invocations.slot(holder) == slot,
                "a sandbox's slot holder refers to another slot",
                i);
        holds(
                invocations.get(holder, InvocationTable.TOKEN) == slots.token(slot),
                "a sandbox's slot and its holder have different tokens",
                i);
    }

    private void checkRoom(final int i) {
        final boolean isBusy = sandboxes.get(i, SandboxTable.STATE) == SandboxTable.BUSY;
        final boolean isRetiring = sandboxes.get(i, SandboxTable.RETIRING) == 1;
        if (sandboxes.get(i, SandboxTable.POOLED) == SandboxTable.HAS_ROOM) {
            final int before = state.busy.previous(i);
            holds(
                    isBusy && sandboxes.isShared(i) && !isRetiring,
                    "a sandbox is wrongly listed as having a free slot",
                    i);
            holds(
                    before == NONE
                            || sandboxes.get(before, SandboxTable.POOLED) == SandboxTable.HAS_ROOM,
                    "a sandbox with a free slot is listed after a full one",
                    i);
        }
        holds(
                !isRetiring || !isBusy || state.deadlines.isSet(DeadlineQueue.SANDBOX, i),
                "a retiring sandbox has no deadline",
                i);
    }
}
