package io.berth.simulation.reference;

import static io.berth.simulation.reference.Reconciler.check;

import io.berth.simulation.model.LoadEvent;
import io.berth.simulation.reference.NaiveRecords.Box;
import io.berth.simulation.reference.NaiveRecords.Function;
import io.berth.simulation.reference.NaiveRecords.Invocation;
import io.berth.simulation.view.HeldSlot;

/** Checks the state machine's grants and applies them to the reference model. */
final class GrantFollower {
    private final NaiveCluster cell;
    private final NaiveGate gate;
    private final MoveFollower moves;
    private final Choices choices;
    private long newestToken;
    private long placements;

    GrantFollower(final NaiveCluster cell, final NaiveGate gate, final MoveFollower moves) {
        this.cell = cell;
        this.gate = gate;
        this.moves = moves;
        choices = new Choices(cell);
    }

    long placements() {
        return placements;
    }

    /** Returns whether a client without a session got a slot, so no message shows the order. */
    boolean hasSilentGrant() {
        return cell.after.held().keySet().stream()
                .anyMatch(
                        token -> token > newestToken && !cell.hasOutput("placed", "token", token));
    }

    /** Applies grants up to {@code token}; {@code isArrival} if that grant was never queued. */
    void followUpTo(final long token, final boolean isArrival, final boolean isSettled) {
        for (final HeldSlot slot : cell.after.held().values()) {
            if (slot.token() > newestToken && slot.token() <= token) {
                newestToken = slot.token();
                follow(slot, isArrival && slot.token() == token, isSettled);
            }
        }
    }

    private void follow(final HeldSlot slot, final boolean isArrival, final boolean isSettled) {
        final Box box = cell.boxes.get(slot.sandboxId());
        final Invocation invocation = cell.open.get(slot.invocationId());
        check(
                box != null && invocation != null,
                "a grant names an unknown sandbox or invocation",
                slot);
        final Function function = invocation.function;
        check(
                cell.isNext(invocation) || !cell.recalledFree.isEmpty(),
                "the granted call is not the head of its queue",
                slot);
        check(cell.isBelowLimits(function), "a grant exceeds a concurrency limit", slot);
        check(cell.warm(function).contains(box), "the granted sandbox is not warm", slot);
        if (isSettled) {
            final String objection = choices.objection(box, invocation);
            check(objection == null, objection, box.id);
            if (choices.isByLoad(box, invocation.zone)) {
                cell.count.accept(LoadEvent.WARM_BY_LOAD);
            }
        }
        if (cell.load.isClear && cell.recalledFree.isEmpty()) {
            gate.checkGrant(box, isArrival);
        }
        gate.look();
        final boolean isHot = cell.nowNs - box.sinceNs < LoadRules.HOT_NS;
        cell.grant(invocation, box, slot.token());
        if (isHot) {
            moves.ranOn(function, box.worker);
        }
        placements++;
    }
}
