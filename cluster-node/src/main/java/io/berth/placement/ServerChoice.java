package io.berth.placement;

import static io.berth.placement.state.RecordTable.NONE;

import io.berth.placement.state.FunctionTable;
import io.berth.placement.state.PlacementState;
import io.berth.placement.state.SandboxTable;
import io.berth.placement.state.Seats;
import io.berth.placement.state.ServerTable;
import io.berth.schemas.protocol.BookingMode;
import io.berth.wire.ServerLimits;

/** Chooses the seat for the next call of a function that has servers (rule 72). */
final class ServerChoice {
    /** Servers that can take one call in this time, all together, are worth booking. */
    private static final long BOOKED_INTERVAL_NS = 2_000_000L;

    private final PlacementCore core;
    private final PlacementState state;
    private final ServerTable servers;
    private final Seats seats;

    ServerChoice(final PlacementCore core) {
        this.core = core;
        state = core.state;
        servers = state.servers;
        seats = state.seats;
    }

    /** Returns an idle seat of the server with the lowest share of busy slots, or -1. */
    int take(final int function, final int place) {
        int best = NONE;
        for (int one = seats.firstServer(function); one != NONE; one = seats.nextServer(one)) {
            core.steps.takeNodes(1);
            if (best == NONE || isBefore(one, seats.serverOf(best))) {
                final int seat = idleSeat(one, place);
                best = seat == NONE ? best : seat;
            }
        }
        return best;
    }

    private boolean isBefore(final int server, final int other) {
        final int difference =
                servers.get(server, ServerTable.BUSY) * servers.get(other, ServerTable.SLOTS)
                        - servers.get(other, ServerTable.BUSY)
                                * servers.get(server, ServerTable.SLOTS);
        return difference < 0
                || difference == 0
                        && servers.get(server, ServerTable.LAST_TOKEN)
                                < servers.get(other, ServerTable.LAST_TOKEN);
    }

    /** Returns an idle seat of the server, preferably on the client's own worker, or -1. */
    int idleSeat(final int server, final int place) {
        final int own = Places.workerIn(place);
        int best = NONE;
        int number = 0;
        for (int left = servers.get(server, ServerTable.IDLE);
                left > 0 && number < ServerLimits.SLOTS;
                number++) {
            final int seat = seats.at(server, number);
            if (seat != NONE
                    && state.sandboxes.get(seat, SandboxTable.STATE) == SandboxTable.IDLE) {
                left--;
                final boolean isNearest =
                        own == NONE || state.sandboxes.get(seat, SandboxTable.WORKER) == own;
                if ((best == NONE || isNearest) && core.warm.serves(seat)) {
                    best = seat;
                    left = isNearest ? 0 : left;
                }
            }
        }
        core.steps.takeNodes(number);
        return best;
    }

    /**
     * Returns whether the function's placements may be bookings. Slow servers gain nothing from
     * them, and a booking lets its client's calls overtake older calls of other clients.
     */
    boolean areWorthBooking(final int function) {
        final long averageNs = state.functions.get(function, FunctionTable.AVERAGE_RUN_NS);
        return core.bookings.mode(function) == BookingMode.ON
                || averageNs >= 0 && averageNs <= BOOKED_INTERVAL_NS * servingSlots(function);
    }

    /**
     * Returns whether calls wait for servers in order of arrival, limited only by the queue's size.
     */
    boolean hasPoolQueue(final int function) {
        return state.functions.hasServers(function)
                && state.level.isAtLeast(ServerLimits.POOL_LEVEL);
    }

    /** Returns the number of seats that are idle or busy. */
    int servingSlots(final int function) {
        return state.functions.get(function, FunctionTable.IDLE)
                + state.functions.get(function, FunctionTable.BUSY);
    }

    /** Returns the slots of the servers that are in service, optionally only of healthy ones. */
    int slots(final int function, final boolean onlyHealthy) {
        int slots = 0;
        for (int one = seats.firstServer(function); one != NONE; one = seats.nextServer(one)) {
            if (servers.isWanted(one)
                    && !(onlyHealthy && servers.get(one, ServerTable.FAILING) == 1)) {
                slots += servers.get(one, ServerTable.SLOTS);
            }
        }
        return slots;
    }
}
