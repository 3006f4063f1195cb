package io.berth.client.protocol;

import io.berth.client.protocol.RequestSlot.Phase;
import io.berth.schemas.payload.BookingRefusedDecoder;
import io.berth.schemas.payload.RefuseReason;
import io.berth.schemas.payload.ResultDecoder;
import io.berth.schemas.payload.RunRefusedDecoder;
import io.berth.schemas.payload.RunState;
import io.berth.schemas.payload.RunStatusDecoder;
import io.berth.schemas.protocol.BookingOverDecoder;
import io.berth.schemas.protocol.EndedDecoder;
import io.berth.schemas.protocol.FunctionProblemDecoder;
import io.berth.schemas.protocol.InvocationState;
import io.berth.schemas.protocol.NotKnownDecoder;
import io.berth.schemas.protocol.PlacedDecoder;
import io.berth.schemas.protocol.RejectReason;
import io.berth.schemas.protocol.RejectedDecoder;
import io.berth.schemas.protocol.WaitingDecoder;
import io.berth.wire.FullMark;

/**
 * What the balancer and the workers say of an open request, and what follows for its call. Whether
 * a payload may have run is told by two things: bytes that left under the token of the current
 * placement, and the log, which grants a newer token, or ends an invocation without one, only when
 * the older token never began. A refusal proves nothing, as an earlier copy may have run.
 */
final class ResponseHandler {
    private final ClientCore core;
    private final RequestSender sender;
    private final CallCompleter completer;
    private final PendingAcks acks;
    private final BookedRuns booked;

    /** What the balancer rejects, and why starts have failed. */
    private final Rejection rejection = new Rejection();

    ResponseHandler(
            final ClientCore core,
            final RequestSender sender,
            final CallCompleter completer,
            final PendingAcks acks,
            final BookedRuns booked) {
        this.core = core;
        this.sender = sender;
        this.completer = completer;
        this.acks = acks;
        this.booked = booked;
    }

    // ---- from the balancer

    /**
     * @param endpoint the text of the one in the message.
     */
    void onPlaced(final long nowNs, final PlacedDecoder offered, final String endpoint) {
        final RequestSlot slot =
                find(nowNs, offered.clientId(), offered.requestSlot(), offered.sequence());
        if (slot == null) {
            return;
        }
        final long token = offered.token();
        core.session.highestToken = Math.max(core.session.highestToken, token);
        final Call call = slot.call;
        if (call == null) {
            if (!slot.previousEnded || slot.phase() == Phase.CANCELLING) {
                sender.releasePlacement(nowNs, slot, token);
            } else {
                core.counters.ignored++;
            }
            return;
        }
        if ((slot.placed && token <= slot.placement.token) || slot.loggedEnd != null) {
            answered(nowNs, slot);
            booked.onStillPlaced(nowNs, slot);
            return;
        }
        if (slot.placed) {
            core.counters.newerPlacements++;
        }
        if (slot.phase() == Phase.BOOKED) {
            slot.line.removeIdle(slot);
        }
        final boolean isAtOnce = slot.phase() == Phase.SENT;
        // A newer token exists only because the older one is known never to have begun (rules 20
        // and 23).
        slot.payloadLeft = false;
        slot.runsSent = 0;
        slot.placed = true;
        slot.placement.set(offered, endpoint);
        slot.enter(Phase.PLACED);
        slot.booked = slot.line != null && slot.placement.isBooking();
        if (slot.booked) {
            slot.line.bookedNs = nowNs;
        }
        noteLoad(slot, offered);
        answered(nowNs, slot);
        if (slot.isSpare()) {
            onSparePlaced(nowNs, slot);
        } else {
            onCallPlaced(nowNs, slot, call);
        }
        if (isAtOnce) {
            sender.onRoom(slot);
        }
    }

    private void noteLoad(final RequestSlot slot, final PlacedDecoder offered) {
        slot.load = core.bookings.loadOf(offered.workerId());
        if (offered.actingVersion() >= PlacedDecoder.availableCpuSinceVersion()) {
            core.session.onFeatureLevel(offered.featureLevel());
            slot.load.update(offered.availableCpu(), offered.cpuDemand());
            slot.load.runSent(slot.isSpare() ? 0 : offered.cpuShare());
            if (slot.line != null) {
                slot.line.cpuShare = offered.cpuShare();
            }
        }
    }

