package io.berth.worker.protocol;

import io.berth.schemas.payload.RunDecoder;
import io.berth.schemas.payload.RunEnd;
import io.berth.schemas.protocol.RefuseReason;
import io.berth.schemas.protocol.WorkerEventKind;
import io.berth.wire.BookingMark;
import io.berth.wire.CpuLoad;
import java.util.ArrayList;

/**
 * Decides when bookings end and issues the final event ("last word") for each (rules 47 and 48). A
 * booking never ends during a run.
 */
final class BookingEnds {
    /** How long a recalled booking waits for its first run. */
    private static final long IDLE_NS = BookingMark.idleLimitNs(0);

    /** A recalled booking that is still running after this time is reported to the balancer. */
    private static final long RUNS_NS = 5_000_000L;

    /** The interval between checks for idle or old bookings. */
    private static final long LOOK_NS = 100_000_000L;

    /** Caps the time that a recalled booking may keep its slot, so that sums cannot overflow. */
    private static final long LONGEST_TURN_NS = 60 * IDLE_NS;

    private final Registration registration;
    private final EventSender events;
    private final HeldSandboxes table;
    private final UseSender use;

    /** Bookings that have started a run and have not issued their final event. */
    private final ArrayList<Booking> open;

    private final LoadTracker load;

    private final DeadlineList recalls = new DeadlineList();
    private long lookedNs;

    /** The number of open bookings that need no checks, because they are lasting. */
    private int lasting;

    BookingEnds(
            final Registration registration,
            final EventSender events,
            final HeldSandboxes table,
            final UseSender use,
            final LoadTracker load) {
        this.registration = registration;
        this.events = events;
        this.table = table;
        this.use = use;
        this.load = load;
        this.open = load.bookings;
    }

    /** Reports all open bookings again, because a new leader may not know of them. */
    void tellAll() {
        for (int i = 0, size = open.size(); i < size; i++) {
            use.add(open.get(i));
        }
        use.request();
    }

    // ---- runs

    /** Records that a run has started under the slot's booking. */
    void began(final long nowNs, final RunSlot slot, final RunDecoder run) {
        final Booking booking = slot.booking;
        if (booking.token != run.token()) {
            beganFirst(nowNs, booking, run);
        } else {
            use.beganLater(booking);
        }
        booking.lastRun = run.sequence();
        registration.counts.bookingsRunning++;
    }

    private void beganFirst(final long nowNs, final Booking booking, final RunDecoder run) {
        booking.token = run.token();
        booking.placement.remember(run);
        booking.state = Booking.State.OPEN;
        booking.returnedRun = 0;
        booking.firstRunNs = nowNs;
        booking.occupiedNs = 0;
        booking.occupiedAtRoundNs = 0;
        load.bookingChanged(booking);
        booking.longestNs = BookingMark.durationNs(run.payloadLength());
        booking.expiresNs = nowNs + booking.longestNs;
        // The clock's origin is arbitrary, so 0 is not a valid default.
        lookedNs = open.size() == lasting ? nowNs : lookedNs;
        booking.openIndex = open.size();
        open.add(booking);
        booking.isStanding = BookingMark.isStanding(run.payloadLength());
        booking.sparedUntilNs = nowNs;
        booking.isLasting = BookingMark.isLasting(run.payloadLength());
        lasting += booking.isLasting ? 1 : 0;
        registration.counts.bookingsHeld++;
        use.add(booking);
        if (booking.recalledToken == booking.token) {
            recalls.set(booking, nowNs + booking.turnNs);
        } else {
            forgetRecall(booking);
        }
    }

    /** Records that the booking's run has finished and has released the slot. */
    void runEnded(final long nowNs, final Booking booking, final RunEnd end, final long ranNs) {
        booking.idleSinceNs = nowNs;
        registration.counts.bookingsRunning--;
        registration.counts.bookedRuns++;
        booking.occupiedNs += ranNs + CpuLoad.HANDOVER_NS;
        use.ended(booking, end, ranNs);
        if (booking.state != Booking.State.OPEN && !booking.slot.isFollowed) {
            lastWord(
                    booking,
                    end == RunEnd.TIMED_OUT
                            ? WorkerEventKind.BOOKING_TIMED_OUT
                            : WorkerEventKind.BOOKING_ENDED);
        }
    }

    // ---- ending bookings

    /** Ends the booking permanently: now if it is idle, otherwise when its run finishes. */
    void end(final Booking booking) {
        if (booking.state == Booking.State.OVER) {
            return;
        }
        booking.state = Booking.State.OVER;
        if (!booking.slot.isRunning()) {
            lastWord(booking, WorkerEventKind.BOOKING_ENDED);
        }
    }

    private void lastWord(final Booking booking, final WorkerEventKind kind) {
        booking.state = Booking.State.OVER;
        forgetRecall(booking);
        final Booking last = open.remove(open.size() - 1);
        if (last != booking) {
            open.set(booking.openIndex, last);
            last.openIndex = booking.openIndex;
        }
        registration.counts.bookingsHeld--;
        lasting -= booking.isLasting ? 1 : 0;
        load.bookingChanged(booking);
        registration.wantsLeader &= open.size() > lasting;
        event(kind, booking.slot, booking.token, booking.lastRun);
    }

    // ---- commands

