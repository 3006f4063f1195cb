package io.berth.placement.state;

import static io.berth.placement.state.RecordTable.NONE;
import static io.berth.placement.state.StateInvariants.equal;
import static io.berth.placement.state.StateInvariants.holds;

import io.berth.schemas.protocol.WorkerState;
import java.util.Map;
import java.util.TreeMap;

/** Recounts bookings, their lists, shares and recalls: part of {@link StateInvariants}. */
final class BookingInvariants {
    private final PlacementState state;
    private final InvocationTable invocations;
    private final OpenBookings open;

    BookingInvariants(final PlacementState state) {
        this.state = state;
        this.invocations = state.invocations;
        this.open = state.openBookings;
    }

    void check() {
        final Map<Long, Integer> shares = new TreeMap<>();
        int bookings = 0;
        int recalled = 0;
        int granted = 0;
        for (int i = 0; i < invocations.highWater(); i++) {
            if (invocations.isLive(i)) {
                if (invocations.get(i, InvocationTable.STATE) == InvocationTable.QUEUED) {
                    checkWaiting(i);
                } else {
                    checkPlaced(i);
                }
                bookings += open.isOpen(i) ? 1 : 0;
                recalled += open.isRecalled(i) ? 1 : 0;
                granted += invocations.get(i, InvocationTable.BOOKING) != 0 ? 1 : 0;
                shares.merge(keyOf(i), open.sharesOf(i), Integer::sum);
            }
        }
        for (int i = 0; i < invocations.highWater(); i++) {
            if (invocations.isLive(i) && invocations.get(i, InvocationTable.CLIENT) != NONE) {
                equal(
                        "the client's share of bookings",
                        i,
                        shares.getOrDefault(keyOf(i), 0),
                        open.share(i));
            }
        }
        equal("open bookings", 0, bookings, open.size());
        equal("granted bookings", 0, granted, open.granted());
        checkCounts();
        holds(
                open.areRecalled() == recalled > 0,
                "the recall flag disagrees with the number of recalled bookings",
                recalled);
        equal("bookings of functions", 0, bookings, walk(state.functions, open.ofFunction));
        equal("bookings of tenants", 0, bookings, walk(state.tenants, open.ofTenant));
    }

    private void checkCounts() {
        final FunctionTable functions = state.functions;
        final int[] booked = new int[functions.highWater()];
        final int[] running = new int[booked.length];
        final int[] ending = new int[booked.length];
        final int[] unreservedEnding = new int[state.tenants.highWater()];
        int allRunning = 0;
        for (int i = 0; i < invocations.highWater(); i++) {
            if (invocations.isLive(i) && invocations.get(i, InvocationTable.BOOKING) != 0) {
                final int function = invocations.get(i, InvocationTable.FUNCTION);
                booked[function]++;
                ending[function] += open.isOpen(i) ? 0 : 1;
                running[function] += invocations.get(i, InvocationTable.RUNNING);
            }
        }
        for (int f = 0; f < booked.length; f++) {
            if (functions.isLive(f)) {
                equal("bookings of function", f, booked[f], functions.get(f, FunctionTable.BOOKED));
                equal(
                        "running bookings of function",
                        f,
                        running[f],
                        functions.get(f, FunctionTable.BOOKED_RUNNING));
                allRunning += running[f];
                equal("ending bookings", f, ending[f], functions.get(f, FunctionTable.ENDING));
                if (!functions.isReserved(f)) {
                    unreservedEnding[functions.get(f, FunctionTable.TENANT)] += ending[f];
                }
            }
        }
        equal("running bookings", 0, allRunning, open.running());
        for (int t = 0; t < unreservedEnding.length; t++) {
            equal(
                    "ending bookings of tenant",
                    t,
                    unreservedEnding[t],
                    state.tenants.get(t, TenantTable.UNRESERVED_ENDING));
        }
    }

    private long keyOf(final int i) {
        return (long) invocations.get(i, InvocationTable.CLIENT) << Integer.SIZE
                | invocations.get(i, InvocationTable.FUNCTION);
    }

    private int walk(final RecordTable owners, final IndexList list) {
        int found = 0;
        for (int owner = 0; owner < owners.highWater(); owner++) {
            long token = 0;
            int booking = owners.isLive(owner) ? list.first(owner) : NONE;
            while (booking != NONE) {
                holds(open.isOpen(booking), "a listed booking is not open", booking);
                holds(
                        invocations.get(booking, InvocationTable.TOKEN) > token,
                        "a booking is not listed in grant order",
                        booking);
                token = invocations.get(booking, InvocationTable.TOKEN);
                found++;
                booking = list.next(booking);
            }
        }
        return found;
    }

    private void checkWaiting(final int i) {
        holds(invocations.get(i, InvocationTable.BOOKING) == 0, "a booking is queued", i);
        int booking = invocations.get(i, InvocationTable.RECALL_PEER);
        while (booking != NONE) {
            holds(
                    invocations.isLive(booking)
                            && invocations.get(booking, InvocationTable.RECALL) != 0
                            && invocations.get(booking, InvocationTable.RECALL_PEER) == i,
                    "a call's booking was recalled for another call",
                    booking);
            booking = invocations.get(booking, InvocationTable.NEXT_RECALL);
        }
    }

    private void checkPlaced(final int i) {
        final boolean isRecalled = invocations.get(i, InvocationTable.RECALL) != 0;
        if (isRecalled) {
            final int waiting = invocations.get(i, InvocationTable.RECALL_PEER);
            holds(
                    invocations.isLive(waiting)
                            && invocations.get(waiting, InvocationTable.STATE)
                                    == InvocationTable.QUEUED,
                    "a booking is recalled for a call that is not queued",
                    i);
        }
        final int sandbox = invocations.get(i, InvocationTable.SANDBOX);
        final int worker = state.sandboxes.get(sandbox, SandboxTable.WORKER);
        final boolean endsByItself =
                invocations.get(i, InvocationTable.BOOKING) != InvocationTable.UNHEARD
                        && !isRecalled;
        holds(
                endsByItself
                        || state.deadlines.isSet(DeadlineQueue.INVOCATION, i)
                        || state.sandboxes.get(sandbox, SandboxTable.STATE) != SandboxTable.BUSY
                        || state.sandboxes.get(sandbox, SandboxTable.RETIRING) == 1
                        || state.workers.get(worker, WorkerTable.STATE) == WorkerState.DEAD.value(),
                "a booking has no deadline or other way to end",
                i);
    }
}