    private void onCallPlaced(final long nowNs, final RequestSlot slot, final Call call) {
        if (slot.booked) {
            slot.placement.sequence = 1;
        }
        core.named(call, slot.placement.invocationId);
        call.outcome.onPlaced(nowNs, slot);
        if (call.cancelRequested) {
            sender.releasePlacement(nowNs, slot, slot.placement.token);
            sender.cancelOpen(nowNs, slot);
            completer.end(nowNs, call, ClientEnd.NOT_RUN, EndReason.CANCELLED);
        } else {
            if (call.line != null) {
                call.line.onAccepted(call.request.payloadLength());
                call.line.remove(call);
            }
            sender.sendRun(nowNs, slot);
            sender.stopAsking(slot);
        }
    }

    /** The request has no call: its booking is for whichever waits first. */
    private void onSparePlaced(final long nowNs, final RequestSlot slot) {
        if (slot.booked) {
            slot.placement.sequence = 0;
            booked.next(nowNs, slot);
            sender.stopAsking(slot);
        } else {
            // For one run, with a payload as long as that of the call that has left.
            sender.releasePlacement(nowNs, slot, slot.placement.token);
            sender.cancelOpen(nowNs, slot);
        }
    }

    void onWaiting(final long nowNs, final WaitingDecoder message) {
        final RequestSlot slot =
                find(nowNs, message.clientId(), message.requestSlot(), message.sequence());
        if (slot == null) {
            return;
        }
        if (slot.call == null) {
            core.counters.ignored++;
            return;
        }
        if (!slot.isSpare()) {
            core.named(slot.call, message.invocationId());
        }
        if (slot.phase() == Phase.SENT) {
            slot.enter(Phase.WAITING);
        }
        answered(nowNs, slot);
        if (slot.phase() == Phase.WAITING) {
            booked.onWaiting(nowNs, slot, FullMark.isIn(message.position()));
        }
    }

    /** Why the last start of a function failed; said before a rejection for that. */
    void onFunctionProblem(final FunctionProblemDecoder message) {
        rejection.heard(message.functionId(), message.text());
    }

    void onRejected(final long nowNs, final RejectedDecoder message) {
        final RejectReason reason = message.reason();
        final long retryAfterNs = message.retryAfterNs();
        rejection.set(
                reason,
                message.cause(),
                retryAfterNs,
                message.limitOwnerId(),
                message.limitCurrent(),
                message.limitAllowed());
        final RequestSlot slot =
                find(nowNs, message.clientId(), message.requestSlot(), message.sequence());
        if (slot == null || isOver(slot)) {
            return;
        }
        if (slot.payloadLeft && reason == RejectReason.INTERNAL) {
            core.counters.ignored++; // only a repeat failed: the worker and the log end the run
            return;
        }
        slot.retired =
                reason == RejectReason.STALE_SEQUENCE
                        || reason == RejectReason.ID_REUSED
                        || reason == RejectReason.BAD_SLOT;
        // Such a word is of the message that was answered: what an earlier copy began stands.
        final boolean mayRun = slot.payloadLeft && slot.retired;
        final Call call = slot.isSpare() ? null : slot.call;
        if (reason == RejectReason.PAYLOAD_TOO_LARGE) {
            core.bookings.limitPayloads(message.limitAllowed());
        }
        // A number that was not taken into the slot leaves the one before it open there.
        sender.free(slot, reason != RejectReason.INVALID_ARGUMENT);
        if (call == null) {
            return;
        }
        call.outcome.rejection.copyFrom(rejection);
        if (reason == RejectReason.UNKNOWN_FUNCTION && resolveAgain(nowNs, call)) {
            return;
        }
        final boolean retriable = retryAfterNs > 0 && reason != RejectReason.CANCELLED;
        if (mayRun) {
            completer.end(nowNs, call, ClientEnd.UNKNOWN, EndReason.of(reason));
        } else if (!retriable || !completer.retry(nowNs, call, retryAfterNs)) {
            completer.end(
                    nowNs,
                    call,
                    ClientEnd.NOT_RUN,
                    EndReason.of(reason),
                    Math.max(0, retryAfterNs),
                    null);
        }
    }

