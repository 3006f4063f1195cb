package io.berth.simulation.twin;

import io.berth.schemas.protocol.SandboxState;
import io.berth.simulation.Call;
import io.berth.simulation.check.CheckFailure;
import io.berth.simulation.twin.NaiveRecords.Booking;
import io.berth.simulation.twin.NaiveRecords.Box;
import io.berth.simulation.twin.NaiveRecords.Cancelling;
import io.berth.simulation.twin.NaiveRecords.Client;
import io.berth.simulation.twin.NaiveRecords.Function;
import io.berth.simulation.twin.NaiveRecords.Invocation;
import io.berth.simulation.twin.NaiveRecords.Slot;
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
 * Whose booking ends for whom (rule 47). The real one chooses, as it alone knows for which call it
 * recalls; here each recall must have been allowed for some call that waits, and nobody who has no
 * slot may wait for a while without one.
 */
final class RecallFollower {
    private static final long SHORTEST_TURN_NS = 5_000_000L;

    /** What is to be recalled is recalled within this. */
    private static final long PATIENCE_NS = 1_000_000_000L;

    /** Of more the real one looks at the first alone. */
    private static final int FEW = 48;

    private final NaiveCell cell;

    /** Calls that waited when the entry was applied, some of which have been served since. */
    private final Set<Invocation> waited = new HashSet<>();

    /** Tokens of bookings whose end was for the real one to choose when the entry came. */
    private final Set<Long> chosenBefore = new HashSet<>();

    /** Since when something is to be recalled that is not: for a call, or a booking for good. */
    private final Map<Invocation, Long> dueSinceNs = new HashMap<>();

    RecallFollower(final NaiveCell cell) {
        this.cell = cell;
    }

    /** Before an entry. */
    void beginEntry() {
        chosenBefore.clear();
        for (final Invocation one : cell.open.values()) {
            if (one.isChosen && !one.revoking) {
                chosenBefore.add(one.token);
            }
        }
    }

    /** The entry is applied, and no grant of it followed yet. */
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
                    one.recalledFor = null; // it may be withdrawn unheard
                }
            }
        }
    }

    // ---- what the real one commands

    void follow(final Call command) {
        final Invocation booking = holderOf(command.number("token"));
        switch (command.name()) {
            case "recallBooking" -> recall(booking, command);
            case "keepBooking" -> {
                if (booking != null) {
                    check(booking.isChosen, "a recall is withdrawn that was none", command);
                    booking.isRecalled = false;
                    booking.isRecallUnclear = false;
                    booking.isToldToRun = false;
                }
            }
            default -> {
                if (booking != null && booking.isChosen && !booking.revoking) {
                    cell.revoke(booking);
                } else if (booking == null && chosenBefore.contains(command.number("token"))) {
                    cell.mayRevoke(command); // before the event that ended it
                }
            }
        }
    }

    /** A booking that was revoked while its worker was away is first heard of by a repeat. */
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
        check(booking != null && booking.isBooking(), "recalled is no booking", command);
        check(
                !booking.isToEnd() && (!booking.isRecalled || booking.isRecallUnclear),
                "it ends already",
                command);
        check(command.number("turnNs") >= SHORTEST_TURN_NS, "too short a turn", command);
        final List<Invocation> served = new ArrayList<>();
        for (final Invocation one : waited) {
            // Whether it is for none, one or several is all that counts.
            if (served.size() < 2 && mayGiveWay(booking, one)) {
                served.add(one);
            }
        }
        check(!served.isEmpty(), "recalled for nobody who waits", command);
        checkOldest(booking, command);
        booking.isRecalled = true;
        booking.isRecallUnclear = false;
        booking.isToldToRun = false;
        booking.isChosen = true;
        booking.recalledFor = served.size() == 1 ? served.get(0) : null;
    }

    /** Whether the client of the booking keeps enough, as far as it can be seen. */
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

    /** Bookings of the same client and function that nobody recalls, and are not new. */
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

    /** Also those that wait, of which each may be about to get one. */
    private long mostShare(final Client client, final Function function) {
        return cell.open.values().stream()
                .filter(one -> one.client == client && one.function == function)
                .count();
    }

    /** Where one call waits alone and nothing else is recalled, nothing is left to choose. */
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
                throw new CheckFailure("an older booking is " + one.token + ": " + command);
            }
        }
    }

    /** It could be recalled, and a slot of its function would come free. */
    private static boolean isOpen(final Invocation one) {
        return one.placed
                && one.isBooking()
                && !one.isRecalled
                && !one.isToEnd()
                && one.box.worker.isActive()
                && !one.box.isStale();
    }

    /** The first recalled booking that ends serves the call, before all others that wait. */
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
                                || cell.toServe.contains(null), // for whom is not known
                        "gets a slot that was recalled for another, " + first.id,
                        one.id);
            }
        }
    }

    // ---- for good

    private static boolean isToEndForGood(final Invocation booking) {
        return booking.box.isStale()
                || booking.function.isOff()
                || !NaiveFleet.allowsBookings(booking.function)
                || booking.box.worker.isDraining();
    }

    /** Whether such slots are more than its reservation allows, or the pool that it shares. */
    private boolean isAboveLimit(final Function function, final Predicate<Slot> counts) {
        long left =
                function.isReserved()
                        ? function.settings.reservedConcurrency()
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

    /** A run that outlasts its booking is stopped, when the real one says. */
    void followStops() {
        for (final Box box : List.copyOf(cell.boxes.values())) {
            if (cell.isStoppedByChoice(box)) {
                cell.stop(box);
            }
        }
    }

    // ---- what must be recalled

    /** Nothing is under way: whatever is to be recalled has been, or is soon. */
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
                                                ? "a booking is not ended that must not go on: "
                                                : "a recall is not withdrawn: ")
                                        + one.token
                                : "waits without a slot, and no booking is recalled: " + one.id);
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

    /** Nobody waits any more. */
    private boolean isRecalledInVain(final Invocation one) {
        return one.isRecalled
                && !one.isRecallUnclear
                && !one.isToEnd()
                && cell.open.values().stream().allMatch(other -> other.placed);
    }

    /**
     * Its client has no slot of the function and no other call that waits for one, all are booked,
     * and none is about to come free.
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
