package io.berth.placement;

import static io.berth.placement.state.RecordTable.NONE;
import static io.berth.wire.InvokeFlags.MAY_WAIT;
import static io.berth.wire.InvokeFlags.PREVIOUS_ENDED;

import io.berth.migration.LevelValues;
import io.berth.placement.message.ClientMessages.NotKnown;
import io.berth.placement.message.ClientMessages.Rejected;
import io.berth.placement.message.ClientRequests.Invoke;
import io.berth.placement.state.ClientTable;
import io.berth.placement.state.DeploymentTable;
import io.berth.placement.state.FunctionTable;
import io.berth.placement.state.InvocationTable;
import io.berth.placement.state.Limits;
import io.berth.placement.state.PlacementState;
import io.berth.placement.state.RequestSlotTable;
import io.berth.placement.state.TenantTable;
import io.berth.schemas.protocol.InvocationState;
import io.berth.schemas.protocol.PlacementKind;
import io.berth.schemas.protocol.RejectReason;
import io.berth.wire.InvokeFlags;

/** Handles clients' Invoke, Cancel, Release and Resync requests (rules 12 to 14). */
public final class RequestHandler {
    private static final int MAX_PRIORITY = 2;
    private static final int MAX_ZONE_BYTE = 255;
    private static final int HALF = 32;

    /** How long an invocation may wait when no slot is free. */
    private enum Wait {
        /** The invocation has been rejected. */
        NOT,
        /** The invocation waits only for a booking to be recalled. */
        BRIEFLY,
        UNTIL_DEADLINE
    }

    private final PlacementCore core;
    private final PlacementState state;
    private final ClientTable clients;
    private final RequestSlotTable slots;
    private final Rejected refusal = new Rejected();
    private final NotKnown notKnown = new NotKnown();

    RequestHandler(final PlacementCore core) {
        this.core = core;
        this.state = core.state;
        this.clients = state.clients;
        this.slots = state.requestSlots;
    }

    // ---- Invoke

    public void invoke(final int client, final Invoke request) {
        final int requestSlot = request.requestSlot;
        final long sequence = request.sequence;
        if (!isSlot(client, requestSlot)) {
            refuseSlot(client, requestSlot, sequence);
            return;
        }
        final boolean isInRange =
                sequence > 0
                        && Limits.isDuration(request.deadlineNs)
                        && Limits.isIn(request.payloadLength, 0, 0xFFFF_FFFFL)
                        && Limits.isIn(
                                request.flags, 0, LevelValues.invokeFlags(state.level.inForce()))
                        && (request.flags & (InvokeFlags.IN_BACKGROUND | InvokeFlags.MAY_STAND))
                                != InvokeFlags.IN_BACKGROUND
                        && Limits.isIn(request.priority, 0, MAX_PRIORITY)
                        && Limits.isIn(request.zone, 0, MAX_ZONE_BYTE);
        if (!isInRange) {
            refuse(client, requestSlot, sequence, RejectReason.INVALID_ARGUMENT);
            return;
        }
        final int slot = clients.get(client, ClientTable.SLOT_BASE) + requestSlot;
        if (sequence < slots.get(slot, RequestSlotTable.SEQUENCE)) {
            refuse(client, requestSlot, sequence, RejectReason.STALE_SEQUENCE);
        } else if (sequence == slots.get(slot, RequestSlotTable.SEQUENCE)) {
            repeat(client, slot, request);
        } else if ((request.flags & InvokeFlags.IN_BACKGROUND) != 0) {
            take(slot, request);
            core.standing.replace(client, slot, request);
        } else {
            take(slot, request);
            admit(client, slot, request);
        }
    }

    private static long fingerprint(final Invoke request) {
        return ((long) request.flags << HALF) | request.payloadLength;
    }

    /** Stores the request in the request slot, replacing the previous request. */
    private void take(final int slot, final Invoke request) {
        acknowledgePrevious(slot, (request.flags & PREVIOUS_ENDED) != 0);
        slots.set(slot, RequestSlotTable.SEQUENCE, request.sequence);
        slots.set(slot, RequestSlotTable.FUNCTION_ID, request.functionId);
        slots.set(slot, RequestSlotTable.FINGERPRINT, fingerprint(request));
    }

