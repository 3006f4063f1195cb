package io.berth.simulation.reference;

import io.berth.schemas.protocol.SandboxState;
import io.berth.simulation.model.Call;
import io.berth.simulation.model.CheckFailure;
import io.berth.simulation.reference.NaiveRecords.Booking;
import io.berth.simulation.reference.NaiveRecords.Box;
import io.berth.simulation.reference.NaiveRecords.Cancelling;
import io.berth.simulation.reference.NaiveRecords.Client;
import io.berth.simulation.reference.NaiveRecords.Function;
import io.berth.simulation.reference.NaiveRecords.Invocation;
import io.berth.simulation.reference.NaiveRecords.Slot;
import io.berth.simulation.view.LiveTenant;
import io.berth.simulation.view.StateView;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Checks recalls of bookings (rule 47). The outputs do not show which call a recall is for, so each
 * recall must be allowed for some queued call. A client without a slot must not wait long without
 * causing a recall.
 */
final class RecallFollower {
    private static final long SHORTEST_TURN_NS = 5_000_000L;

    private static final long EARLIEST_RENEWAL_NS = 20_000_000_000L;

    /** The time within which a required recall must be issued. */
    private static final long PATIENCE_NS = 1_000_000_000L;

    /** The state machine examines at most this many candidates for a recall. */
    private static final int FEW = 48;

    private final NaiveCluster cell;

    /** The calls that were queued after the entry's command, including those placed since. */
    private final Set<Invocation> waited = new HashSet<>();

    /** Tokens of the bookings that the state machine was free to revoke before this entry. */
    private final Set<Long> chosenBefore = new HashSet<>();

    /** For each queued call or booking, the time since which a recall or revoke has been due. */
    private final Map<Invocation, Long> dueSinceNs = new HashMap<>();

    RecallFollower(final NaiveCluster cell) {
        this.cell = cell;
    }

    void beginEntry() {
        chosenBefore.clear();
        for (final Invocation one : cell.open.values()) {
            if (one.isChosen && !one.revoking) {
                chosenBefore.add(one.token);
            }
        }
    }

    /** Collects the queued calls. Call after the entry's command, before its grants. */
    void begin() {
        waited.clear();
        final Map<Function, Boolean> isAbove = new HashMap<>();
        for (final Invocation one : cell.open.values()) {
            if (!one.placed) {
                waited.add(one);
            } else if (one.isBooking()) {
                one.isChosen |= isToEndForGood(one);
                one.isChosen |=
                        isAbove.computeIfAbsent(one.function, f -> isAboveLimit(f, slot -> true));
                one.isRecallUnclear |= one.isRecalled && !one.box.worker.isConnected();
                if (one.isRecallUnclear) {
                    one.recalledFor = null; // the recall may be withdrawn unseen
                }
            }
        }
    }

    // ---- the state machine's commands

    void follow(final Call command) {
        final Invocation booking = holderOf(command.number("token"));
        switch (command.name()) {
            case "recallBooking" -> recall(booking, command);
            case "keepBooking" -> {
                if (booking != null && !booking.isChosen) {
                    renew(booking, command);
                } else if (booking != null) {
                    booking.isRecalled = false;
                    booking.isRecallUnclear = false;
                    booking.isToldToRun = false;
                }
            }
            default -> {
                if (booking != null && booking.isChosen && !booking.revoking) {
                    cell.revoke(booking);
                } else if (booking == null && chosenBefore.contains(command.number("token"))) {
                    cell.mayRevoke(command); // issued before the event that ended the booking
                }
            }
        }
    }

    private void renew(final Invocation booking, final Call command) {
        check(
                cell.level >= 3
                        && booking.isBooking()
                        && cell.nowNs - booking.grantedAtNs
                                >= ++booking.renewals * EARLIEST_RENEWAL_NS,
                "a booking is kept although it is neither recalled nor about to expire",
                command);
    }

    /** Applies a revoke that is first seen as a retransmission, as its worker was disconnected. */
    void followRepeatedRevoke(final Call revoke) {
        final Invocation booking = holderOf(revoke.number("token"));
        if (booking != null && booking.isChosen) {
            booking.revoking = true;
        }
    }

