package io.berth.placement;

import static io.berth.placement.state.RecordTable.NONE;

import io.berth.placement.state.InvocationTable;
import io.berth.placement.state.PlacementState;
import io.berth.placement.state.SandboxTable;
import io.berth.wire.ServerLimits;

/**
 * Serves requests that accept only one sandbox or server, the <i>home</i> of their key (rule 73).
 * Such a request never waits: its client decides whether to ask again or to go elsewhere.
 */
final class HomeRequests {
    /** The expected time for a revoked booking to end. */
    private static final long RETRY_NS = 1_000_000L;

    /** A younger booking is not revoked, because its first call may still be on the way. */
    private static final long YOUNG_NS = 5_000_000L;

    /** Maximum number of bookings of other clients that are considered for one request. */
    private static final int MAX_CANDIDATES = 16;

    private final PlacementCore core;
    private final PlacementState state;
    private final InvocationTable invocations;

    /** The bookings on the home of the current request. */
    private final int[] bookings = new int[ServerLimits.SEATS];

    private int size;

    HomeRequests(final PlacementCore core) {
        this.core = core;
        state = core.state;
        invocations = state.invocations;
    }

    private int find(final int function, final long homeId) {
        final int home = state.sandboxes.find(homeId, state.cellEpoch());
        return home != NONE && state.sandboxes.get(home, SandboxTable.FUNCTION) == function
                ? home
                : NONE;
    }

    /** Returns the home, or another seat of its server, if that has a free slot, or else -1. */
    int take(final int function, final long homeId, final int place) {
        final int home = find(function, homeId);
        if (home != NONE && state.seats.isSeat(home)) {
            return core.serverSlots.idleSeat(state.seats.serverOf(home), place);
        }
        return home != NONE && core.warm.serves(home) ? home : NONE;
    }

    /**
     * Revokes another client's booking on the home if this client has less than its share.
     *
     * @return after how long the client should ask again, or 0 if no slot is about to be free.
     */
    long makeRoom(final int client, final int function, final long homeId) {
        final int home = find(function, homeId);
        if (home == NONE) {
            return 0;
        }
        if (state.seats.isSeat(home)
                && core.serverSlots.makeRoomForCall(state.seats.serverOf(home))) {
            return RETRY_NS;
        }
        collectBookings(home);
        for (int i = 0; i < size; i++) {
            if (core.bookings.isToEnd(bookings[i])) {
                return RETRY_NS;
            }
        }
        final int own = countOf(client);
        int candidates = 0;
        for (int i = 0; i < size && candidates < MAX_CANDIDATES; i++) {
            final int holder = invocations.get(bookings[i], InvocationTable.CLIENT);
            if (holder != client) {
                candidates++;
                if (own == 0 || countOf(holder) > own + 1) {
                    if (state.nowNs() - invocations.get(bookings[i], InvocationTable.GRANTED_AT_NS)
                            >= YOUNG_NS) {
                        core.invocations.revoke(bookings[i]);
                    }
                    return RETRY_NS;
                }
            }
        }
        return 0;
    }

    private void collectBookings(final int home) {
        size = 0;
        if (!state.seats.isSeat(home)) {
            collectOn(home);
            return;
        }
        for (int number = 0; number < ServerLimits.SEATS; number++) {
            final int seat = state.seats.at(state.seats.serverOf(home), number);
            if (seat != NONE) {
                collectOn(seat);
            }
        }
    }

    private void collectOn(final int sandbox) {
        if (state.sandboxes.get(sandbox, SandboxTable.RETIRING) == 1
                || !state.isInUse(state.sandboxes.get(sandbox, SandboxTable.WORKER))) {
            return;
        }
        for (int slot = state.slots.first(sandbox); slot != NONE; slot = state.slots.next(slot)) {
            final int holder = state.slots.holder(slot);
            if (holder != NONE && core.bookings.isBooking(holder)) {
                bookings[size++] = holder;
            }
        }
    }

    private int countOf(final int client) {
        int count = 0;
        for (int i = 0; i < size; i++) {
            count += invocations.get(bookings[i], InvocationTable.CLIENT) == client ? 1 : 0;
        }
        core.steps.takeNodes(size / Byte.SIZE);
        return count;
    }
}
