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
import io.berth.wire.BookingMark;
import io.berth.wire.FullMark;

/**
 * Applies the responses of the cluster and of workers to open requests and their calls. A call may
 * have run if its payload was sent under the current placement's token. Only the cluster can prove
 * otherwise, by issuing a newer token or finishing the invocation without one. A worker's refusal
 * proves nothing, because an earlier copy of the payload may have run.
 */
final class ResponseHandler {
    private static final long LATE_NS = 1_000_000_000L;

    private final ClientCore core;
    private final RequestSender sender;
    private final CallCompleter completer;
    private final PendingAcks acks;
    private final BookedRuns booked;
    private final NameResolver names;

    /** Holds the rejection being handled, and the start failure that was reported before it. */
    private final Rejection rejection = new Rejection();

    ResponseHandler(
            final ClientCore core,
            final RequestSender sender,
            final CallCompleter completer,
            final PendingAcks acks,
            final BookedRuns booked,
            final NameResolver names) {
        this.core = core;
        this.sender = sender;
        this.completer = completer;
        this.acks = acks;
        this.booked = booked;
        this.names = names;
    }

    // ---- from the cluster

    /** Handles a placement. {@code endpoint} is the message's endpoint, already decoded. */
    void onPlaced(
            final long nowNs,
            final PlacedDecoder offered,
            final String endpoint,
            final String name) {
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
        core.pipelines.lose(slot);
        slot.lastSuccessorRun = 0;
        final boolean isAtOnce = slot.phase() == Phase.SENT;
        // The cluster issues a newer token only if no run started under the older one (rules 20 and
        // 23).
        slot.payloadLeft = false;
        slot.runsSent = 0;
        slot.runAtNs = Alarm.NEVER;
        sender.onPlaced(slot);
        slot.placement.set(offered, endpoint, name);
        slot.enter(Phase.PLACED);
        slot.booked = slot.line != null && slot.placement.isBooking();
        if (slot.booked) {
            slot.line.bookedNs = nowNs;
            slot.line.wantsStanding |= slot.mayStand;
        }
        slot.countAsStanding(BookingMark.isStanding(slot.placement.payloadLength));
        slot.noteLoad(core, offered);
        booked.keys.onPlaced(slot);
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

    private void onCallPlaced(final long nowNs, final RequestSlot slot, final Call call) {
        if (slot.booked) {
            slot.placement.sequence = 1;
        }
        core.named(call, slot.placement.invocationId);
        call.outcome.onPlaced(nowNs, slot);
        // Cluster time stops without a leader, so a placement can arrive far too late.
        if (call.cancelRequested || nowNs - LATE_NS > call.beginByNs) {
            sender.releasePlacement(nowNs, slot, slot.placement.token);
            sender.cancelOpen(nowNs, slot);
            completer.end(
                    nowNs,
                    call,
                    ClientEnd.NOT_RUN,
                    call.cancelRequested ? EndReason.CANCELLED : EndReason.DEADLINE);
        } else {
            if (call.line != null) {
                call.line.onAccepted(call.request.payloadLength());
                call.line.remove(call);
            } else if (slot.line != null) {
                slot.line.onAccepted(call.request.payloadLength());
            }
            sender.sendRun(nowNs, slot);
            sender.stopAsking(slot);
        }
    }

    /** Handles a placement for a request without a call: a booking goes to the first waiter. */
    private void onSparePlaced(final long nowNs, final RequestSlot slot) {
        if (slot.booked) {
            slot.placement.sequence = 0;
            booked.next(nowNs, slot);
            sender.stopAsking(slot);
        } else {
            // A single-run placement is tied to the original call's payload length.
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

    /** Stores why a function failed to start. The rejection that it explains follows. */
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
            core.counters.ignored++; // only a resend failed; the run's outcome will still arrive
            return;
        }
        slot.retired =
                reason == RejectReason.STALE_SEQUENCE
                        || reason == RejectReason.ID_REUSED
                        || reason == RejectReason.BAD_SLOT;
        // These reasons reject only this copy of the request: an earlier copy may have run.
        final boolean mayRun = slot.payloadLeft && slot.retired;
        final Call call = slot.isSpare() ? null : slot.call;
        if (reason == RejectReason.PAYLOAD_TOO_LARGE) {
            core.bookings.limitPayloads(message.limitAllowed());
        }
        if (slot.isInBackground && slot.line != null) {
            slot.line.wantsStanding = retryAfterNs > 0;
        } else if (slot.mayBook && slot.home == null) {
            core.reports.onRejected(nowNs, slot);
        }
        // An invalid request did not replace the slot's previous one, which may still be open.
        sender.free(slot, reason != RejectReason.INVALID_ARGUMENT);
        if (call == null) {
            return;
        }
        if (slot.home != null && reason == RejectReason.NO_CAPACITY && !call.cancelRequested) {
            booked.keys.onDeclined(nowNs, call, slot.home, retryAfterNs);
            return;
        }
        call.outcome.rejection.copyFrom(rejection);
        if (reason == RejectReason.UNKNOWN_FUNCTION && names.resolveAgain(nowNs, call)) {
            return;
        }
        final boolean retriable =
                retryAfterNs > 0 && reason != RejectReason.CANCELLED
                        || core.mayOutlastStall(nowNs, call);
        if (mayRun) {
            completer.end(nowNs, call, ClientEnd.UNKNOWN, EndReason.of(reason));
        } else if (!retriable || !completer.retryRejected(nowNs, call)) {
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
        // The message names the token under which a run started. If the payload was not sent under
        // that token, this call never ran.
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

    /** Handles the end of a booking. Runs after its reported last run never started (rule 48). */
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
        if (isKnown) {
            core.pipelines.takeBackAfter(slot, lastRun);
        }
        if (!mayHaveRun) {
            sendAgain(nowNs, slot, false);
        } else if (isKnown && message.end() != InvocationState.LOST) {
            slot.bookingEnd = message.end();
            slot.bookingLastRun = lastRun;
            seekResult(nowNs, slot, slot.endOfRun());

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
        slot.countAsUnplaced(true);
        slot.pending &= ~RequestSlot.RUN;
        slot.logDelayNs = core.settings.resendNs();
        sender.want(nowNs, slot, RequestSlot.INVOKE);
    }

    // ---- from a worker

    /** Handles a result or function error whose checksum has been verified. */
    void onResult(final long nowNs, final RequestSlot slot, final ResultDecoder message) {
        slot.load.presence.onHeard(nowNs);
        if (slot.call == null) {
            // The call has already finished locally, so let the worker discard the result.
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
        core.leader.onResponse();
        core.reports.onResult(nowNs, slot, message.durationNs());
        acknowledge(nowNs, slot);
        if (slot.booked) {
            if (message.actingVersion() >= ResultDecoder.cpuShareSinceVersion()) {
                slot.line.cpuShare = message.cpuShare();
            }
            booked.onResult(nowNs, slot, message.durationNs());
        } else {
            sender.free(slot, true);
        }
        if (!call.outcome.attributes.isNotDelivered()) {
            completer.end(nowNs, call, ClientEnd.RAN, reason, 0, message);
        } else if (!booked.redeliver(nowNs, call)) {
            completer.end(nowNs, call, ClientEnd.NOT_RUN, EndReason.NO_SERVER);
        }
    }

    /** Acknowledges a result. A booking needs no message: its next run or its end implies it. */
    private void acknowledge(final long nowNs, final RequestSlot slot) {
        if (!slot.booked) {
            acks.send(nowNs, core.output, slot.placement);
        }
    }

    void onRunStatus(final long nowNs, final RunStatusDecoder message) {
        if (message.state() == RunState.RETURNED) {
            booked.onReturned(nowNs, message);
            return;
        }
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

    /** Records that the worker is receiving the payload, running it or sending the result. */
    void onUnderWay(final long nowNs, final RequestSlot slot) {
        slot.load.presence.onHeard(nowNs);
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
        core.leader.onRefusal(slot, message.reason());
        if (message.reason() == RefuseReason.MALFORMED) {
            // The payload was corrupted in transit; the resend timer will send it again.
            return;
        }
        if (slot.loggedEnd != null) {
            // The call ran, but its worker no longer has the result.
            giveUpResult(nowNs, slot);
            return;
        }
        // An earlier copy of the payload may have run, so wait for the cluster to send a newer
        // placement or an outcome.
        awaitLog(nowNs, slot);
    }

    private void awaitLog(final long nowNs, final RequestSlot slot) {
        slot.enter(Phase.REFUSED);
        slot.pending &= ~RequestSlot.RUN;
        slot.runAtNs = Alarm.NEVER;
        slot.logDelayNs = core.settings.resendNs();
        sender.armResync(nowNs, slot);
    }

    /** Handles a worker's report that the booking ended before this run started (rule 49). */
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
        core.leader.onRefusal(slot, message.reason());
        if (message.lastRun() == 0 && message.reason() == RefuseReason.REVOKED && !slot.wasSpare) {
            awaitLog(nowNs, slot); // an operator may have cancelled this very call
        } else {
            sendAgain(nowNs, slot, message.lastRun() == 0);
        }
    }

    // ---- timeouts

    /**
     * Finishes a call whose outcome the cluster reported but whose result did not arrive in time.
     */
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
     * Requeues a call whose run never started, unless it was cancelled. {@code isPlacedAgain} is
     * whether the cluster will place the request again, because nothing ran under it.
     */
    private void sendAgain(final long nowNs, final RequestSlot slot, final boolean isPlacedAgain) {
        final Call call = slot.call;
        core.pipelines.takeBackAfter(slot, 0);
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
        // Do not retry even if the caller did not cancel: an operator meant to stop this call.
        sender.free(slot, true);
        completer.end(nowNs, call, ClientEnd.NOT_RUN, EndReason.CANCELLED);
    }

    private void onLoggedLoss(final long nowNs, final RequestSlot slot, final boolean mayHaveRun) {
        final Call call = slot.call;
        sender.free(slot, true);
        completer.onLoss(nowNs, call, mayHaveRun);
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
        // Ask the worker again, even after a refusal: it returns the result or refuses again.
        slot.enter(Phase.RUN_SENT);
        sender.sendRun(nowNs, slot);
    }

    private void finish(
            final long nowNs, final RequestSlot slot, final ClientEnd end, final EndReason reason) {
        final Call call = slot.call;
        if (slot.hasSuccessors() && slot.loggedEnd != null) {
            core.pipelines.promote(nowNs, slot, 0);
        } else {
            sender.free(slot, true);
        }
        completer.end(nowNs, call, end, reason);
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
