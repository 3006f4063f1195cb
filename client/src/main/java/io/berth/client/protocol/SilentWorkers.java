package io.berth.client.protocol;

import io.berth.schemas.protocol.MessageHeaderDecoder;
import io.berth.schemas.protocol.QueryWorkerEncoder;
import io.berth.schemas.protocol.WorkerSilentDecoder;

/** Takes calls away from workers that have stopped responding (rule 75). */
final class SilentWorkers {
    /** This exceeds the longest stall that a worker survives. */
    private static final long LOST_NS = 5_750_000_000L;

    private static final long QUERY_INTERVAL_NS = 250_000_000L;

    /** The leader may not miss the worker yet, and every further placement there holds a slot. */
    private static final long MOVE_INTERVAL_NS = 1_000_000_000L;

    /** After a stall, the worker needs a moment to free the slots that calls have left. */
    private static final long PATIENCE_NS = LOST_NS + 500_000_000L;

    private final ClientCore core;
    private final RequestSender sender;
    private final CallCompleter completer;
    private final ResponseHandler responses;
    private final BookedRuns booked;
    private final QueryWorkerEncoder query = new QueryWorkerEncoder();
    private final WorkerSilentDecoder confirmation = new WorkerSilentDecoder();

    SilentWorkers(
            final ClientCore core,
            final RequestSender sender,
            final CallCompleter completer,
            final ResponseHandler responses,
            final BookedRuns booked) {
        this.core = core;
        this.sender = sender;
        this.completer = completer;
        this.responses = responses;
        this.booked = booked;
    }

    /** Checks the slot's worker, and returns whether the slot's call has changed. */
    boolean poll(final long nowNs, final RequestSlot slot) {
        if (slot.phase() == RequestSlot.Phase.SET_ASIDE
                && slot.load.presence.check(nowNs, slot.placement)) {
            booked.next(nowNs, slot);
            return true;
        }
        if (!slot.placed || slot.isSpare() || slot.load.presence.check(nowNs, slot.placement)) {
            return false;
        }
        final WorkerPresence presence = slot.load.presence;
        if (!slot.payloadLeft) {
            return presence.isSilent && move(nowNs, slot);
        }
        if (presence.isLost) {
            giveUp(nowNs, slot);
            return true;
        }
        askLeader(nowNs, slot.placement.workerId, presence);
        return false;
    }

    /**
     * Without a leader the call stays, because nothing could replace the booking that it would give
     * up.
     */
    private boolean move(final long nowNs, final RequestSlot slot) {
        final Call call = slot.call;
        if (call.patientUntilNs == Long.MIN_VALUE) {
            call.patientUntilNs = slot.runSentNs + PATIENCE_NS;
        }
        if (core.session.isUnanswered(nowNs)
                || !slot.wasSpare && nowNs < call.movedNs + MOVE_INTERVAL_NS) {
            return false;
        }
        if (isWorthKeeping(slot)) {
            booked.setAside(slot, slot.runSentNs + PATIENCE_NS);
        } else {
            sender.cancelOpen(nowNs, slot);
        }
        call.movedNs = nowNs;
        call.outcome.problem = "";
        KeyedCalls.moveOn(call);
        final BookingPool.Line line = core.bookings.lineOf(nowNs, call);
        if (line != null) {
            line.patientUntilNs = Math.max(line.patientUntilNs, call.patientUntilNs);
        }
        booked.putBack(nowNs, line, call);
        return true;
    }

    /**
     * Whether to keep the booking, in case its worker responds before the leader places the call
     * again. A new placement is not kept, because the leader would revoke it. Neither is that of a
     * call with a key, because such a call does not wait for the next free booking.
     */
    private boolean isWorthKeeping(final RequestSlot slot) {
        return slot.booked
                && slot.wasSpare
                && slot.phase() == RequestSlot.Phase.PLACED
                && slot.runsSent == 0
                && slot.call.choice == Call.NO_CHOICE
                && !slot.call.cancelRequested
                && core.slots.hasSurplus();
    }

    /** A worker that only this client cannot reach may still deliver its results. */
    private void askLeader(final long nowNs, final long workerId, final WorkerPresence presence) {
        final long dueNs = Math.max(presence.askedNs() + LOST_NS, presence.nextQueryNs);
        if (nowNs < dueNs) {
            core.alarm.at(dueNs);
        } else if (core.session.isReady() && core.session.knowsSilentWorkers()) {
            presence.nextQueryNs = nowNs + QUERY_INTERVAL_NS;
            query.wrapAndApplyHeader(core.buffer, 0, core.header).workerId(workerId);
            core.tell(query.encodedLength());
        }
    }

    /** Handles the leader's confirmation, unless the worker has responded since the query. */
    void onConfirmed(final long nowNs, final MessageHeaderDecoder header) {
        confirmation.wrapAndApplyHeader(header.buffer(), header.offset(), header);
        final WorkerPresence presence = core.bookings.presenceOf(confirmation.workerId());
        if (presence != null && presence.askedNs() <= nowNs - LOST_NS) {
            presence.isLost = true;
            core.alarm.at(nowNs);
        }
    }

    /** The request stays open in the cluster, so its slot stays counted. */
    private void giveUp(final long nowNs, final RequestSlot slot) {
        final Call call = slot.call;
        if (slot.loggedEnd != null) {
            responses.giveUpResult(nowNs, slot);
        } else {
            sender.cancelOpen(nowNs, slot);
            completer.onLoss(nowNs, call, true);
        }
    }
}