    /**
     * Recalls a booking, which then ends {@code turnNs} after its first run started. With a
     * negative turn, it does not wait for that run.
     */
    void recall(
            final long nowNs,
            final long sandboxId,
            final int sandboxSlot,
            final long token,
            final long turnNs) {
        registration.tokenSeen(token);
        final RunSlot slot = table.slot(sandboxId, sandboxSlot);
        if (slot == null || token > slot.lastToken && slot.isHeld()) {
            revoke(sandboxId, sandboxSlot, slot, token);
            return;
        }
        final Booking booking = slot.booking;
        final boolean hasBegun = booking.token == token;
        if (hasBegun ? booking.isOver() : token <= slot.lastToken) {
            return; // the booking's final event has already been issued
        }
        booking.recalledToken = token;
        booking.turnNs = Math.max(0, Math.min(turnNs, LONGEST_TURN_NS));
        booking.isTurnOver = false;
        recalls.set(
                booking,
                hasBegun
                        ? booking.firstRunNs + booking.turnNs
                        : nowNs + (turnNs < 0 ? 0 : IDLE_NS));
        poll(nowNs);
    }

    /**
     * Withdraws the booking's recall, or renews the booking if it has none. A booking that has
     * already ended or refused a run stays ended.
     */
    void keep(final long nowNs, final long sandboxId, final int sandboxSlot, final long token) {
        final RunSlot slot = table.slot(sandboxId, sandboxSlot);
        if (slot == null) {
            return;
        }
        final Booking booking = slot.booking;
        if (booking.recalledToken == token) {
            forgetRecall(booking);
            if (booking.state == Booking.State.RECALLED) {
                booking.state = Booking.State.OPEN;
            }
        } else if (booking.token == token) {
            booking.expiresNs = nowNs + booking.longestNs;
        }
    }

    /** Revokes all of the slot's tokens up to this one, under which no run has started. */
    void revoke(final long sandboxId, final int sandboxSlot, final RunSlot slot, final long token) {
        if (slot != null) {
            slot.lastToken = token;
            slot.lastRefusal = io.berth.schemas.payload.RefuseReason.REVOKED;
        }
        registration.counts.revoked++;
        events.add(WorkerEventKind.REVOKED, sandboxId, sandboxSlot, token, 0, RefuseReason.NONE);
    }

    /** Ends the slot's booking if its token is not higher than the given one. */
    void endUpTo(final RunSlot slot, final long token) {
        if (slot.booking.token <= token) {
            end(slot.booking);
        }
    }

    private void forgetRecall(final Booking booking) {
        booking.recalledToken = 0;
        recalls.clear(booking);
    }

    // ---- timers

    long untilDueNs(final long nowNs, final long mostNs) {
        return recalls.untilDueNs(
                nowNs, open.size() == lasting ? mostNs : Math.min(mostNs, LOOK_NS));
    }

    int poll(final long nowNs) {
        int work = 0;
        for (Timed due = recalls.takeDue(nowNs); due != null; due = recalls.takeDue(nowNs)) {
            recallDue(nowNs, (Booking) due);
            work++;
        }
        if (open.size() > lasting && nowNs - lookedNs >= LOOK_NS) {
            lookedNs = nowNs;
            look(nowNs);
        }
        return work;
    }

    private void recallDue(final long nowNs, final Booking booking) {
        final RunSlot slot = booking.slot;
        final long token = booking.recalledToken;
        if (slot.isReceiving(token) && (booking.token == token || token > slot.lastToken)) {
            booking.recalledToken = 0;
            slot.arrival.isRevoked = true;
            event(WorkerEventKind.BOOKING_RUNS, slot, token, 0);
        } else if (booking.token != token) { // the booking's first run never arrived
            booking.recalledToken = 0;
            if (token > slot.lastToken) {
                revoke(slot.sandbox.id, slot.index, slot, token);
            }
        } else if (!slot.isRunning()) {
            end(booking);
        } else if (booking.isTurnOver) {
            event(WorkerEventKind.BOOKING_RUNS, slot, token, 0);
        } else {
            booking.isTurnOver = true;
            if (booking.state == Booking.State.OPEN) {
                booking.state = Booking.State.RECALLED;
            }
            recalls.set(booking, nowNs + RUNS_NS);
        }
    }

    /** Ends idle or old bookings, but only while there is a leader to reassign their slots. */
    private void look(final long nowNs) {
        final boolean hearsLeader = registration.hearsLeader(nowNs);
        registration.wantsLeader = false;
        for (int i = open.size() - 1; i >= 0; i--) {
            final Booking booking = open.get(i);
            if (booking.isStanding && !registration.lease.isValid(nowNs)) {
                // Its client may find the next leader later than this worker does.
                booking.sparedUntilNs = nowNs + booking.longestNs;
            }
            if (isIdleOrOld(nowNs, booking)) {
                if (!hearsLeader) {
                    registration.wantsLeader = true;
                    continue;
                }
                if (booking.slot.isReceiving(booking.token)) {
                    booking.slot.arrival.isRevoked = true;
                } else {
                    end(booking);
                }
            }
        }
    }

    private static boolean isIdleOrOld(final long nowNs, final Booking booking) {
        return booking.state != Booking.State.OVER
                && !booking.isLasting
                && nowNs - booking.sparedUntilNs >= 0
                && (nowNs - booking.expiresNs >= 0
                        || !booking.slot.isRunning()
                                && !booking.slot.isReceiving(booking.token)
                                && nowNs - booking.idleSinceNs
                                        >= BookingMark.idleLimitNs(booking.lastRun));
    }

    private void event(
            final WorkerEventKind kind, final RunSlot slot, final long token, final long lastRun) {
        events.add(kind, slot.sandbox.id, slot.index, token, lastRun, RefuseReason.NONE);
    }
}