    /**
     * Handles an Invoke that an operator skipped (rule 32): rejects it as INTERNAL if it is new.
     */
    void leaveOut(final int client, final Invoke request) {
        if (!isSlot(client, request.requestSlot)) {
            return;
        }
        final int slot = clients.get(client, ClientTable.SLOT_BASE) + request.requestSlot;
        if (request.sequence > 0 && request.sequence > slots.get(slot, RequestSlotTable.SEQUENCE)) {
            take(slot, request);
            core.responses.reject(client, slot, RejectReason.INTERNAL, 0, 0, 0, 0);
        }
    }

    private boolean isSlot(final int client, final int requestSlot) {
        return requestSlot >= 0 && requestSlot < clients.get(client, ClientTable.SLOT_COUNT);
    }

    /** Sends a rejection without changing the request slot. */
    private void refuse(
            final int client,
            final int requestSlot,
            final long sequence,
            final RejectReason reason) {
        refuse(client, requestSlot, sequence, reason, 0, 0, 0);
    }

    private void refuseSlot(final int client, final int requestSlot, final long sequence) {
        refuse(
                client,
                requestSlot,
                sequence,
                RejectReason.BAD_SLOT,
                0,
                requestSlot,
                clients.get(client, ClientTable.SLOT_COUNT));
    }

    private void refuse(
            final int client,
            final int requestSlot,
            final long sequence,
            final RejectReason reason,
            final long ownerId,
            final long current,
            final long allowed) {
        refusal.reason = reason;
        refusal.limitOwnerId = ownerId;
        refusal.limitCurrent = current;
        refusal.limitAllowed = allowed;
        refusal.cause = RejectReason.NONE;
        core.responses.send(refusal, client, requestSlot, sequence);
    }

    private void repeat(final int client, final int slot, final Invoke request) {
        final boolean isSame =
                slots.get(slot, RequestSlotTable.STATE) == RequestSlotTable.TOMBSTONE
                        || (slots.get(slot, RequestSlotTable.FUNCTION_ID) == request.functionId
                                && slots.get(slot, RequestSlotTable.FINGERPRINT)
                                        == fingerprint(request));
        if (isSame) {
            core.responses.current(client, request.requestSlot);
        } else {
            refuse(client, request.requestSlot, request.sequence, RejectReason.ID_REUSED);
        }
    }

    /** Clears the slot's previous request, cancelling it unless the client has seen it finish. */
    private void acknowledgePrevious(final int slot, final boolean hasEnded) {
        if (slots.get(slot, RequestSlotTable.STATE) == RequestSlotTable.OPEN) {
            final int invocation = slots.get(slot, RequestSlotTable.INVOCATION);
            final boolean isQueued =
                    state.invocations.get(invocation, InvocationTable.STATE)
                            == InvocationTable.QUEUED;
            if (core.bookings.isBooking(invocation)) {
                endBooking(invocation, hasEnded);
            }
            core.invocations.detach(invocation);
            if (isQueued || !hasEnded) {
                core.invocations.cancel(invocation);
            }
        }
        slots.set(slot, RequestSlotTable.STATE, RequestSlotTable.EMPTY);
        slots.set(slot, RequestSlotTable.INVOCATION, NONE);
        slots.set(slot, RequestSlotTable.REASON, 0);
        slots.set(slot, RequestSlotTable.RETRY_AFTER_NS, 0);
        slots.set(slot, RequestSlotTable.ANSWER_ID, 0);
        slots.set(slot, RequestSlotTable.ANSWER_TOKEN, 0);
    }

    /** Ends a booking. Must precede detaching, as it updates the client's booking count. */
    private void endBooking(final int invocation, final boolean hasEnded) {
        if (hasEnded) {
            core.invocations.release(invocation);
        } else {
            core.invocations.cancel(invocation);
        }
    }

