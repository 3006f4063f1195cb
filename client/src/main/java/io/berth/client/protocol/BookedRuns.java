package io.berth.client.protocol;

import io.berth.client.protocol.BookingPool.Line;
import io.berth.client.protocol.RequestSlot.Phase;

/**
 * Which call runs under which booking (rules 44 and 45), and what becomes of requests and bookings
 * that no call needs. Nothing here waits for the balancer: booked calls go on without a leader.
 */
final class BookedRuns {
    /** A request without a call, or a booking that was never used, is kept for so long, in ns. */
    static final long UNUSED_NS = 1_000_000_000L;

    /** At a limit such a request is kept for so long after the last booking came, in ns. */
    static final long AT_LIMIT_NS = 50_000_000L;

    /**
     * The same for a request without mayWait at feature level 3. It counts against the limits and
     * causes a start, so it should not outlast its burst for long.
     */
    static final long COVER_NS = 100_000_000L;

    /** A call without a request slot is overtaken by calls that are at most so much younger. */
    static final long OVERTAKEN_NS = 5_000_000L;

    /** A worker that hears a leader has ended a booking that is idle for so long, in ns. */
    private static final long OVERDUE_NS = 1_500_000_000L;

    private final ClientCore core;
    private final RequestSender sender;

    BookedRuns(final ClientCore core, final RequestSender sender) {
        this.core = core;
        this.sender = sender;
    }

    /**
     * A call comes in, and the id of its function is known.
     *
     * @return whether it has gone to a worker.
     */
    boolean begin(final long nowNs, final Call call) {
        final Line line = core.bookings.lineOf(nowNs, call);
        if (line == null) {
            return false;
        }
        line.called(nowNs);
        return begin(nowNs, line, call);
    }

    /** The call waits for a run, of whichever kind comes first. */
    void queue(final long nowNs, final Call call) {
        final Line line = core.bookings.lineOf(nowNs, call);
        if (line != null && call.state == Call.State.RESOLVING) {
            line.called(nowNs);
        }
        if (line == null || !begin(nowNs, line, call)) {
            core.calls.move(call, Call.State.QUEUED);
            if (line != null) {
                line.add(call);
            }
        }
    }

    private boolean begin(final long nowNs, final Line line, final Call call) {
        final RequestSlot slot = line.bestIdle();
        if (slot == null || nowNs >= call.beginByNs || !line.isForBooking(call)) {
            return false;
        }
        line.removeIdle(slot);
        run(nowNs, slot, call);
        return true;
    }

    /** The run has ended; its call is told after this. */
    void onResult(final long nowNs, final RequestSlot slot) {
        if (slot.loggedEnd != null || slot.call.cancelRequested) {
            sender.free(slot, true); // the booking ends with this run, or has ended
        } else if (keepsAnotherWaiting(nowNs, slot.line)) {
            sender.free(slot, false); // the next request in its slot ends it (rule 12)
        } else {
            next(nowNs, slot);
        }
    }

    /** Bookings that are never idle have all request slots, and an older call needs one. */
    private boolean keepsAnotherWaiting(final long nowNs, final Line line) {
        final Call other = core.calls.first();
        if (other == null || core.slots.hasFree() || !core.session.isReady()) {
            return false;
        }
        final Call own = line.next(nowNs);
        return (own == null ? nowNs : own.outcome.startedNs()) - other.outcome.startedNs()
                > OVERTAKEN_NS;
    }

    /** The balancer has queued the request: its payload is not too long for a booking. */
    void onWaiting(final long nowNs, final RequestSlot slot, final boolean isAtLimit) {
        final Call call = slot.call;
        slot.isAtLimit = isAtLimit;
        if (slot.isSpare()) {
            call.deadlineAtNs = Math.min(call.deadlineAtNs, keptUntilNs(nowNs, slot));
            core.alarm.at(call.deadlineAtNs);
        } else if (slot.isAsking && call.line != null) {
            call.line.onAccepted(call.request.payloadLength());
            begin(nowNs, call.line, call);
        }
    }

    /** The balancer answers, yet the worker has not ended an idle booking: it may be dead. */
    void onStillPlaced(final long nowNs, final RequestSlot slot) {
        if (slot.phase() == Phase.BOOKED && nowNs - slot.idleSinceNs >= OVERDUE_NS) {
            sender.cancelOpen(nowNs, slot);
        }
    }

    private static long keptUntilNs(final long nowNs, final RequestSlot slot) {
        return slot.isAtLimit ? nowNs + AT_LIMIT_NS : nextCheckNs(nowNs, slot);
    }

    /** Requests that cover held calls are checked together, as each alarm looks at all slots. */
    private static long nextCheckNs(final long nowNs, final RequestSlot slot) {
        return isCounted(slot)
                ? nowNs + 2 * COVER_NS - Math.floorMod(nowNs, COVER_NS)
                : nowNs + UNUSED_NS;
    }

    private static boolean isCounted(final RequestSlot slot) {
        return slot.holdsCalls && slot.isAsking && !slot.cover.mayWait;
    }

    /** Nothing runs under the booking: the call that waits first does, or else it is idle. */
    void next(final long nowNs, final RequestSlot slot) {
        final Call call = slot.line.next(nowNs);
        if (call != null) {
            run(nowNs, slot, call);
            return;
        }
        slot.enter(Phase.BOOKED);
        slot.pending &= ~RequestSlot.RUN;
        slot.payloadLeft = false;
        slot.runsSent = 0;
        slot.runAtNs = Alarm.NEVER;
        // Its worker ends one that was used, and says so; of another it has never heard.
        slot.leaveToAny(slot.placement.sequence == 0 ? nowNs + UNUSED_NS : Alarm.NEVER);
        core.alarm.at(slot.call.deadlineAtNs);
        slot.line.addIdle(nowNs, slot);
        sender.armResync(nowNs, slot);
    }