    private Invocation holderOf(final long token) {
        for (final Invocation one : cell.open.values()) {
            if (one.placed && one.token == token) {
                return one;
            }
        }
        return null;
    }

    private void recall(final Invocation booking, final Call command) {
        check(
                booking != null && booking.isBooking(),
                "the recalled token is not a booking",
                command);
        check(
                !booking.isToEnd() && (!booking.isRecalled || booking.isRecallUnclear),
                "the recalled booking is already ending",
                command);
        check(
                command.number("turnNs") >= SHORTEST_TURN_NS,
                "the recalled booking's turn is too short",
                command);
        final List<Invocation> served = new ArrayList<>();
        for (final Invocation one : waited) {
            // Only the distinction between none, one and several calls matters.
            if (served.size() < 2 && mayGiveWay(booking, one)) {
                served.add(one);
            }
        }
        check(!served.isEmpty(), "a booking is recalled although no call waits for it", command);
        checkOldest(booking, command);
        booking.isRecalled = true;
        booking.isRecallUnclear = false;
        booking.isToldToRun = false;
        booking.isChosen = true;
        booking.recalledFor = served.size() == 1 ? served.get(0) : null;
    }

    /** Returns whether the booking's client may have enough slots to give one to the call. */
    private boolean mayGiveWay(final Invocation booking, final Invocation waiting) {
        if (isSameClient(booking, waiting)) {
            return !waiting.mayBook;
        }
        final long least = leastShare(waiting);
        return least == 0 || mostShare(booking.client, booking.function) > least + 1;
    }

    private static boolean isSameClient(final Invocation one, final Invocation other) {
        return one.client == other.client && one.function == other.function;
    }

    /** Counts the client's bookings of the function that are not recalled, ending or new. */
    private long leastShare(final Invocation waiting) {
        long share = 0;
        for (final Invocation one : cell.open.values()) {
            if (one.placed
                    && isSameClient(one, waiting)
                    && one.isBooking()
                    && !one.isRecalled
                    && !one.isToEnd()
                    && !waited.contains(one)) {
                share++;
            }
        }
        return share;
    }

    /** Counts the client's open calls of the function, since queued ones may soon get a slot. */
    private long mostShare(final Client client, final Function function) {
        return cell.open.values().stream()
                .filter(one -> one.client == client && one.function == function)
                .count();
    }

    /** Checks that the oldest booking is recalled if one call waits and no other recall is open. */
    private void checkOldest(final Invocation booking, final Call command) {
        if (waited.size() != 1 || cell.inFlight(booking.function.tenant) > FEW) {
            return;
        }
        final Invocation waiting = waited.iterator().next();
        if (waiting.placed
                || waiting.function != booking.function
                || cell.open.values().stream().anyMatch(one -> one != booking && one.isRecalled)) {
            return;
        }
        for (final Invocation one : cell.open.values()) {
            final boolean isOlder =
                    one != booking
                            && one.function == booking.function
                            && isOpen(one)
                            && one.token < booking.token;
            if (isOlder && leastShare(waiting) == 0 && !isSameClient(one, waiting)) {
                throw new CheckFailure(
                        "the recall skips the older booking " + one.token + ": " + command);
            }
        }
    }

    /** Returns whether the booking could be recalled to free a usable slot of its function. */
    private static boolean isOpen(final Invocation one) {
        return one.placed
                && one.isBooking()
                && !one.isRecalled
                && !one.isToEnd()
                && one.box.worker.isActive()
                && !one.box.isStale();
    }

    /** Checks that a slot freed by a recall goes to the call for which it was recalled. */
    void checkServed() {
        for (final Invocation first : cell.toServe) {
            if (first == null || first.placed || !cell.open.containsKey(first.id)) {
                continue;
            }
            for (final Invocation one : waited) {
                check(
                        !one.placed
                                || one.function != first.function
                                || cell.toServe.contains(one)
                                || cell.toServe.contains(null), // null: the call is unknown
                        "a call gets a slot that was recalled for another call, " + first.id,
                        one.id);
            }
        }
    }

    // ---- bookings that must end