    void onEnded(final long nowNs, final EndedDecoder message) {
        final RequestSlot slot =
                find(nowNs, message.clientId(), message.requestSlot(), message.sequence());
        if (slot == null || isOver(slot)) {
            return;
        }
        if (slot.call == null || slot.isSpare()) {
            sender.free(slot, true);
            return;
        }
        // The token says under which placement it began; none, or another than the payload left
        // under: it never ran.
        final boolean mayHaveRun = slot.payloadLeft && message.token() == slot.placement.token;
        final InvocationState end = message.end();
        switch (end) {
            case CANCELLED:
                onLoggedCancel(nowNs, slot, mayHaveRun);
                break;
            case LOST:
                onLoggedLoss(nowNs, slot, mayHaveRun);
                break;
            case COMPLETED:
            case FAILED:
            case TIMED_OUT:
                if (mayHaveRun) {
                    seekResult(nowNs, slot, end);
                } else {
                    finish(nowNs, slot, ClientEnd.UNKNOWN, EndReason.INTERNAL);
                }
                break;
            default:
                core.counters.ignored++;
                break;
        }
    }

    /** A booking is over; runs above the last one that it names never began (rule 48). */
    void onBookingOver(final long nowNs, final BookingOverDecoder message) {
        final RequestSlot slot =
                find(nowNs, message.clientId(), message.requestSlot(), message.sequence());
        if (slot == null || isOver(slot)) {
            return;
        }
        if (slot.call == null || slot.isSpare()) {
            sender.free(slot, true);
            return;
        }
        final long lastRun = message.lastRun();
        final boolean isKnown = lastRun >= 0;
        final boolean mayHaveRun =
                slot.payloadLeft
                        && message.token() == slot.placement.token
                        && (!isKnown || slot.placement.sequence <= lastRun);
        if (!mayHaveRun) {
            sendAgain(nowNs, slot, false);
        } else if (isKnown && message.end() != InvocationState.LOST) {
            seekResult(nowNs, slot, message.end());
        } else {
            onLoggedLoss(nowNs, slot, true);
        }
    }

    void onNotKnown(final long nowNs, final NotKnownDecoder message) {
        final RequestSlot slot =
                find(nowNs, message.clientId(), message.requestSlot(), message.sequence());
        if (slot == null) {
            return;
        }
        if (slot.isSpare()) {
            sender.free(slot, false);
            return;
        }
        if (slot.call == null || slot.payloadLeft) {
            core.counters.ignored++;
            return;
        }
        slot.enter(Phase.SENT);
        slot.placed = false;
        slot.pending &= ~RequestSlot.RUN;
        slot.logDelayNs = core.settings.resendNs();
        sender.want(nowNs, slot, RequestSlot.INVOKE);
    }

    // ---- from a worker

    /**
     * @param message its body, the result or the text of the function error, is whole.
     */
    void onResult(final long nowNs, final RequestSlot slot, final ResultDecoder message) {
        if (slot.call == null) {
            // Ended here already; the worker need not keep it.
            acknowledge(nowNs, slot);
            return;
        }
        final EndReason reason;
        switch (message.end()) {
            case COMPLETED:
                reason = EndReason.NONE;
                break;
            case FAILED:
                reason = EndReason.FUNCTION_ERROR;
                break;
            case TIMED_OUT:
                reason = EndReason.TIMED_OUT;
                break;
            case CANCELLED:
                reason = EndReason.CANCELLED;
                break;
            default:
                core.counters.ignored++;
                return;
        }
        final Call call = slot.call;
        if (message.actingVersion() >= ResultDecoder.availableCpuSinceVersion()) {
            slot.load.update(message.availableCpu(), message.cpuDemand());
        }
        acknowledge(nowNs, slot);
        if (slot.booked) {
            if (message.actingVersion() >= ResultDecoder.cpuShareSinceVersion()) {
                slot.line.cpuShare = message.cpuShare();
            }
            booked.onResult(nowNs, slot);
        } else {
            sender.free(slot, true);
        }
        completer.end(nowNs, call, ClientEnd.RAN, reason, 0, message);
    }

    /** Under a booking the next run does, or its end. */
    private void acknowledge(final long nowNs, final RequestSlot slot) {
        if (!slot.booked) {
            acks.send(nowNs, core.output, slot.placement);
        }
    }