    private void run(final long nowNs, final RequestSlot slot, final Call call) {
        if (call.line != null) {
            call.line.remove(call);
        }
        if (call.slot != null) {
            leaveRequest(nowNs, call.slot);
        }
        core.calls.move(call, Call.State.IN_SLOT);
        final Placement placement = slot.placement;
        placement.sequence++;
        slot.call = call;
        slot.enter(Phase.PLACED);
        slot.payloadLeft = false;
        slot.runsSent = 0;
        slot.logAtNs = Alarm.NEVER; // the log has nothing to say of a run that its worker answers
        call.slot = slot;
        call.outcome.attempts++;
        call.outcome.onPlaced(nowNs, slot);
        core.named(call, placement.invocationId);
        slot.load.runSent(slot.line.cpuShare);
        core.alarm.at(call.deadlineAtNs);
        sender.sendRun(nowNs, slot);
    }

    /**
     * The call of an open request runs under another's booking. What its own brings is for
     * whichever call waits first.
     */
    private void leaveRequest(final long nowNs, final RequestSlot slot) {
        final Call call = slot.call;
        if (slot.invokeLeft) {
            call.outcome.attempts--;
        }
        if (slot.invokeLeft && slot.isAsking) {
            slot.leaveRequestToAny(keptUntilNs(nowNs, slot));
            core.alarm.at(slot.call.deadlineAtNs);
        } else {
            sender.cancelOpen(nowNs, slot);
        }
    }

    /**
     * The run never began, nor will it, and the booking is over (rule 49): its call goes first once
     * more.
     *
     * @param isPlacedAgain whether the log still has the request, as nothing has run under it.
     */
    void onNeverBegun(final long nowNs, final RequestSlot slot, final boolean isPlacedAgain) {
        final Call call = slot.call;
        final Line line = slot.line;
        call.outcome.attempts--;
        if (isPlacedAgain) {
            slot.booked = false;
            slot.payloadLeft = false;
            slot.runsSent = 0;
            slot.enter(Phase.REFUSED);
            slot.pending &= ~RequestSlot.RUN;
            slot.runAtNs = Alarm.NEVER;
            slot.logDelayNs = core.settings.resendNs();
            slot.leaveToAny(nowNs + UNUSED_NS);
            core.alarm.at(slot.call.deadlineAtNs);
            line.startAsking(slot, call);
            sender.armResync(nowNs, slot);
        } else {
            sender.free(slot, true);
        }
        call.slot = null;
        if (line == null || !begin(nowNs, line, call)) {
            core.calls.move(call, Call.State.QUEUED);
            if (line != null) {
                line.addFirst(call);
            }
        }
    }

    /**
     * @return whether the call waits here from now on, as a request is open whose placement is for
     *     whichever call waits first.
     */
    boolean hold(final long nowNs, final Call call) {
        if (call.line == null
                || nowNs >= call.beginByNs
                || !call.line.coverOf(call).isCovered(nowNs)
                || call.line.coverOf(call).isUrgent(call.request.priority())
                || !(call.request.mayWait() || core.session.countsHeldCalls())
                || !call.line.isForBooking(call)
                || core.calls.waiting() > core.settings.maxQueuedCalls()) {
            return false;
        }
        core.calls.move(call, Call.State.HELD);
        core.alarm.at(nowNs + UNUSED_NS);
        return true;
    }

    /** The call waits here: has the request on which it relies gone without a word? */
    void pollHeld(final long nowNs, final Call call) {
        if (call.line.coverOf(call).isCovered(nowNs)) {
            core.alarm.at(nowNs + UNUSED_NS);
        } else {
            core.calls.move(call, Call.State.QUEUED);
        }
    }

    /**
     * Bookings have taken the request slots: the one that was idle for the longest time makes room.
     * The next request in its slot ends it (rule 12).
     *
     * @return whether there is room.
     */
    boolean giveBack() {
        if (core.bookings.idle() == 0) {
            return false;
        }
        RequestSlot oldest = null;
        for (int i = 0; i < core.slots.granted(); i++) {
            final RequestSlot slot = core.slots.at(i);
            if (slot.phase() == Phase.BOOKED
                    && (oldest == null || slot.idleSinceNs < oldest.idleSinceNs)) {
                oldest = slot;
            }
        }
        sender.free(oldest, false);
        return true;
    }

    /** No call has used the request, or the booking that it brought, for a while. */
    void onUnused(final long nowNs, final RequestSlot slot) {
        if (slot.isAsking && slot.isAtLimit && slot.line.bookedNs > nowNs - AT_LIMIT_NS) {
            slot.call.deadlineAtNs = slot.line.bookedNs + AT_LIMIT_NS; // recalls are under way
            core.alarm.at(slot.call.deadlineAtNs);
        } else if (slot.isAsking
                && slot.cover.isOfUse(
                        nowNs - (isCounted(slot) ? COVER_NS : UNUSED_NS),
                        slot.phase() != Phase.SENT)) {
            slot.call.deadlineAtNs = nextCheckNs(nowNs, slot);
            core.alarm.at(slot.call.deadlineAtNs);
        } else {
            sender.cancelOpen(nowNs, slot);
        }
    }
}
