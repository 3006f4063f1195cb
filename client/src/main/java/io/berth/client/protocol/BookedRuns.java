package io.berth.client.protocol;

import io.berth.client.protocol.BookingPool.Line;
import io.berth.client.protocol.RequestSlot.Phase;
import io.berth.schemas.payload.RunStatusDecoder;
import io.berth.wire.BookingMark;
import io.berth.wire.ResultAttributes;

/**
 * Assigns calls to bookings, which are leases on concurrency slots (rules 44 and 45), and releases
 * requests and bookings that no call needs. It never waits for the cluster, so booked calls
 * continue while there is no leader.
 */
final class BookedRuns {
    /** How long to keep a request that has no call, or a booking that was never used. */
    static final long UNUSED_NS = 1_000_000_000L;

    /** How long after the last booking arrived to keep a call-less request blocked by a limit. */
    static final long AT_LIMIT_NS = 50_000_000L;

    /**
     * How long to keep an unused request without mayWait at feature level 3. It counts against the
     * limits and starts a sandbox, so it should not outlast its burst for long.
     */
    static final long COVER_NS = 100_000_000L;

    /** How much newer a booked call may be than a call it overtakes that awaits a request slot. */
    static final long OVERTAKEN_NS = 5_000_000L;

    /** A worker in contact with the leader ends an idle booking at most this late. */
    private static final long OVERDUE_NS = 500_000_000L;

    private static final long UNACCEPTED_NS = 2_000_000_000L;

    /** A call that has not reached this many servers fails. */
    private static final int MAX_UNDELIVERED = 16;

    final KeyedCalls keys;
    private final ClientCore core;
    private final RequestSender sender;

    BookedRuns(final ClientCore core, final RequestSender sender) {
        this.core = core;
        this.sender = sender;
        keys = new KeyedCalls(core, this);
    }

    /** Runs a new call under an idle booking of its function. Returns false if there is none. */
    boolean begin(final long nowNs, final Call call) {
        final Line line = core.bookings.lineOf(nowNs, call);
        if (line == null) {
            return false;
        }
        line.called(nowNs);
        return begin(nowNs, line, call);
    }

    /** Runs the call under an idle booking, or queues it for a booking or its own placement. */
    void queue(final long nowNs, final Call call) {
        final Line line = core.bookings.lineOf(nowNs, call);
        if (line != null && call.state == Call.State.RESOLVING) {
            line.called(nowNs);
        }
        if (mustQueue(nowNs, line, call)) {
            line.add(call);
        }
    }

    /**
     * Runs, parks or queues the call. Returns whether it must also wait for the line's bookings.
     */
    private boolean mustQueue(final long nowNs, final Line line, final Call call) {
        if (begin(nowNs, line, call) || keys.awaitsList(nowNs, call)) {
            return false;
        }
        core.calls.move(call, Call.State.QUEUED);
        return line != null && call.home == null;
    }

    private boolean begin(final long nowNs, final Line line, final Call call) {
        final Line usable = line != null && line.isForBooking(call) ? line : null;
        RequestSlot slot = call.choice == Call.NO_CHOICE ? null : keys.choose(nowNs, usable, call);
        if (call.choice == Call.NO_CHOICE && usable != null) {
            slot = usable.bestIdle();
        }
        if (slot == null || nowNs >= call.beginByNs) {
            return false;
        }
        line.removeIdle(slot);
        run(nowNs, slot, call);
        return true;
    }

    /** Gives the line's idle bookings to calls whose payloads were too long for them so far. */
    void useIdle(final long nowNs, final Line line) {
        Call call = line.next(nowNs);
        while (call != null && begin(nowNs, line, call)) {
            call = line.next(nowNs);
        }
    }

    /** Reuses or releases a booking whose run has finished. The caller is notified afterwards. */
    void onResult(final long nowNs, final RequestSlot slot, final long runNs) {
        if (slot.hasSuccessors()) {
            core.pipelines.promote(nowNs, slot, runNs);
            if (!keepsAnotherWaiting(nowNs, slot.line) && !slot.line.window.hasSurplus(nowNs)) {
                core.pipelines.onResult(nowNs, slot, runNs);
            } else {
                core.pipelines.unlist(slot);
            }
        } else if (slot.loggedEnd == null && slot.call.cancelRequested && slot.cancelsSent == 0) {
            sender.cancelOpen(nowNs, slot);
        } else if (slot.loggedEnd != null || slot.call.cancelRequested) {
            sender.free(slot, true); // the booking ends with this run, or has already ended
        } else if (keepsAnotherWaiting(nowNs, slot.line)) {
            sender.free(slot, false); // the slot's next request ends the booking (rule 12)
        } else if (slot.line.window.hasSurplus(nowNs) && core.session.isReady()) {
            sender.cancelOpen(nowNs, slot);
        } else {
            next(nowNs, slot);
            core.pipelines.onResult(nowNs, slot, runNs);
        }
    }