    private static boolean isToEndForGood(final Invocation booking) {
        return booking.box.isStale()
                || booking.function.isOff()
                || !NaiveFleet.allowsBookings(booking.function)
                || booking.box.worker.isDraining();
    }

    /** Returns whether the matching slots exceed the function's reservation or shared pool. */
    private boolean isAboveLimit(final Function function, final Predicate<Slot> counts) {
        long left =
                function.isReserved()
                        ? Math.min(function.settings.reservedConcurrency(), function.tenant.limit)
                        : function.tenant.limit - cell.reserved(function.tenant, null);
        for (final Function other : function.tenant.functions) {
            if (other == function || !other.isReserved() && !function.isReserved()) {
                for (final Box box : other.boxes) {
                    for (final Slot slot : box.held.values()) {
                        left -= counts.test(slot) ? 1 : 0;
                    }
                }
            }
        }
        return left < 0;
    }

    private static boolean goesOn(final Slot slot) {
        return slot.holder != null
                && slot.holder.isBooking()
                && !slot.holder.isToEnd()
                && slot.box.worker.isConnected();
    }

    /** Applies the state machine's stops of sandboxes whose run outlasted its booking. */
    void followStops() {
        for (final Box box : List.copyOf(cell.boxes.values())) {
            if (cell.isStoppedByChoice(box)) {
                cell.stop(box);
            }
        }
    }

    // ---- required recalls

    /** Checks that required recalls and revokes are timely. No sweep may be pending. */
    void checkRecalled(final StateView state) {
        dueSinceNs.keySet().retainAll(cell.open.values());
        final boolean isContended =
                state.tenants().values().stream().anyMatch(LiveTenant::backlogged);
        for (final Invocation one : cell.open.values()) {
            final boolean isDue =
                    one.placed
                            ? isOpenForGood(one) || isRecalledInVain(one)
                            : !isContended && cell.open.size() <= FEW && isNeglected(one);
            if (!isDue) {
                dueSinceNs.remove(one);
            } else if (cell.nowNs - dueSinceNs.computeIfAbsent(one, key -> cell.nowNs)
                    > PATIENCE_NS) {
                throw new CheckFailure(
                        one.placed
                                ? (isOpenForGood(one)
                                                ? "a booking that must end is still open: "
                                                : "a recall is not withdrawn: ")
                                        + one.token
                                : "a call waits without a slot, but no booking is recalled: "
                                        + one.id);
            }
        }
    }

    private boolean isOpenForGood(final Invocation one) {
        return one.booking != Booking.NO
                && (isToEndForGood(one)
                        || one.isChosen && isAboveLimit(one.function, RecallFollower::goesOn))
                && !one.revoking
                && one.cancelling != Cancelling.SENT
                && one.box.worker.isConnected()
                && !one.box.is(SandboxState.STOPPING);
    }

    /** Returns whether the booking is still recalled although no call is queued. */
    private boolean isRecalledInVain(final Invocation one) {
        return one.isRecalled
                && !one.isRecallUnclear
                && !one.isToEnd()
                && cell.open.values().stream().allMatch(other -> other.placed);
    }

    /**
     * Returns whether the call needs a recall: it is its client's only call of the function, a
     * booking could be recalled, and no slot is about to become free.
     */
    private boolean isNeglected(final Invocation waiting) {
        final Function function = waiting.function;
        if (function.deleted
                || function.isOff()
                || mostShare(waiting.client, function) > 1
                || function.boxes.stream().anyMatch(RecallFollower::isAboutToServe)) {
            return false;
        }
        final boolean isLimitOfTenant =
                !cell.isBelowLimits(function)
                        && !cell.limit(function).reason().equals("FUNCTION_CONCURRENCY");
        return !isLimitOfTenant
                && cell.open.values().stream()
                        .anyMatch(one -> one.function == function && isOpen(one));
    }

    private static boolean isAboutToServe(final Box box) {
        return box.is(SandboxState.STARTING)
                || box.is(SandboxState.IDLE)
                || box.holders().anyMatch(holder -> holder.isRecalled && !holder.isToldToRun);
    }

    private static void check(final boolean isRight, final String wrong, final Object what) {
        if (!isRight) {
            throw new CheckFailure(wrong + ": " + what);
        }
    }
}
