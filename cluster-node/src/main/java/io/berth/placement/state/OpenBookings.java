package io.berth.placement.state;

import static io.berth.placement.state.RecordTable.NONE;

import java.util.ArrayList;
import java.util.List;

/**
 * Lists the open bookings, oldest first, and counts each client's <em>share</em>: the bookings of a
 * function that it will hold once all recalls complete. Derived from the tables.
 */
public final class OpenBookings {
    /** Each function's open bookings. */
    public final IndexList ofFunction;

    /** Each tenant's open bookings. */
    public final IndexList ofTenant;

    private final InvocationTable invocations;
    private final FunctionTable functions;
    private final TenantTable tenants;
    private final PairCounts shares = new PairCounts();
    private int size;
    private int recalled;
    private int granted;
    private int running;

    OpenBookings(final PlacementState state) {
        invocations = state.invocations;
        functions = state.functions;
        tenants = state.tenants;
        ofFunction =
                new IndexList(
                        functions,
                        FunctionTable.BOOKING_HEAD,
                        FunctionTable.BOOKING_TAIL,
                        invocations,
                        InvocationTable.QUEUE_PREVIOUS,
                        InvocationTable.QUEUE_NEXT);
        ofTenant =
                new IndexList(
                        state.tenants,
                        TenantTable.BOOKING_HEAD,
                        TenantTable.BOOKING_TAIL,
                        invocations,
                        InvocationTable.TENANT_PREVIOUS,
                        InvocationTable.TENANT_NEXT);
    }

    public int size() {
        return size;
    }

    /** Returns whether any booking exists, open or not, which lets callers skip row lookups. */
    public boolean areGranted() {
        return granted > 0;
    }

    /** Counts a booking as granted ({@code by} is 1) or finished (-1). */
    public void grantedChanged(final int booking, final int by) {
        final int function = invocations.get(booking, InvocationTable.FUNCTION);
        granted += by;
        functions.add(function, FunctionTable.BOOKED, by);
        endingChanged(function, by);
    }

    /** Adjusts the counts of ending bookings: those that are granted but no longer open. */
    private void endingChanged(final int function, final int by) {
        functions.add(function, FunctionTable.ENDING, by);
        functions.addToBase(function, FunctionTable.VERSIONS_ENDING, by);
        if (!functions.isReserved(function)) {
            tenants.add(
                    functions.get(function, FunctionTable.TENANT),
                    TenantTable.UNRESERVED_ENDING,
                    by);
        }
    }

    /** Returns the number of slots held by bookings, open or not. */
    public int granted() {
        return granted;
    }

    /** Returns the number of bookings that were mostly busy in their workers' last reports. */
    public int running() {
        return running;
    }

    /** Records whether the worker reports the booking as mostly busy. */
    public void setRunning(final int booking, final boolean isRunning) {
        final int now = isRunning ? 1 : 0;
        runningChanged(booking, now - invocations.get(booking, InvocationTable.RUNNING));
        invocations.set(booking, InvocationTable.RUNNING, now);
    }

    private void runningChanged(final int booking, final int by) {
        running += by;
        functions.add(
                invocations.get(booking, InvocationTable.FUNCTION),
                FunctionTable.BOOKED_RUNNING,
                by);
    }

    /** Returns whether any booking, open or not, is being recalled. */
    public boolean areRecalled() {
        return recalled > 0;
    }

    /** Adjusts the number of recalled bookings. */
    public void recalledChanged(final int by) {
        recalled += by;
    }

    /** Returns whether this is a booking, possibly recalled, but neither revoked nor cancelled. */
    public boolean isOpen(final int invocation) {
        return invocations.get(invocation, InvocationTable.BOOKING) != 0
                && invocations.get(invocation, InvocationTable.REVOKING) == 0
                && invocations.get(invocation, InvocationTable.CANCELLING)
                        != InvocationTable.CANCEL_SENT;
    }

    public void add(final int booking) {
        final int function = invocations.get(booking, InvocationTable.FUNCTION);
        ofFunction.addLast(function, booking);
        ofTenant.addLast(functions.get(function, FunctionTable.TENANT), booking);
        size++;
        endingChanged(function, -1);
    }