    /** Whether busy bookings occupy every request slot while an older call is waiting for one. */
    private boolean keepsAnotherWaiting(final long nowNs, final Line line) {
        final Call other = core.calls.first();
        if (other == null || core.slots.hasFree() || !core.session.isReady()) {
            return false;
        }
        final Call own = line.next(nowNs);
        return (own == null ? nowNs : own.outcome.startedNs()) - other.outcome.startedNs()
                > OVERTAKEN_NS;
    }

    /** The cluster has queued the request, which proves that it accepts this payload length. */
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

    /** Cancels an idle booking that its worker should have ended by now: the worker may be dead. */
    void onStillPlaced(final long nowNs, final RequestSlot slot) {
        if (slot.phase() == Phase.BOOKED
                && !slot.isResting()
                && nowNs - slot.idleSinceNs
                        >= BookingMark.idleLimitNs(slot.placement.sequence) + OVERDUE_NS) {
            sender.cancelOpen(nowNs, slot);
        }
    }

    /**
     * Releases a lasting booking whose worker has not accepted its run, as the cluster would revoke
     * another placement. Returns whether the call has left the slot.
     */
    boolean expire(final long nowNs, final RequestSlot slot) {
        if (nowNs < slot.runSentNs + UNACCEPTED_NS) {
            core.alarm.at(slot.runSentNs + UNACCEPTED_NS);
            return false;
        }
        if (slot.releaseToken != slot.placement.token || nowNs >= slot.logAtNs) {
            sender.releasePlacement(nowNs, slot, slot.placement.token);
        }
        if (slot.runsSent > 0) {
            return false;
        }
        onNeverBegun(nowNs, slot, false);
        return true;
    }

    private static long keptUntilNs(final long nowNs, final RequestSlot slot) {
        return slot.isAtLimit ? nowNs + AT_LIMIT_NS : nextCheckNs(nowNs, slot);
    }

    /** Aligns the checks of requests that cover held calls, because each alarm scans the slots. */
    private static long nextCheckNs(final long nowNs, final RequestSlot slot) {
        return isCounted(slot)
                ? nowNs + 2 * COVER_NS - Math.floorMod(nowNs, COVER_NS)
                : nowNs + UNUSED_NS;
    }

    private static boolean isCounted(final RequestSlot slot) {
        return slot.holdsCalls && slot.isAsking && !slot.cover.mayWait;
    }

    /**
     * Takes the unsent call off a booking, and keeps that booking out of use until {@link #next} or
     * {@code untilNs}.
     */
    void setAside(final RequestSlot slot, final long untilNs) {
        slot.enter(Phase.SET_ASIDE);
        slot.placement.sequence--;
        slot.pending &= ~RequestSlot.RUN;
        slot.leaveToAny(untilNs);
        core.alarm.at(untilNs);
        sender.uncount(slot);
    }

    /** Gives a free booking to the first waiting call, or marks it idle if no call waits. */
    void next(final long nowNs, final RequestSlot slot) {
        if (slot.countedIn == null) { // It was set aside.
            slot.countIn(slot.line);
            slot.countAsUnplaced(false);
            slot.countAsStanding(BookingMark.isStanding(slot.placement.payloadLength));
        }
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
        // A worker ends a used booking itself, but does not know of an unused one.
        slot.leaveToAny(
                slot.placement.sequence == 0 && !slot.isResting()
                        ? nowNs + UNUSED_NS
                        : Alarm.NEVER);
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
        placement.sequence = Math.max(placement.sequence, slot.lastSuccessorRun) + 1;
        slot.call = call;
        slot.enter(Phase.PLACED);
        slot.payloadLeft = false;
        slot.runsSent = 0;
        slot.logAtNs = Alarm.NEVER; // while the worker responds, there is no need to ask the leader
        call.slot = slot;
        call.outcome.attempts++;
        call.outcome.onPlaced(nowNs, slot);
        core.named(call, placement.invocationId);
        slot.load.runSent(slot.line.cpuShare);
        core.alarm.at(slot.load.presence.isSilent ? nowNs : call.deadlineAtNs);
        sender.sendRun(nowNs, slot);
    }

