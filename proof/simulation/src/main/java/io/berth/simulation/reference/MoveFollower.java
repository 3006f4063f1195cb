package io.berth.simulation.reference;

import static io.berth.simulation.reference.LoadRules.CORE;

import io.berth.schemas.protocol.SandboxState;
import io.berth.simulation.model.CheckFailure;
import io.berth.simulation.model.LoadEvent;
import io.berth.simulation.reference.NaiveRecords.Box;
import io.berth.simulation.reference.NaiveRecords.Function;
import io.berth.simulation.reference.NaiveRecords.Invocation;
import io.berth.simulation.reference.NaiveRecords.Worker;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Checks rule 58: which bookings end because of load, and which starts may move a function. */
final class MoveFollower {
    private final NaiveCluster cell;
    private final NaiveLoad load;
    private final NaiveGate gate;
    private final Choices choices;

    /** The functions that may move in this entry, with the slowdown on their current worker. */
    private final Map<Function, Long> slowed = new HashMap<>();

    /** The functions that may move in this entry to the own worker of a client (rule 71). */
    private final Map<Function, Set<Worker>> homes = new HashMap<>();

    private int moved;
    private int surplus;

    /** Whether a booking ended in this entry for a reason that the model cannot determine. */
    private boolean isUnsure;

    MoveFollower(final NaiveCluster cell, final NaiveGate gate) {
        this.cell = cell;
        this.gate = gate;
        load = cell.load;
        choices = new Choices(cell);
    }

    void beginEntry() {
        slowed.clear();

        homes.clear();
        moved = 0;
        surplus = 0;
        isUnsure = false;
    }

    private static boolean isWorthMoving(final Function function, final long from, final long to) {
        return NaiveLoad.callSlowdown(function, from) * CORE
                >= NaiveLoad.callSlowdown(function, to) * LoadRules.GAIN;
    }

    /** Records that a frequently called function was placed or had a booked run on the worker. */
    void ranOn(final Function function, final Worker worker) {
        if (function.share > 0) {
            final long slowdown =
                    load.isClear ? load.slowdown(worker, function.share) : LoadRules.MAX_SLOWDOWN;
            if (isWorthMoving(function, slowdown, CORE)) {
                slowed.merge(function, slowdown, Math::max);
            }
        }
    }

    // ---- bookings

    /** Checks whether a booking rightly ends or continues after its worker reported runs. */
    void bookingRan(final Invocation booking, final long runs) {
        final Function function = booking.function;
        if (booking.isToEnd() || function.share == 0) {
            return;
        }
        ranOn(function, booking.box.worker);

        final Worker own = choices.ownWorker(booking);
        if (own != null
                && own != booking.box.worker
                && runs >= LoadRules.BUSY_RUNS
                && (!load.isClear
                        || load.hasFreeCore(own)
                                && LoadRules.hasIdleCpu(own.idle, own.available))) {
            homes.computeIfAbsent(function, any -> new HashSet<>()).add(own);
        }
        final boolean isRevoked = cell.hasOutput("revokeToken", "token", booking.token);
        if (booking.isChosen || !load.isClear) {
            isUnsure |= isRevoked;
            booking.isChosen |= isRevoked;
        } else if (isRevoked) {
            checkEnd(booking);
            cell.revoke(booking);
        } else if (!isUnsure && load.isKnown() && own == null) {
            checkStays(booking);
        }
    }

    private void checkEnd(final Invocation booking) {
        final int moreStarts =
                cell.hasOutput("startSandbox", "functionId", booking.function.id) ? 1 : 0;
        final boolean hasBetter =
                cell.warm(booking.function).stream()
                        .anyMatch(
                                box ->
                                        isBetter(box, booking)
                                                || isHome(booking.function, box.worker));
        if (surplus < LoadRules.MAX_SURPLUS && gate.isSurplus(booking, moreStarts)) {
            // If this may also be a move, it is unknown which of the two budgets was used.
            final boolean isSure = !hasBetter || moreStarts == 0;
            surplus += isSure ? 1 : 0;
            isUnsure |= !isSure;
            cell.count.accept(LoadEvent.SURPLUS_BOOKINGS);
        } else if (hasBetter && moved++ == 0) {
            cell.count.accept(LoadEvent.MOVED_BOOKINGS);
        } else {
            throw new CheckFailure(
                    "a booking is ended, though it is not surplus and may not move: "
                            + booking.token);
        }
    }

    private void checkStays(final Invocation booking) {
        if (cell.said.stream()
                        .anyMatch(
                                one ->
                                        one.name().equals("startSandbox")
                                                || one.name().equals("stopSandbox"))
                || cell.bookings(booking.function).anyMatch(one -> one.isChosen)) {
            return;
        }
        if (surplus < LoadRules.MAX_SURPLUS && gate.isSurplus(booking, 0)) {
            throw new CheckFailure("a surplus booking stays open: " + booking.token);
        }
        final List<Box> warm = choices.warm(booking.function, booking.zone);
        if (moved == 0
                && !warm.isEmpty()
                && warm.stream().allMatch(box -> isBetter(box, booking))) {
            throw new CheckFailure(
                    "a booking stays open although a much better sandbox is free: "
                            + booking.token);
        }
    }

    private boolean mayMove(final Function function, final Worker from, final Worker to) {

        return cell.level < 4
                || !LoadRules.isBrief(function)
                || !LoadRules.hasIdleCpu(from.idle, from.available)
                        && to.idle >= Math.min(CORE, to.cores / 2);
    }

    private boolean isHome(final Function function, final Worker worker) {
        return homes.getOrDefault(function, Set.of()).contains(worker);
    }

    private boolean isBetter(final Box box, final Invocation booking) {
        return mayMove(booking.function, booking.box.worker, box.worker)
                && isWorthMoving(
                        booking.function,
                        load.slowdown(booking.box.worker, booking.function.share),
                        load.slowdown(box.worker));
    }

    // ---- starts and evictions

    /** Returns whether a function may want to move to the worker, if that has a free core. */
    boolean isRoomWantedOn(final Worker worker) {
        return slowed.keySet().stream().anyMatch(function -> !cell.isSuspect(worker, function));
    }

    /** Returns why a start on the worker cannot be a move, or null if it can. */
    String objection(final Function function, final Worker worker) {
        final boolean isHome = isHome(function, worker);
        if (!isHome && !slowed.containsKey(function)) {
            return "the function is not hot on a slow worker";
        }
        if (NaiveState.count(function.boxes, SandboxState.STARTING) > 0) {
            return "another start is under way";
        }
        if (cell.nowNs < function.moveAtNs) {
            return "the function has just moved";
        }
        if (cell.isSuspect(worker, function)) {
            return "the target worker is suspect";
        }
        return load.isClear
                        && !isHome
                        && !(isWorthMoving(function, slowed.get(function), load.slowdown(worker))
                                && load.hasUnclaimedCore(worker))
                ? "the function gains too little on the target worker"
                : null;
    }

    /** Records a start that was certainly a move. */
    void started(final Function function) {
        function.moveAtNs = cell.nowNs + LoadRules.MOVE_PAUSE_NS;
        cell.count.accept(LoadEvent.MOVING_STARTS);
    }
}