    void onRunStatus(final long nowNs, final RunStatusDecoder message) {
        final RequestSlot slot =
                findRun(message.requestSlot(), message.sequence(), message.token());
        final RunState state = message.state();
        if (slot == null
                || slot.call == null
                || (state != RunState.RECEIVING && state != RunState.RUNNING)) {
            core.counters.ignored++;
            return;
        }
        core.uploads.onBegun(slot);
        onUnderWay(nowNs, slot);
    }

    /** The worker receives, runs or delivers. */
    void onUnderWay(final long nowNs, final RequestSlot slot) {
        if (slot.phase() == Phase.RUN_SENT
                || slot.phase() == Phase.RUNNING
                || slot.phase() == Phase.REFUSED) {
            slot.enter(Phase.RUNNING);
            slot.pending &= ~RequestSlot.RUN;
            sender.armProbe(nowNs, slot);
        }
    }

    void onRunRefused(final long nowNs, final RunRefusedDecoder message) {
        final RequestSlot slot =
                findRun(message.requestSlot(), message.sequence(), message.token());
        if (slot == null
                || slot.call == null
                || (slot.phase() != Phase.RUN_SENT && slot.phase() != Phase.RUNNING)) {
            core.counters.ignored++;
            return;
        }
        core.counters.refusals++;
        if (message.reason() == RefuseReason.MALFORMED) {
            // Damaged on its way; the same bytes are sent again when their time comes.
            return;
        }
        if (slot.loggedEnd != null) {
            // It has run, and its worker has nothing more to say of it.
            giveUpResult(nowNs, slot);
            return;
        }
        // No proof that nothing of it ran: an earlier copy may have. The log knows, by a newer
        // token or an end.
        awaitLog(nowNs, slot);
    }

    private void awaitLog(final long nowNs, final RequestSlot slot) {
        slot.enter(Phase.REFUSED);
        slot.pending &= ~RequestSlot.RUN;
        slot.runAtNs = Alarm.NEVER;
        slot.logDelayNs = core.settings.resendNs();
        sender.armResync(nowNs, slot);
    }

    /** The booking is over, and the run under it never began nor will (rule 49). */
    void onBookingRefused(final long nowNs, final BookingRefusedDecoder message) {
        final RequestSlot slot =
                findRun(message.requestSlot(), message.sequence(), message.token());
        if (slot == null
                || slot.call == null
                || slot.loggedEnd != null
                || !slot.booked
                || message.lastRun() >= message.sequence()) {
            core.counters.ignored++;
            return;
        }
        core.counters.refusals++;
        if (message.lastRun() == 0 && message.reason() == RefuseReason.REVOKED && !slot.wasSpare) {
            awaitLog(nowNs, slot); // an operator may have cancelled this very call
        } else {
            sendAgain(nowNs, slot, message.lastRun() == 0);
        }
    }

    // ---- the clock

    /** The log said how the run ended, and its result could not be had in time. */
    void giveUpResult(final long nowNs, final RequestSlot slot) {
        switch (slot.loggedEnd) {
            case FAILED:
                finish(nowNs, slot, ClientEnd.RAN, EndReason.FUNCTION_ERROR);
                break;
            case TIMED_OUT:
                finish(nowNs, slot, ClientEnd.RAN, EndReason.TIMED_OUT);
                break;
            default:
                finish(nowNs, slot, ClientEnd.UNKNOWN, EndReason.RESULT_LOST);
                break;
        }
    }

    // ---- details

    /**
     * The run of the call never began, nor will it.
     *
     * @param isPlacedAgain whether the log goes on with the request, as nothing ran under it.
     */
    private void sendAgain(final long nowNs, final RequestSlot slot, final boolean isPlacedAgain) {
        final Call call = slot.call;
        if (call.cancelRequested) {
            sender.free(slot, !isPlacedAgain);
            completer.end(nowNs, call, ClientEnd.NOT_RUN, EndReason.CANCELLED);
        } else {
            booked.onNeverBegun(nowNs, slot, isPlacedAgain);
        }
    }

