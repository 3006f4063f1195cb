package io.berth.placement;

import static io.berth.placement.state.RecordTable.NONE;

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
import io.berth.placement.state.DeadlineQueue;
import io.berth.placement.state.FunctionTable;
import io.berth.placement.state.InvocationTable;
import io.berth.placement.state.Limits;
import io.berth.placement.state.PlacementState;
import io.berth.placement.state.SandboxTable;
import io.berth.placement.state.Slots;
import io.berth.placement.state.TenantTable;
import io.berth.placement.state.WorkerTable;
import io.berth.schemas.protocol.HeldCallsPageEncoder;
import io.berth.schemas.protocol.InvocationState;
import io.berth.schemas.protocol.PlacementKind;
import io.berth.schemas.protocol.RejectReason;
import io.berth.schemas.protocol.SandboxState;
import java.util.ArrayList;
import java.util.List;

/** Lets operators list, describe and cancel open invocations, and see the figures of bookings. */
public final class InvocationQueries {
    static final int INVOCATION_FIXED_BYTES = 87;

    /** First cursor value for slots whose invocation was reported LOST (by sandbox and slot). */
    private static final long LOST_SLOTS = 1L << 30;

    /** Expiry of a client's held-call count. Clients send it each second; the last may be lost. */
    private static final long HELD_SHOWN_NS = 3_000_000_000L;

    private final PlacementCore core;
    private final PlacementState state;
    private final InvocationTable table;

    InvocationQueries(final PlacementCore core) {
        this.core = core;
        this.state = core.state;
        this.table = state.invocations;
    }

    public void describe(final long sessionId, final long correlationId, final long invocationId) {
        final int invocation = find(invocationId);
        final InvocationPage page = new InvocationPage();
        page.reason = reasonOf(invocation);
        if (invocation != NONE) {
            page.items.add(describe(invocation));
        }
        page.preface = bookingsOf(page);
        core.operators.send(page, sessionId, correlationId);
    }

    /** Cancels an invocation as its client would (rule 21), even if the client has detached. */
    public void cancel(final long sessionId, final long correlationId, final long invocationId) {
        final int invocation = find(invocationId);
        if (invocation != NONE) {
            core.invocations.cancel(invocation);
        }
        core.operators.answer(
                sessionId,
                correlationId,
                invocation == NONE ? 0 : invocationId,
                0,
                reasonOf(invocation));
    }

    /**
     * Lists open invocations, then slots still held although their invocation was reported LOST.
     */
    public void list(final long sessionId, final long correlationId, final long cursor) {
        if (hasLostSlots() && cursor >= LOST_SLOTS && cursor != Operators.NO_MORE) {
            listLostSlots(sessionId, correlationId, cursor - LOST_SLOTS);
            return;
        }
        final InvocationPage page = new InvocationPage();
        page.reason = core.operators.reasonOfList();
        Operators.fill(
                page, table, cursor, index -> true, this::describe, InvocationQueries::bytesOf);
        if (page.nextCursor == Operators.NO_MORE && hasLostSlots()) {
            page.nextCursor = LOST_SLOTS;
        }
        page.preface = bookingsOf(page);
        core.operators.send(page, sessionId, correlationId);
    }

    private boolean hasLostSlots() {
        return state.level.has(LevelRule.LISTED_LOST_SLOTS)
                && state.fleet.sandboxes(SandboxState.LOST)
                                + state.fleet.sandboxes(SandboxState.STUCK)
                        > 0;
    }

    private void listLostSlots(final long sessionId, final long correlationId, final long cursor) {
        final InvocationPage page = new InvocationPage();
        final long end = (long) state.sandboxes.highWater() * Limits.MAX_PER_SANDBOX;
        int bytes = Operators.PAGE_FIXED_BYTES;
        long at = cursor;
        for (int i = 0; i < Operators.MAX_LOOKED_AT && at < end; i++) {
            final int sandbox = (int) (at / Limits.MAX_PER_SANDBOX);
            final int slot = Slots.of(sandbox, (int) (at % Limits.MAX_PER_SANDBOX));
            final boolean isLive = state.sandboxes.isLive(sandbox);
            if (isLive && state.slots.isHeld(slot) && state.slots.holder(slot) == NONE) {
                final InvocationDescription one = describeLost(slot);
                bytes += bytesOf(one);
                if (bytes > Operators.PAGE_BYTES) {
                    break;
                }
                page.items.add(one);
            }
            final int next = isLive ? state.slots.next(slot) : NONE;
            at +=
                    (next == NONE ? Limits.MAX_PER_SANDBOX : Slots.numberOf(next))
                            - Slots.numberOf(slot);
        }
        page.nextCursor = at < end ? LOST_SLOTS + at : Operators.NO_MORE;
        core.operators.send(page, sessionId, correlationId);
    }

