package io.berth.placement;

import static io.berth.placement.state.RecordTable.NONE;

import io.berth.migration.LevelRule;
import io.berth.placement.state.ClientTable;
import io.berth.placement.state.IndexList;
import io.berth.placement.state.InvocationTable;
import io.berth.placement.state.Limits;
import io.berth.placement.state.PlacementState;
import io.berth.placement.state.WorkerTable;

/**
 * Tells where a call would best run. A <i>place</i> is the zone that the call asks for, or else the
 * worker in its client's process (rule 71), or else {@link Limits#ANY_ZONE}. A worker's number lies
 * above that value, so it reads as any zone.
 */
public final class Places {
    private static final int FIRST_WORKER = Limits.ANY_ZONE + 1;

    /** Limits the walk over a function's bookings. */
    private static final int MAX_SUCCESSORS = 64;

    private final PlacementCore core;
    private final PlacementState state;

    Places(final PlacementCore core) {
        this.core = core;
        state = core.state;
    }

    public void setOwnWorker(final int client, final long workerId) {
        if (state.level.has(LevelRule.OWN_WORKERS)) {
            state.clients.set(client, ClientTable.OWN_WORKER_ID, workerId);
        }
    }

    int of(final int invocation) {
        return of(
                state.invocations.get(invocation, InvocationTable.CLIENT),
                state.invocations.get(invocation, InvocationTable.ZONE));
    }

    int of(final int client, final int zone) {
        final long workerId =
                zone <= Limits.MAX_ZONE || client == NONE
                        ? 0
                        : state.clients.get(client, ClientTable.OWN_WORKER_ID);
        final int worker = workerId == 0 ? NONE : state.findWorker(workerId);
        return worker == NONE ? zone : FIRST_WORKER + worker;
    }

    /**
     * Returns the place for the successor of the function's booking with this index, counting in a
     * circle. A version without bookings is about to get the calls of another that has some.
     */
    int ofSuccessor(final int function, final int index) {
        final IndexList bookings = state.openBookings.ofFunction;
        int first = bookings.first(function);
        for (int version = state.functions.baseOf(function);
                first == NONE && version != NONE;
                version = state.functions.nextVersion(version)) {
            first = bookings.first(version);
        }
        if (first == NONE) {
            return Limits.ANY_ZONE;
        }
        int booking = first;
        for (int i = 0; i < index % MAX_SUCCESSORS; i++) {
            booking = bookings.next(booking) == NONE ? first : bookings.next(booking);
        }
        return of(state.invocations.get(booking, InvocationTable.CLIENT), Limits.ANY_ZONE);
    }

    /**
     * Whether the function's calls stay with the client's own worker although the other one seems
     * less loaded. Workers of one host share its CPUs, so a brief call would only pay for the
     * detour.
     */
    boolean staysHome(final int function, final int place, final int other) {
        final int own = workerIn(place);
        return own != NONE && core.loads.isBrief(function) && isSameHost(own, other);
    }

    /** Returns whether the client has an own worker that is registered. */
    public boolean hasOwnWorker(final int client) {
        return workerIn(of(client, Limits.ANY_ZONE)) != NONE;
    }

    private boolean isSameHost(final int worker, final int other) {
        final String endpoint = state.workers.get(worker, WorkerTable.ENDPOINT);
        return endpoint.regionMatches(
                0,
                state.workers.get(other, WorkerTable.ENDPOINT),
                0,
                endpoint.lastIndexOf(':') + 1);
    }

    /** Returns the worker that the place names, or -1. */
    static int workerIn(final int place) {
        return place < FIRST_WORKER ? NONE : place - FIRST_WORKER;
    }
}
