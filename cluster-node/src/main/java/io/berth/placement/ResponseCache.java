package io.berth.placement;

import static io.berth.placement.state.RecordTable.NONE;
import static io.berth.placement.state.RequestSlotTable.EMPTY;
import static io.berth.placement.state.RequestSlotTable.OPEN;
import static io.berth.placement.state.RequestSlotTable.TOMBSTONE;

import io.berth.placement.message.ClientMessages.BookingOver;
import io.berth.placement.message.ClientMessages.Ended;
import io.berth.placement.message.ClientMessages.Placed;
import io.berth.placement.message.ClientMessages.Rejected;
import io.berth.placement.message.ClientMessages.RequestMessage;
import io.berth.placement.message.ClientMessages.Waiting;
import io.berth.placement.state.ClientTable;
import io.berth.placement.state.ClusterTable;
import io.berth.placement.state.FunctionTable;
import io.berth.placement.state.InvocationTable;
import io.berth.placement.state.PlacementState;
import io.berth.placement.state.RecordTable;
import io.berth.placement.state.RequestSlotTable;
import io.berth.placement.state.SandboxTable;
import io.berth.placement.state.WorkerTable;
import io.berth.schemas.protocol.InvocationState;
import io.berth.schemas.protocol.PlacementKind;
import io.berth.schemas.protocol.RejectReason;
import io.berth.wire.BookingMark;
import io.berth.wire.FullMark;
import io.berth.wire.InvokeFlags;

/** Stores each request's outcome in its request slot, so that a retry gets the same response. */
final class ResponseCache {
    /** Maximum steps to compute a queue position; beyond that, the queue length is reported. */
    private static final int MAX_POSITION_STEPS = 64;

    private static final int HALF = 32;
    private static final int CAUSE_SHIFT = 8;
    private static final int REASON_MASK = 0xFF;
    private static final long LOWER_HALF = 0xFFFF_FFFFL;

    private final PlacementCore core;
    private final PlacementState state;
    private final RequestSlotTable slots;
    private final Placed placed = new Placed();
    private final Waiting waiting = new Waiting();
    private final Rejected rejected = new Rejected();
    private final Ended ended = new Ended();
    private final BookingOver bookingOver = new BookingOver();

    ResponseCache(final PlacementCore core) {
        this.core = core;
        this.state = core.state;
        this.slots = state.requestSlots;
    }

    /** Sends the current response to the request in this request slot. */
    void current(final int client, final int requestSlot) {
        final int slot = state.clients.get(client, ClientTable.SLOT_BASE) + requestSlot;
        final int current = slots.get(slot, RequestSlotTable.STATE);
        if (current == OPEN) {
            final int invocation = slots.get(slot, RequestSlotTable.INVOCATION);
            if (isPlaced(invocation)
                    && state.invocations.get(invocation, InvocationTable.CANCELLING) == 0) {
                placed(invocation);
            } else {
                waiting(invocation);
            }
        } else if (current == InvocationState.REJECTED.value()) {
            rejectedAsStored(client, requestSlot, slot);
        } else if (current != EMPTY) {
            overAsStored(client, requestSlot, slot);
        }
    }

    private boolean isPlaced(final int invocation) {
        return state.invocations.get(invocation, InvocationTable.STATE)
                == InvocationState.PLACED.value();
    }

    private void rejectedAsStored(final int client, final int requestSlot, final int slot) {
        rejected.reason =
                RejectReason.get((short) (slots.get(slot, RequestSlotTable.REASON) & REASON_MASK));
        rejected.retryAfterNs = slots.get(slot, RequestSlotTable.RETRY_AFTER_NS);
        rejected.limitOwnerId = slots.get(slot, RequestSlotTable.ANSWER_ID);
        rejected.limitCurrent = slots.get(slot, RequestSlotTable.ANSWER_TOKEN) >>> HALF;
        rejected.limitAllowed = slots.get(slot, RequestSlotTable.ANSWER_TOKEN) & LOWER_HALF;
        rejected.cause =
                RejectReason.get(
                        (short) (slots.get(slot, RequestSlotTable.REASON) >>> CAUSE_SHIFT));
        send(rejected, client, requestSlot, slots.get(slot, RequestSlotTable.SEQUENCE));
    }