    /** Describes a held slot whose invocation was reported LOST: its token and remaining time. */
    private InvocationDescription describeLost(final int slot) {
        final int sandbox = Slots.sandboxOf(slot);
        final int function = state.sandboxes.get(sandbox, SandboxTable.FUNCTION);
        final int worker = state.sandboxes.get(sandbox, SandboxTable.WORKER);
        final long remainingNs =
                state.deadlines.isSet(DeadlineQueue.SANDBOX, sandbox)
                        ? state.deadlines.deadlineNs(DeadlineQueue.SANDBOX, sandbox) - state.nowNs()
                        : 0;
        return new InvocationDescription(
                0,
                state.functionId(function),
                state.tenants.get(
                        state.functions.get(function, FunctionTable.TENANT), TenantTable.NAME),
                state.functions.get(function, FunctionTable.NAME),
                0,
                state.slots.token(slot),
                state.sandboxId(sandbox),
                state.workerId(worker),
                state.workers.get(worker, WorkerTable.NAME),
                0,
                Math.max(0, remainingNs),
                0,
                0,
                InvocationState.LOST,
                RejectReason.NONE,
                0,
                false,
                PlacementKind.NONE);
    }

    private static int bytesOf(final InvocationDescription one) {
        return INVOCATION_FIXED_BYTES
                + Limits.utf8Length(one.tenant())
                + Limits.utf8Length(one.function())
                + Limits.utf8Length(one.worker());
    }

    private int find(final long invocationId) {
        return state.isInitialised() ? table.find(invocationId, state.cellEpoch()) : NONE;
    }

    private RejectReason reasonOf(final int invocation) {
        if (!state.isInitialised()) {
            return RejectReason.NOT_INITIALISED;
        }
        return invocation == NONE ? RejectReason.UNKNOWN_INVOCATION : RejectReason.NONE;
    }

    private InvocationDescription describe(final int invocation) {
        final int function = table.get(invocation, InvocationTable.FUNCTION);
        final int client = table.get(invocation, InvocationTable.CLIENT);
        final int sandbox = table.get(invocation, InvocationTable.SANDBOX);
        final boolean isPlaced =
                table.get(invocation, InvocationTable.STATE) == InvocationTable.PLACED;
        final int worker = isPlaced ? state.sandboxes.get(sandbox, SandboxTable.WORKER) : NONE;
        final long remainingNs =
                table.get(invocation, InvocationTable.DEADLINE_AT_NS) - state.nowNs();
        return new InvocationDescription(
                state.invocationId(invocation),
                state.functionId(function),
                state.tenants.get(
                        state.functions.get(function, FunctionTable.TENANT), TenantTable.NAME),
                state.functions.get(function, FunctionTable.NAME),
                client == NONE ? 0 : state.clientId(client),
                isPlaced ? table.get(invocation, InvocationTable.TOKEN) : 0,
                isPlaced ? state.sandboxId(sandbox) : 0,
                isPlaced ? state.workerId(worker) : 0,
                isPlaced ? state.workers.get(worker, WorkerTable.NAME) : "",
                state.nowNs() - table.get(invocation, InvocationTable.QUEUED_AT_NS),
                remainingNs > 0 ? remainingNs : 0,
                isPlaced ? state.nowNs() - table.get(invocation, InvocationTable.GRANTED_AT_NS) : 0,
                isPlaced ? 0 : core.responses.position(invocation),
                InvocationState.get((short) table.get(invocation, InvocationTable.STATE)),
                isPlaced ? RejectReason.NONE : core.waitReason.cause(invocation),
                table.get(invocation, InvocationTable.PRIORITY),
                table.get(invocation, InvocationTable.CANCELLING) != 0,
                isPlaced
                        ? PlacementKind.get((short) table.get(invocation, InvocationTable.KIND))
                        : PlacementKind.NONE);
    }

    // ---- bookings (rules 46 and 50)
    // Before LevelRule.BOOKINGS, every preface is null.

    public Preface.OfStatus bookingsOfCell() {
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

    Preface.OfFunctions bookingsOf(final FunctionPage page) {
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

    Preface.OfInvocations bookingsOf(final InvocationPage page) {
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

    public void recordHeldCalls(final int client, final int calls) {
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