    private void admit(final int client, final int slot, final Invoke request) {
        final int function = state.findFunction(request.functionId);
        if (function == NONE || state.functions.get(function, FunctionTable.DELETED) == 1) {
            core.responses.reject(
                    client, slot, RejectReason.UNKNOWN_FUNCTION, 0, request.functionId, 0, 0);
        } else if (state.functions.get(function, FunctionTable.TENANCY)
                != (request.hasTenantId() ? FunctionTable.ISOLATES : 0)) {
            core.responses.reject(
                    client,
                    slot,
                    RejectReason.TENANT_ID,
                    0,
                    request.functionId,
                    0,
                    request.hasTenantId() ? 0 : 1);
        } else if (state.pools.isShared(function)) {
            core.responses.reject(
                    client, slot, RejectReason.POOL_IS_SHARED, 0, request.functionId, 0, 0);
        } else if (core.limits.isDisabled(function)) {
            rejectAtLimit(client, slot, function, RejectReason.FUNCTION_DISABLED, 0, 0);
        } else if (request.payloadLength > state.settings.maxPayloadLength()) {
            core.responses.reject(
                    client,
                    slot,
                    RejectReason.PAYLOAD_TOO_LARGE,
                    0,
                    0,
                    request.payloadLength,
                    state.settings.maxPayloadLength());
        } else if (state.invocations.isFull()) {
            core.responses.reject(
                    client,
                    slot,
                    RejectReason.TOO_MANY_INVOCATIONS,
                    Limits.RETRY_CAPACITY_NS,
                    0,
                    state.invocations.size(),
                    state.invocations.capacity());
        } else if (request.hasTenantId()) {
            placeInPartition(client, slot, function, request);
        } else {
            place(client, slot, function, request);
        }
    }

    private void placeInPartition(
            final int client, final int slot, final int function, final Invoke request) {
        final int partition =
                core.partitions.of(function, request.tenantIdHigh, request.tenantIdLow);
        if (partition == NONE) {
            core.responses.reject(
                    client,
                    slot,
                    RejectReason.TOO_MANY_SANDBOXES,
                    Limits.RETRY_CAPACITY_NS,
                    request.functionId,
                    state.partitions.get(
                            state.functions.baseOf(function), DeploymentTable.TENANT_IDS),
                    Partitions.MAX_TENANT_IDS);
        } else {
            place(client, slot, partition, request);
            core.partitions.afterRequest(partition);
        }
    }

    private void place(final int client, final int slot, final int function, final Invoke request) {
        // Fast path: use an idle sandbox if the limits allow it and no call is ahead.
        final int sandbox = core.scheduler.takeOnArrival(client, function, request);
        if (sandbox == NONE && request.homeId != 0) {
            final boolean isAnyAhead = state.functions.get(function, FunctionTable.QUEUED) > 0;
            core.responses.decline(
                    client,
                    slot,
                    isAnyAhead ? 0 : core.homes.makeRoom(client, function, request.homeId));
            return;
        }
        final Wait wait = sandbox == NONE ? mayQueue(client, slot, function, request) : Wait.NOT;
        if (sandbox == NONE && wait == Wait.NOT) {
            return;
        }
        final int invocation = core.invocations.create(client, slot, function, request);
        if (sandbox != NONE) {
            core.invocations.grant(invocation, sandbox, PlacementKind.WARM);
        } else {
            core.invocations.enqueueLast(invocation);
            if (wait == Wait.BRIEFLY) {
                core.invocations.waitBriefly(invocation);
            }
            core.responses.waiting(invocation);
            core.scheduler.arrived(function);
        }
    }

    private Wait mayQueue(
            final int client, final int slot, final int function, final Invoke request) {
        if ((request.flags & MAY_WAIT) != 0) {
            return isQueueOpen(client, slot, function) ? Wait.UNTIL_DEADLINE : Wait.NOT;
        }
        final RejectReason limit = core.limits.blocking(function);
        if (limit != RejectReason.NONE) {
            if (!core.loans.recallUnder(function, limit, true)
                    && !core.recalls.mayServe(client, function, request.flags, limit)) {
                rejectAtLimit(client, slot, function, limit, Limits.RETRY_CONCURRENCY_NS, 0);
                return Wait.NOT;
            }
            return isQueueOpen(client, slot, function) ? Wait.BRIEFLY : Wait.NOT;
        }
        final RejectReason spokenFor =
                core.limits.spokenFor(function, (request.flags & InvokeFlags.HOLDS_CALLS) != 0);
        if (spokenFor != RejectReason.NONE
                && !core.servers.hasPoolQueue(function)
                && !core.loans.recallUnder(function, spokenFor, true)
                && !core.recalls.mayServe(client, function, request.flags, spokenFor)) {
            final long waiting = state.functions.get(function, FunctionTable.QUEUED);
            rejectAtLimit(client, slot, function, spokenFor, Limits.RETRY_CONCURRENCY_NS, waiting);
            return Wait.NOT;
        }
        return isQueueOpen(client, slot, function)
                ? waitForSandbox(client, slot, function, request)
                : Wait.NOT;
    }