    private void overAsStored(final int client, final int requestSlot, final int slot) {
        if (slots.get(slot, RequestSlotTable.WAS_BOOKING) == 0) {
            endedAsStored(client, requestSlot, slot);
            return;
        }
        bookingOver.invocationId = slots.get(slot, RequestSlotTable.ANSWER_ID);
        bookingOver.token = slots.get(slot, RequestSlotTable.ANSWER_TOKEN);
        bookingOver.lastRun = slots.get(slot, RequestSlotTable.LAST_RUN);
        bookingOver.end = InvocationState.get((short) slots.get(slot, RequestSlotTable.STATE));
        send(bookingOver, client, requestSlot, slots.get(slot, RequestSlotTable.SEQUENCE));
    }

    private void endedAsStored(final int client, final int requestSlot, final int slot) {
        final int current = slots.get(slot, RequestSlotTable.STATE);
        ended.invocationId = slots.get(slot, RequestSlotTable.ANSWER_ID);
        ended.token = slots.get(slot, RequestSlotTable.ANSWER_TOKEN);
        ended.end =
                current == TOMBSTONE
                        ? InvocationState.CANCELLED
                        : InvocationState.get((short) current);
        send(ended, client, requestSlot, slots.get(slot, RequestSlotTable.SEQUENCE));
    }

    void send(
            final RequestMessage message,
            final int client,
            final int requestSlot,
            final long sequence) {
        message.sessionId = state.clients.get(client, ClientTable.SESSION_ID);
        message.clientId = state.clientId(client);
        message.requestSlot = requestSlot;
        message.sequence = sequence;
        core.output.send(message);
    }

    /** Stores a rejection without an underlying cause in the request slot, and sends it. */
    void reject(
            final int client,
            final int slot,
            final RejectReason reason,
            final long retryAfterNs,
            final long ownerId,
            final long inUse,
            final long allowed) {
        reject(client, slot, reason, retryAfterNs, ownerId, inUse, allowed, RejectReason.NONE);
    }

    /** Stores a rejection in the request slot and sends it. */
    void reject(
            final int client,
            final int slot,
            final RejectReason reason,
            final long retryAfterNs,
            final long ownerId,
            final long inUse,
            final long allowed,
            final RejectReason cause) {
        core.observer.refused(client, slot, reason, cause, inUse, allowed);
        state.cell.add(ClusterTable.REJECTED, 1);
        store(slot, ownerId, (inUse << HALF) | (allowed & LOWER_HALF), InvocationState.REJECTED);
        sendRejection(client, slot, reason.value() | (cause.value() << CAUSE_SHIFT), retryAfterNs);
    }

    /** Rejects a request without a call, which no statistic counts. */
    void decline(final int client, final int slot, final long retryAfterNs) {
        store(slot, 0, 0, InvocationState.REJECTED);
        sendRejection(client, slot, RejectReason.NO_CAPACITY.value(), retryAfterNs);
    }

    private void sendRejection(
            final int client, final int slot, final int reasons, final long retryAfterNs) {
        slots.set(slot, RequestSlotTable.REASON, reasons);
        slots.set(slot, RequestSlotTable.RETRY_AFTER_NS, retryAfterNs);
        if (hasSession(client)) {
            rejectedAsStored(client, slot - state.clients.get(client, ClientTable.SLOT_BASE), slot);
        }
    }

    /** Stores the final state. Sends only CANCELLED and LOST: the worker reports the others. */
    void end(
            final int client,
            final int slot,
            final long invocationId,
            final long token,
            final InvocationState end) {
        store(slot, invocationId, token, end);
        final boolean isToldUnasked =
                end == InvocationState.CANCELLED || end == InvocationState.LOST;
        if (isToldUnasked && hasSession(client)) {
            endedAsStored(client, slot - state.clients.get(client, ClientTable.SLOT_BASE), slot);
        }
    }

    private void store(
            final int slot, final long invocationId, final long token, final InvocationState end) {
        slots.set(slot, RequestSlotTable.STATE, end.value());
        slots.set(slot, RequestSlotTable.INVOCATION, NONE);
        slots.set(slot, RequestSlotTable.ANSWER_ID, invocationId);
        slots.set(slot, RequestSlotTable.ANSWER_TOKEN, token);
    }

    /** Stores a booking's final state in the request slot and sends it. */
    void endBooking(
            final int client,
            final int slot,
            final long invocationId,
            final long token,
            final InvocationState end,
            final long lastRun) {
        store(slot, invocationId, token, end);
        slots.set(slot, RequestSlotTable.WAS_BOOKING, 1);
        slots.set(slot, RequestSlotTable.LAST_RUN, lastRun);
        if (hasSession(client)) {
            overAsStored(client, slot - state.clients.get(client, ClientTable.SLOT_BASE), slot);
        }
    }