    /**
     * Detaches a call from its open request because the call will run under another booking. If the
     * request returns a booking, the first waiting call gets it.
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
     * Puts a call back at the head of the queue because its booking ended before the run started
     * (rule 49).
     *
     * @param isPlacedAgain whether the cluster will place the request again, because nothing ran
     *     under it.
     */
    void onNeverBegun(final long nowNs, final RequestSlot slot, final boolean isPlacedAgain) {
        final Call call = slot.call;
        final Line line = slot.line;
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
            slot.countAsUnplaced(true);
            sender.armResync(nowNs, slot);
        } else {
            sender.free(slot, true);
        }
        putBack(nowNs, line, call);
    }

    /** Handles a run that its worker has returned without ending the booking (rule 65). */
    void onReturned(final long nowNs, final RunStatusDecoder message) {
        final RequestSlot slot = core.slots.find(message.requestSlot());
        if (slot == null || !slot.awaitsBookedRun(message.token(), message.sequence())) {
            core.counters.ignored++;
            return;
        }
        slot.line.noSuccessorBeforeNs = nowNs + Pipelines.PAUSE_NS;
        core.pipelines.takeBackAfter(slot, message.sequence() - 1);
        final Call call = slot.call;
        if (message.sequence() > slot.placement.sequence || call.cancelRequested) {
            // A Cancel may have waited for the successor. The end of the booking tells its outcome.
            sender.poll(nowNs, slot);
        } else {
            putBack(nowNs, slot.line, call);
            next(nowNs, slot);
        }
    }

    /** Makes a call whose run never began the next one to be served. */
    void putBack(final long nowNs, final Line line, final Call call) {
        call.outcome.attempts--;
        core.alarm.at(call.beginByNs);
        call.slot = null;
        if (mustQueue(nowNs, line, call)) {
            line.addFirst(call);
        }
    }

    /** Sends a call that never reached its server to another. Returns false if it must fail. */
    boolean redeliver(final long nowNs, final Call call) {
        call.outcome.attributes = ResultAttributes.NONE;
        if (call.cancelRequested
                || nowNs >= call.beginByNs
                || ++call.undelivered >= MAX_UNDELIVERED) {
            return false;
        }
        KeyedCalls.moveOn(call);
        putBack(nowNs, core.bookings.lineOf(nowNs, call), call);
        return true;
    }

    /**
     * Holds the call in the client if the open requests will return enough bookings for all waiting
     * calls. Returns whether the call is now held.
     */
    boolean hold(final long nowNs, final Call call) {
        if (call.line == null
                || nowNs >= call.beginByNs
                || !call.line.coverOf(call).isCovered(nowNs)
                || call.line.coverOf(call).isUrgent(call.request.priority())
                || !(call.request.mayWait() || core.session.countsHeldCalls())
                || !call.line.isForBooking(call)
                || core.isQueueOverfull()) {
            return false;
        }
        core.calls.move(call, Call.State.HELD);
        core.alarm.at(nowNs + UNUSED_NS);
        return true;
    }

    /** Queues a held call for its own request if the open requests no longer cover it. */
    void pollHeld(final long nowNs, final Call call) {
        if (call.line.coverOf(call).isCovered(nowNs) && call.line.isForBooking(call)) {
            core.alarm.at(nowNs + UNUSED_NS);
        } else {
            core.calls.move(call, Call.State.QUEUED);
        }
    }

    /**
     * Frees a request slot by giving up the booking that has been idle longest. The slot's next
     * request ends that booking (rule 12). Returns false if no booking is idle.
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

    /**
     * Cancels a request or booking that no call has used for a while, unless it is still needed.
     */
    void onUnused(final long nowNs, final RequestSlot slot) {
        if (slot.isAsking && slot.isAtLimit && slot.line.bookedNs > nowNs - AT_LIMIT_NS) {
            slot.call.deadlineAtNs = slot.line.bookedNs + AT_LIMIT_NS; // recalls are pending
            core.alarm.at(slot.call.deadlineAtNs);
        } else if (slot.isAsking
                && !slot.line.window.isExceeded(nowNs)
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
