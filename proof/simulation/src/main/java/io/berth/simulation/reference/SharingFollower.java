package io.berth.simulation.reference;

import io.berth.simulation.model.CheckFailure;
import io.berth.simulation.reference.NaiveRecords.Box;
import io.berth.simulation.reference.NaiveRecords.Invocation;
import io.berth.simulation.view.LiveSandbox;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.BooleanSupplier;

/**
 * Checks shared sandboxes (rules 52 to 54). The state machine may retire one only to free capacity
 * or because a booking in it is overdue.
 */
final class SharingFollower {
    private final NaiveCluster cell;

    /** The shared sandboxes that the state machine retires in this entry. */
    private final List<Box> retiring = new ArrayList<>();

    private final Set<Box> perhapsOverdue = new HashSet<>();

    SharingFollower(final NaiveCluster cell) {
        this.cell = cell;
    }

    /** Marks the bookings of retiring sandboxes, which may end at any point in the coming entry. */
    void beginEntry() {
        retiring.clear();
        perhapsOverdue.clear();
        for (final Box box : cell.boxes.values()) {
            if (box.slots == 1 || box.isRetiring) {
                continue;
            }
            final LiveSandbox real = cell.after.sandboxes().get(box.id);
            if (real == null || real.retiring()) {
                retiring.add(box);
                if (box.holders().anyMatch(this::mayBeOverdue)) {
                    perhapsOverdue.add(box);
                }
                box.holders().forEach(holder -> holder.isChosen |= holder.isBooking());
            }
        }
    }

    private boolean mayBeOverdue(final Invocation holder) {
        return holder.isChosen
                || holder.isBooking()
                        && holder.isToEnd()
                        && holder.endsByNs <= cell.after.clusterTimeNs();
    }

    /** Retires each sandbox for which all grants of this entry have been applied. */
    void followRetirements(final BooleanSupplier isRoomWanted) {
        for (final Box box : retiring) {
            final boolean isToGrant =
                    cell.after.held().values().stream()
                            .anyMatch(
                                    slot -> slot.sandboxId() == box.id && slot.token() > box.token);
            if (cell.boxes.containsKey(box.id) && box.isOfUse() && !box.isRetiring && !isToGrant) {
                if (!perhapsOverdue.contains(box) && !isRoomWanted.getAsBoolean()) {
                    throw new CheckFailure(
                            "a sandbox retires although no call needs its capacity: " + box.id);
                }
                cell.retire(box);
            }
        }
    }

    /** Expects a revoke command for every booking in a retiring sandbox. */
    void expectRevokes() {
        for (final Box box : retiring) {
            if (box.isRetiring) {
                for (final Invocation holder : box.holders().toList()) {
                    if (holder.isBooking() && !holder.isToEnd()) {
                        holder.revoking = true;
                        cell.command(box.worker, "revoke " + holder.token);
                    }
                }
            }
        }
    }
}
