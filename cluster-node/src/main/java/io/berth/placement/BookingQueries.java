package io.berth.placement;

import io.berth.migration.LevelRule;
import io.berth.placement.message.OperatorPages.FunctionDescription;
import io.berth.placement.message.OperatorPages.FunctionPage;
import io.berth.placement.message.OperatorPages.HeldCallsDescription;
import io.berth.placement.message.OperatorPages.HeldCallsPage;
import io.berth.placement.message.OperatorPages.InvocationDescription;
import io.berth.placement.message.OperatorPages.InvocationPage;
import io.berth.placement.message.Preface;
import io.berth.placement.state.ClientTable;
import io.berth.placement.state.ClusterIds;
import io.berth.placement.state.ClusterTable;
import io.berth.placement.state.FunctionTable;
import io.berth.placement.state.InvocationTable;
import io.berth.placement.state.PlacementState;
import io.berth.schemas.protocol.HeldCallsPageEncoder;
import java.util.ArrayList;
import java.util.List;

/**
 * Responds to operator queries about bookings (rules 46 and 50). Before {@link LevelRule#BOOKINGS},
 * every method that returns a preface returns null.
 */
public final class BookingQueries {
    /** Expiry of a client's held-call count. Clients send it each second; the last may be lost. */
    private static final long HELD_SHOWN_NS = 3_000_000_000L;

    private final PlacementCore core;
    private final PlacementState state;

    BookingQueries(final PlacementCore core) {
        this.core = core;
        this.state = core.state;
    }

    public Preface.OfStatus ofCell() {
        if (!state.level.has(LevelRule.BOOKINGS)) {
            return null;
        }
        return new Preface.OfStatus(
                state.openBookings.granted(),
                state.openBookings.running(),
                state.cell.get(ClusterTable.LATER_RUNS),
                state.cell.get(ClusterTable.BOOKED_COMPLETED),
                state.cell.get(ClusterTable.BOOKED_FAILED));
    }

    Preface.OfFunctions of(final FunctionPage page) {
        if (!state.level.has(LevelRule.BOOKINGS)) {
            return null;
        }
        final List<Preface.FunctionBookings> shown = new ArrayList<>();
        for (final FunctionDescription one : page.items) {
            final int function = ClusterIds.index(one.functionId());
            shown.add(
                    new Preface.FunctionBookings(
                            one.functionId(),
                            core.bookings.mode(function),
                            core.bookings.areAllowed(function),
                            state.partitions.sum(function, FunctionTable.BOOKED),
                            state.partitions.sum(function, FunctionTable.BOOKED_RUNNING),
                            state.functions.perSandbox(function)));
        }
        return new Preface.OfFunctions(shown);
    }

    Preface.OfInvocations of(final InvocationPage page) {
        if (!state.level.has(LevelRule.BOOKINGS)) {
            return null;
        }
        final List<Preface.Booking> shown = new ArrayList<>();
        for (final InvocationDescription one : page.items) {
            final int invocation = ClusterIds.index(one.invocationId());
            if (core.bookings.isBooking(invocation)) {
                shown.add(
                        new Preface.Booking(
                                one.invocationId(),
                                state.invocations.get(invocation, InvocationTable.LAST_RUN),
                                state.invocations.get(invocation, InvocationTable.RUNNING) == 1,
                                core.bookings.isToEnd(invocation)));
            }
        }
        return new Preface.OfInvocations(shown);
    }

    // ---- calls that clients hold back

    public void held(final int client, final int calls) {
        if (state.level.has(LevelRule.BOOKINGS)) {
            state.clients.set(client, ClientTable.HELD_CALLS, calls);
            state.clients.set(
                    client,
                    ClientTable.HELD_UNTIL_NS,
                    calls > 0 ? state.nowNs() + HELD_SHOWN_NS : 0);
        }
    }

    public void listHeld(final long sessionId, final long correlationId, final long cursor) {
        final ClientTable clients = state.clients;
        final HeldCallsPage page = new HeldCallsPage();
        page.reason = core.operators.reasonOfList();
        Operators.fill(
                page,
                clients,
                cursor,
                client -> clients.get(client, ClientTable.HELD_UNTIL_NS) > state.nowNs(),
                client ->
                        new HeldCallsDescription(
                                state.clientId(client),
                                clients.get(client, ClientTable.HELD_CALLS)),
                one -> HeldCallsPageEncoder.ClientsEncoder.sbeBlockLength());
        core.operators.send(page, sessionId, correlationId);
    }
}