    private void rejectAtLimit(
            final int client,
            final int slot,
            final int function,
            final RejectReason limit,
            final long retryAfterNs,
            final long waiting) {
        core.responses.reject(
                client,
                slot,
                limit,
                retryAfterNs,
                core.limits.owner(function, limit),
                core.limits.current(function, limit) + waiting,
                core.limits.allowed(function, limit));
    }

    /** Decides whether a call without mayWait waits for a sandbox, starting one if necessary. */
    private Wait waitForSandbox(
            final int client, final int slot, final int function, final Invoke request) {
        final FunctionTable functions = state.functions;
        if (functions.hasServers(function)) {
            return waitForServer(client, slot, function);
        }
        if (functions.get(function, FunctionTable.STARTING)
                                + functions.get(function, FunctionTable.BUSY)
                        > 0
                || !state.pool.isEmpty(function)) {
            return Wait.UNTIL_DEADLINE;
        }
        if (core.startFailures.isBackingOff(function)) {
            final long leftNs =
                    core.startFailures.isHopeless(function)
                            ? 0
                            : functions.get(function, FunctionTable.BACKOFF_UNTIL_NS)
                                    - state.nowNs();
            core.responses.reject(
                    client,
                    slot,
                    RejectReason.START_FAILED,
                    leftNs,
                    state.functionId(function),
                    functions.get(function, FunctionTable.FAILED_STARTS),
                    0);
            return Wait.NOT;
        }
        final long untilTokenNs = core.scaleUp.untilNextNs(function);
        if (untilTokenNs > 0) {
            core.responses.reject(
                    client,
                    slot,
                    RejectReason.SCALE_UP_RATE,
                    untilTokenNs,
                    state.functionId(function),
                    core.scaleUp.started(function),
                    core.scaleUp.size(function));
            return Wait.NOT;
        }
        if (!core.quotas.admits(function)) {
            return waitAtQuota(client, slot, function, request);
        }
        if (core.shares.waitsForRoom(function)
                || core.starts.tryStart(function, core.places.of(client, request.zone))
                || core.starts.choice.lacksOnlyStartSlot(function)) {
            return Wait.UNTIL_DEADLINE;
        }
        if (core.recalls.mayServe(client, function, request.flags, RejectReason.NONE)) {
            // A large sandbox may need the memory of many unused bookings, one after the other.
            return state.standing.hasResting() ? Wait.UNTIL_DEADLINE : Wait.BRIEFLY;
        }
        rejectForCapacity(client, slot, function);
        return Wait.NOT;
    }

    private Wait waitForServer(final int client, final int slot, final int function) {
        if (core.servers.mayServe(function)) {
            return Wait.UNTIL_DEADLINE;
        }
        core.responses.reject(
                client,
                slot,
                RejectReason.NO_SERVER,
                0,
                state.functionId(function),
                0,
                core.servers.slotsInService(function, false));
        return Wait.NOT;
    }

    /**
     * Lets the call wait if its tenant can free quota by an eviction or recall, else rejects it.
     */
    private Wait waitAtQuota(
            final int client, final int slot, final int function, final Invoke request) {
        if (core.quotas.makesRoomAtOnce(function)
                || core.quotas.awaitsBusy(function)
                        && core.recalls.mayServe(
                                client, function, request.flags, RejectReason.TENANT_MEMORY)) {
            return Wait.UNTIL_DEADLINE;
        }
        core.responses.reject(
                client,
                slot,
                RejectReason.TENANT_MEMORY,
                Limits.RETRY_CAPACITY_NS,
                state.functions.get(function, FunctionTable.TENANT),
                core.quotas.neededMb(function),
                core.quotas.quotaMb(function));
        return Wait.NOT;
    }

    private void rejectForCapacity(final int client, final int slot, final int function) {
        if (!state.isLabelCarried(function)) {
            core.responses.reject(
                    client,
                    slot,
                    RejectReason.NO_LABELLED_WORKER,
                    0,
                    state.functionId(function),
                    core.functionService.missingIsolation(function),
                    0);
        } else if (state.sandboxes.isFull()) {
            core.responses.reject(
                    client,
                    slot,
                    RejectReason.TOO_MANY_SANDBOXES,
                    Limits.RETRY_CAPACITY_NS,
                    0,
                    state.sandboxes.size(),
                    state.sandboxes.capacity());
        } else {
            core.responses.reject(
                    client,
                    slot,
                    RejectReason.NO_CAPACITY,
                    Limits.RETRY_CAPACITY_NS,
                    0,
                    state.functions.get(function, FunctionTable.MEMORY_MB),
                    state.candidates.mostFreeMb());
        }
    }