    private void onLoggedCancel(
            final long nowNs, final RequestSlot slot, final boolean mayHaveRun) {
        final Call call = slot.call;
        if (mayHaveRun) {
            finish(nowNs, slot, ClientEnd.RAN, EndReason.CANCELLED);
            return;
        }
        // Also where the caller did not ask for it: an operator did, and means the call.
        sender.free(slot, true);
        completer.end(nowNs, call, ClientEnd.NOT_RUN, EndReason.CANCELLED);
    }

    private void onLoggedLoss(final long nowNs, final RequestSlot slot, final boolean mayHaveRun) {
        final Call call = slot.call;
        sender.free(slot, true);
        if (mayHaveRun) {
            call.outcome.workersLost++;
        }
        // A call that has ended two workers would end them all.
        final boolean mayRepeat = call.mayRunAgain() && call.outcome.workersLost < 2;
        if ((!mayHaveRun || mayRepeat) && completer.retry(nowNs, call, 0)) {
            call.outcome.repeatedAfterLoss |= mayHaveRun;
            call.earlierUnknown = mayHaveRun ? EndReason.WORKER_LOST : call.earlierUnknown;
            return;
        }
        final boolean cancelled = call.cancelRequested;
        completer.end(
                nowNs,
                call,
                mayHaveRun ? ClientEnd.UNKNOWN : ClientEnd.NOT_RUN,
                cancelled && !mayHaveRun ? EndReason.CANCELLED : EndReason.WORKER_LOST);
    }

    private void seekResult(final long nowNs, final RequestSlot slot, final InvocationState end) {
        if (slot.loggedEnd != null) {
            return;
        }
        slot.loggedEnd = end;
        slot.logAtNs = Alarm.NEVER;
        slot.pending &= ~(RequestSlot.INVOKE | RequestSlot.CANCEL);
        slot.resultLimitNs = Alarm.after(nowNs, core.settings.resultWaitNs());
        core.alarm.at(slot.resultLimitNs);
        // Asked for once more after a refusal too: its worker has the result, or refuses again.
        slot.enter(Phase.RUN_SENT);
        sender.sendRun(nowNs, slot);
    }

    private void finish(
            final long nowNs, final RequestSlot slot, final ClientEnd end, final EndReason reason) {
        final Call call = slot.call;
        sender.free(slot, true);
        completer.end(nowNs, call, end, reason);
    }

    /**
     * The id may be of a function that was deleted and made again: its name is asked for once more.
     */
    private boolean resolveAgain(final long nowNs, final Call call) {
        final FunctionNames.Entry entry = core.functions.find(call.request.functionHandle());
        if (entry == null
                || call.resolvedAgain
                || call.cancelRequested
                || nowNs >= call.beginByNs) {
            return false;
        }
        if (entry.leadsTo(call.functionId)) {
            core.functions.forget(entry);
        }
        call.resolvedAgain = true;
        call.slot = null;
        call.functionId = 0;
        core.calls.move(call, Call.State.RESOLVING);
        if (entry.resolved) {
            entry.route(call);
            booked.queue(nowNs, call);
        } else if (entry.askAtNs == Alarm.NEVER) {
            entry.askAtNs = nowNs;
            entry.delayNs = core.settings.resendNs();
            core.alarm.at(nowNs);
        }
        return true;
    }

    private void answered(final long nowNs, final RequestSlot slot) {
        slot.pending &= ~RequestSlot.INVOKE;
        if (slot.loggedEnd == null) {
            sender.armResync(nowNs, slot);
        }
    }

    private boolean isOver(final RequestSlot slot) {
        if (slot.phase() == Phase.FREE) {
            core.counters.ignored++;
            return true;
        }
        return false;
    }

    private RequestSlot find(
            final long nowNs, final long clientId, final int requestSlot, final long sequence) {
        final RequestSlot slot =
                clientId == core.session.clientId ? core.slots.find(requestSlot) : null;
        if (slot == null || sequence != slot.sequence || sequence == 0 || !slot.invokeLeft) {
            core.counters.ignored++;
            return null;
        }
        sender.heard(nowNs, slot);
        return slot;
    }

    RequestSlot findRun(final int requestSlot, final long sequence, final long token) {
        final RequestSlot slot = core.slots.find(requestSlot);
        if (slot == null
                || sequence != slot.placement.sequence
                || !slot.placed
                || token != slot.placement.token
                || slot.runsSent == 0) {
            core.counters.ignored++;
            return null;
        }
        return slot;
    }
}