    /** Sends the placement to the invocation's client, if that client has a session. */
    void placed(final int invocation) {
        final InvocationTable invocations = state.invocations;
        final int client = invocations.get(invocation, InvocationTable.CLIENT);
        if (client == NONE || !hasSession(client)) {
            return;
        }
        final int slot = invocations.get(invocation, InvocationTable.REQUEST_SLOT);
        final int sandbox = invocations.get(invocation, InvocationTable.SANDBOX);
        final int worker = state.sandboxes.get(sandbox, SandboxTable.WORKER);
        placed.invocationId = state.invocationId(invocation);
        assert state.slots.holderOf(sandbox, invocations.get(invocation, InvocationTable.TOKEN))
                        == invocation
                : "a placement names a slot that its invocation holds";
        placed.token = invocations.get(invocation, InvocationTable.TOKEN);
        placed.sandboxId = state.sandboxId(sandbox);
        placed.sandboxSlot = invocations.get(invocation, InvocationTable.SANDBOX_SLOT);
        placed.workerId = state.workerId(worker);
        placed.incarnation = state.workers.get(worker, WorkerTable.INCARNATION);
        placed.functionId = state.functionId(invocations.get(invocation, InvocationTable.FUNCTION));
        placed.functionVersion = state.sandboxes.get(sandbox, SandboxTable.FUNCTION_VERSION);
        placed.timeoutNs = state.sandboxes.get(sandbox, SandboxTable.TIMEOUT_NS);
        placed.payloadLength =
                core.bookings.isBooking(invocation)
                        ? BookingMark.of(Bookings.durationNs(placed.token))
                                | core.standing.markOf(invocation)
                        : invocations.get(invocation, InvocationTable.PAYLOAD_LENGTH);
        placed.cellEpoch = state.cellEpoch();
        placed.kind = PlacementKind.get((short) invocations.get(invocation, InvocationTable.KIND));
        placed.workerName = state.workers.get(worker, WorkerTable.NAME);
        placed.workerEndpoint = state.workers.get(worker, WorkerTable.ENDPOINT);
        placed.cpuShare = core.loads.share(invocations.get(invocation, InvocationTable.FUNCTION));
        placed.availableCpu = state.workers.get(worker, WorkerTable.AVAILABLE_CPU);
        placed.cpuDemand = Math.max(0, core.loads.demand(worker) - placed.cpuShare);
        send(
                placed,
                client,
                slot - state.clients.get(client, ClientTable.SLOT_BASE),
                slots.get(slot, RequestSlotTable.SEQUENCE));
    }

    void waiting(final int invocation) {
        final InvocationTable invocations = state.invocations;
        final int client = invocations.get(invocation, InvocationTable.CLIENT);
        if (client == NONE || !hasSession(client)) {
            return;
        }
        final int slot = invocations.get(invocation, InvocationTable.REQUEST_SLOT);
        final long remainingNs =
                invocations.get(invocation, InvocationTable.DEADLINE_AT_NS) - state.nowNs();
        waiting.invocationId = state.invocationId(invocation);
        waiting.remainingNs = remainingNs > 0 ? remainingNs : 0;
        waiting.position = isPlaced(invocation) ? 0 : position(invocation) | fullMark(invocation);
        send(
                waiting,
                client,
                slot - state.clients.get(client, ClientTable.SLOT_BASE),
                slots.get(slot, RequestSlotTable.SEQUENCE));
    }

    /** Returns the number of invocations ahead of this one in its function's queue. */
    int position(final int invocation) {
        final int function = state.invocations.get(invocation, InvocationTable.FUNCTION);
        final int priority = state.invocations.get(invocation, InvocationTable.PRIORITY);
        int steps = 0;
        int other = state.queues[priority].previous(invocation);
        for (int before = priority; before >= 0; before--) {
            if (before < priority) {
                other = state.queues[before].last(function);
            }
            while (other != NONE && steps < MAX_POSITION_STEPS) {
                steps++;
                other = state.queues[before].previous(other);
            }
        }
        return steps < MAX_POSITION_STEPS
                ? steps
                : state.functions.get(function, FunctionTable.QUEUED) - 1;
    }

    boolean hasSession(final int client) {
        return state.clients.get(client, ClientTable.SESSION_ID) != RecordTable.NO_SESSION;
    }

    private int fullMark(final int invocation) {
        final boolean mayBook =
                (state.invocations.get(invocation, InvocationTable.FLAGS) & InvokeFlags.MAY_BOOK)
                        != 0;
        return mayBook && core.waitReason.isFull(invocation) ? FullMark.BIT : 0;
    }
}