    private boolean isQueueOpen(final int client, final int slot, final int function) {
        final FunctionTable functions = state.functions;
        final int queued =
                functions.isPartition(function)
                        ? state.partitions.get(
                                functions.baseOf(function), DeploymentTable.PARTITIONS_QUEUED)
                        : functions.get(function, FunctionTable.QUEUED);
        if (queued >= functions.get(function, FunctionTable.MAX_QUEUED)) {
            core.responses.reject(
                    client,
                    slot,
                    RejectReason.QUEUE_FULL,
                    Limits.RETRY_QUEUE_NS,
                    state.functionId(function),
                    queued,
                    functions.get(function, FunctionTable.MAX_QUEUED));
            return false;
        }
        final int tenant = functions.get(function, FunctionTable.TENANT);
        if (state.tenants.get(tenant, TenantTable.QUEUED)
                >= state.tenants.get(tenant, TenantTable.MAX_QUEUED)) {
            core.responses.reject(
                    client,
                    slot,
                    RejectReason.TENANT_QUEUE_FULL,
                    Limits.RETRY_QUEUE_NS,
                    tenant,
                    state.tenants.get(tenant, TenantTable.QUEUED),
                    state.tenants.get(tenant, TenantTable.MAX_QUEUED));
            return false;
        }
        return true;
    }

    // ---- Cancel, Release

    public void cancel(final int client, final int requestSlot, final long sequence) {
        if (!isSlot(client, requestSlot)) {
            refuseSlot(client, requestSlot, sequence);
            return;
        }
        final int slot = clients.get(client, ClientTable.SLOT_BASE) + requestSlot;
        if (sequence <= 0 || sequence < slots.get(slot, RequestSlotTable.SEQUENCE)) {
            state.countIgnored();
        } else if (sequence > slots.get(slot, RequestSlotTable.SEQUENCE)) {
            acknowledgePrevious(slot, false);
            slots.set(slot, RequestSlotTable.SEQUENCE, sequence);
            slots.set(slot, RequestSlotTable.FUNCTION_ID, 0);
            slots.set(slot, RequestSlotTable.FINGERPRINT, 0);
            slots.set(slot, RequestSlotTable.STATE, RequestSlotTable.TOMBSTONE);
            core.responses.current(client, requestSlot);
        } else if (slots.get(slot, RequestSlotTable.STATE) == RequestSlotTable.OPEN) {
            core.invocations.cancel(slots.get(slot, RequestSlotTable.INVOCATION));
        } else {
            core.responses.current(client, requestSlot);
        }
    }

    public void release(
            final int client, final int requestSlot, final long sequence, final long token) {
        final int slot = clients.get(client, ClientTable.SLOT_BASE) + requestSlot;
        final boolean isOpen =
                isSlot(client, requestSlot)
                        && slots.get(slot, RequestSlotTable.SEQUENCE) == sequence
                        && slots.get(slot, RequestSlotTable.STATE) == RequestSlotTable.OPEN
                        && state.invocations.get(
                                        slots.get(slot, RequestSlotTable.INVOCATION),
                                        InvocationTable.STATE)
                                == InvocationState.PLACED.value()
                        && state.invocations.get(
                                        slots.get(slot, RequestSlotTable.INVOCATION),
                                        InvocationTable.TOKEN)
                                == token;
        if (isOpen) {
            core.invocations.release(slots.get(slot, RequestSlotTable.INVOCATION));
        } else {
            state.countIgnored();
        }
    }

    // ---- Resync

    public void resync(final int client, final int requestSlot, final long sequence) {
        if (!isSlot(client, requestSlot)) {
            refuseSlot(client, requestSlot, sequence);
            return;
        }
        final long last =
                slots.get(
                        clients.get(client, ClientTable.SLOT_BASE) + requestSlot,
                        RequestSlotTable.SEQUENCE);
        if (sequence > last) {
            core.responses.send(notKnown, client, requestSlot, sequence);
        } else if (sequence < last || last == 0) {
            refuse(client, requestSlot, sequence, RejectReason.STALE_SEQUENCE);
        } else {
            core.responses.current(client, requestSlot);
        }
    }
}
