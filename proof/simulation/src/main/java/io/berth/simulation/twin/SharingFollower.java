package io.berth.simulation.twin;

import io.berth.simulation.check.CheckFailure;
import io.berth.simulation.twin.NaiveRecords.Box;
import io.berth.simulation.twin.NaiveRecords.Invocation;
import io.berth.simulation.view.LiveSandbox;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.BooleanSupplier;

/**
 * Shared sandboxes (rules 52 to 54). The real one chooses which retires for room, and when a
 * booking that it has ended is overdue; here each choice must have had such a reason.
 */
final class SharingFollower {
    private final NaiveCell cell;

    /** Those that retire in this entry, as the real one says. */
    private final List<Box> retiring = new ArrayList<>();

    private final Set<Box> perhapsOverdue = new HashSet<>();

    SharingFollower(final NaiveCell cell) {
        this.cell = cell;
    }

    /**
     * Before an entry: where in it the bookings of a sandbox that retires are ended can't be seen.
     */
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

    /** Those of which all grants of this entry have been followed. */
    void followRetirements(final BooleanSupplier isRoomWanted) {
        for (final Box box : retiring) {
            final boolean isToGrant =
                    cell.after.held().values().stream()
                            .anyMatch(
                                    slot -> slot.sandboxId() == box.id && slot.token() > box.token);
            if (cell.boxes.containsKey(box.id) && box.isOfUse() && !box.isRetiring && !isToGrant) {
                if (!perhapsOverdue.contains(box) && !isRoomWanted.getAsBoolean()) {
                    throw new CheckFailure("a sandbox retires for nobody: " + box.id);
                }
                cell.retire(box);
            }
        }
    }

    /** No booking goes on in a sandbox that has retired. */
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