    public void remove(final int booking) {
        final int function = invocations.get(booking, InvocationTable.FUNCTION);
        ofFunction.remove(function, booking);
        ofTenant.remove(functions.get(function, FunctionTable.TENANT), booking);
        size--;
        endingChanged(function, 1);
    }

    /** Returns the share that the invocation's client has of its function. */
    public int share(final int invocation) {
        return shares.get(
                invocations.get(invocation, InvocationTable.CLIENT),
                invocations.get(invocation, InvocationTable.FUNCTION));
    }

    public int share(final int client, final int function) {
        return shares.get(client, function);
    }

    /** Increments the share of the invocation's client. */
    public void gains(final int invocation) {
        shares.add(
                invocations.get(invocation, InvocationTable.CLIENT),
                invocations.get(invocation, InvocationTable.FUNCTION));
    }

    /** Decrements the share of the invocation's client. */
    public void loses(final int invocation) {
        shares.remove(
                invocations.get(invocation, InvocationTable.CLIENT),
                invocations.get(invocation, InvocationTable.FUNCTION));
    }

    /** Rebuilds lists and counts after a snapshot load. Token order equals grant order. */
    void rebuild() {
        final List<Integer> byAge = new ArrayList<>();
        for (int i = 0; i < invocations.highWater(); i++) {
            if (invocations.isLive(i) && invocations.get(i, InvocationTable.BOOKING) != 0) {
                grantedChanged(i, 1);
                runningChanged(i, invocations.get(i, InvocationTable.RUNNING));
                if (isOpen(i)) {
                    byAge.add(i);
                }
            }
        }
        byAge.sort(
                (a, b) ->
                        Long.compare(
                                invocations.get(a, InvocationTable.TOKEN),
                                invocations.get(b, InvocationTable.TOKEN)));
        byAge.forEach(this::add);
        for (int i = 0; i < invocations.highWater(); i++) {
            if (invocations.isLive(i)) {
                recalled += isRecalled(i) ? 1 : 0;
                for (int more = sharesOf(i); more > 0; more--) {
                    gains(i);
                }
            }
        }
    }

    boolean isRecalled(final int invocation) {
        return invocations.get(invocation, InvocationTable.BOOKING) != 0
                && invocations.get(invocation, InvocationTable.RECALL) != 0;
    }

    /**
     * Returns the invocation's contribution to its client's share. An open booking counts 1 unless
     * it represents the bookings recalled for a call; a queued call counts 1 if it has a recall.
     */
    int sharesOf(final int invocation) {
        if (invocations.get(invocation, InvocationTable.STATE) == InvocationTable.QUEUED) {
            return invocations.get(invocation, InvocationTable.RECALL_PEER) == NONE ? 0 : 1;
        }
        if (!isOpen(invocation)) {
            return 0;
        }
        final int call = invocations.get(invocation, InvocationTable.RECALL_PEER);
        return isRecalled(invocation) && firstToGo(call, invocation, NONE) == invocation ? 0 : 1;
    }

    /**
     * Returns whether another open booking of the same client and function is recalled for the
     * call. Only one of them will end, so the share is reduced only once.
     */
    public boolean isAnotherToGo(final int call, final int booking) {
        return firstToGo(call, booking, booking) != NONE;
    }

    private int firstToGo(final int call, final int booking, final int except) {
        int other = invocations.get(call, InvocationTable.RECALL_PEER);
        while (other != NONE && !(other != except && isOpen(other) && isOfSame(other, booking))) {
            other = invocations.get(other, InvocationTable.NEXT_RECALL);
        }
        return other;
    }

    private boolean isOfSame(final int a, final int b) {
        return invocations.get(a, InvocationTable.CLIENT)
                        == invocations.get(b, InvocationTable.CLIENT)
                && invocations.get(a, InvocationTable.FUNCTION)
                        == invocations.get(b, InvocationTable.FUNCTION);
    }
}
