package io.berth.placement.state;

import static io.berth.placement.state.RecordTable.NONE;

import java.util.ArrayList;
import java.util.List;

/**
 * Bookings that nobody has ended yet, those granted first at the head, and the shares of clients:
 * how many bookings of a function a client will have when all recalls are over. Made from the
 * tables.
 */
public final class OpenBookings {
    /** Of each function. */
    public final IndexList ofFunction;

    /** Of each tenant, over all its functions. */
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

    /**
     * @return whether there is any booking, open or not: without one no record is looked at.
     */
    public boolean areGranted() {
        return granted > 0;
    }

    /** One more placement is a booking, or one less. */
    public void grantedChanged(final int booking, final int by) {
        final int function = invocations.get(booking, InvocationTable.FUNCTION);
        granted += by;
        functions.add(function, FunctionTable.BOOKED, by);
        endingChanged(function, by);
    }

    /** Those that are granted and not open. */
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

    /** Slots that bookings hold, open or not. */
    public int granted() {
        return granted;
    }

    /** Those that were running most of the time when their workers last told. */
    public int running() {
        return running;
    }

    /** Whether the booking is running most of the time, by the word of its worker. */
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

    /**
     * @return whether any booking is recalled, open or not.
     */
    public boolean areRecalled() {
        return recalled > 0;
    }

    /** One more booking is recalled, or one less. */
    public void recalledChanged(final int by) {
        recalled += by;
    }

    /**
     * @return whether the invocation is a booking that neither its client nor the balancer has
     *     ended; a recalled one is open until its worker's last word.
     */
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

    /**
     * @return share of the client to whom the invocation belongs, of its function.
     */
    public int share(final int invocation) {
        return shares.get(
                invocations.get(invocation, InvocationTable.CLIENT),
                invocations.get(invocation, InvocationTable.FUNCTION));
    }

    public int share(final int client, final int function) {
        return shares.get(client, function);
    }

    /** The client to whom the invocation belongs will have one more. */
    public void gains(final int invocation) {
        shares.add(
                invocations.get(invocation, InvocationTable.CLIENT),
                invocations.get(invocation, InvocationTable.FUNCTION));
    }

    /** The client to whom the invocation belongs will have one less. */
    public void loses(final int invocation) {
        shares.remove(
                invocations.get(invocation, InvocationTable.CLIENT),
                invocations.get(invocation, InvocationTable.FUNCTION));
    }

    /** Makes all anew after a load: tokens grow with each grant. */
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
     * @return what the invocation adds to the share of its client: an open booking one, unless it
     *     stands for those that will go for a call; a waiting call one that will come for it.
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
     * Only one of the bookings that are recalled for a call will go, so a share has only one less.
     *
     * @return whether another open booking of the same share as this one is recalled for the call.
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
