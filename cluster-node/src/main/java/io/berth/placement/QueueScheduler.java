package io.berth.placement;

import static io.berth.placement.state.FunctionTable.CAPACITY;
import static io.berth.placement.state.FunctionTable.NOTHING;
import static io.berth.placement.state.FunctionTable.RUNNABLE;
import static io.berth.placement.state.FunctionTable.SLOT;
import static io.berth.placement.state.PlacementState.CELL;
import static io.berth.placement.state.RecordTable.NONE;

import io.berth.migration.LevelRule;
import io.berth.placement.message.ClientRequests.Invoke;
import io.berth.placement.state.ClusterTable;
import io.berth.placement.state.DeadlineQueue;
import io.berth.placement.state.FunctionTable;
import io.berth.placement.state.IndexList;
import io.berth.placement.state.InvocationTable;
import io.berth.placement.state.PlacementState;
import io.berth.placement.state.SandboxTable;
import io.berth.placement.state.TenantTable;
import io.berth.placement.state.WorkerTable;
import io.berth.schemas.protocol.PlacementKind;
import io.berth.schemas.protocol.RejectReason;

/**
 * Serves queued invocations as slots, sandboxes and worker capacity become free, with bounded work
 * per log entry (rule 34). Functions that may benefit from a change are marked and then tried
 * tenant by tenant, by priority class and arrival. A function that needs capacity moves to the
 * {@link CapacityQueue}; one that needs a slot waits for its tenant.
 *
 * <p>Once a call has waited longer than {@code standingQueueNs}, its queue is <em>standing</em> and
 * is served newest first until empty (adaptive LIFO; Maurer, "Fail at Scale", ACM Queue 2015). The
 * queue of servers keeps its order, because their calls often take longer than that.
 */
final class QueueScheduler {
    /** Maximum number of functions examined per log entry. */
    static final int MAX_SERVED = 64;

    private static final int MAX_GRANTS = 16;
    private static final int MAX_CLEARED = 32;

    private final PlacementCore core;
    private final PlacementState state;
    private final FunctionTable functions;
    private final TenantTable tenants;
    private final InvocationTable invocations;

    QueueScheduler(final PlacementCore core) {
        this.core = core;
        this.state = core.state;
        this.functions = state.functions;
        this.tenants = state.tenants;
        this.invocations = state.invocations;
    }

    // ---- marks

    /** Schedules another attempt to serve the function's queued invocations. */
    void mark(final int function) {
        if (functions.get(function, FunctionTable.QUEUED) == 0
                && functions.get(function, FunctionTable.DELETED) == 0) {
            return;
        }
        if (functions.get(function, FunctionTable.WAITS) != RUNNABLE) {
            takeOut(function);
            functions.set(function, FunctionTable.WAITS, RUNNABLE);
            state.runnable.add(function);
            core.observer.queueChanged(function);
        }
        addToWork(functions.get(function, FunctionTable.TENANT));
    }

    /** Marks the function after a new call was queued, unless another attempt is sure to fail. */
    void arrived(final int function) {
        final boolean isInVain =
                (functions.get(function, FunctionTable.WAITS) == SLOT
                                && !(state.level.has(LevelRule.QUEUE_COUNTS_TOWARDS_LIMIT)
                                        && core.starts.missing(function) > 0))
                        || (core.capacity.isTried(function)
                                && functions.get(function, FunctionTable.PAID_STARTS) == 0);
        // A call may have overtaken a ticket, which had no use for an idle seat.
        if (!isInVain || state.openBookings.size() > 0 || state.lending.first(function) != NONE) {
            mark(function);
        }
    }

    /** Repositions and marks a function that was updated or deleted. */
    void settingsChanged(final int function) {
        final int waits = functions.get(function, FunctionTable.WAITS);
        if (waits != NOTHING && waits != CAPACITY) {
            state.runnable.withdraw(function);
            state.runnable.restore(function);
        }
        mark(function);
    }

    private void addToWork(final int tenant) {
        if (tenants.get(tenant, TenantTable.IN_WORK) == 0) {
            tenants.set(tenant, TenantTable.IN_WORK, 1);
            state.tenantWork.addLast(CELL, tenant);
        }
    }

    /** Wakes the tenant's functions that wait for a concurrency slot. */
    void tenantSlotFreed(final int tenant) {
        tenants.add(tenant, TenantTable.SLOT_STAMP, 1);
        state.runnable.takeBack(tenant);
        if (state.runnable.first(tenant) != NONE) {
            addToWork(tenant);
        }
    }

    /** Wakes the tenant's waiting functions, which may now recall this function's booking. */
    void slotBooked(final int function) {
        final int tenant = functions.get(function, FunctionTable.TENANT);
        if (tenants.get(tenant, TenantTable.QUEUED) > 0) {
            tenantSlotFreed(tenant);
            if (functions.isPartition(function)) {
                core.partitions.slotBooked(function);
            }
        }
    }

    /** Retries all capacity waiters after memory, a start slot or a worker became available. */
    void capacityFreed() {
        core.capacity.capacityAppeared();
        core.provisioned.capacityAppeared();
    }

    /** Retries capacity waiters after a sandbox became idle and therefore evictable. */
    void idleAppeared() {
        core.capacity.capacityAppeared();
        core.provisioned.idleAppeared();
    }

    boolean hasWork() {
        return state.cell.get(ClusterTable.TENANT_WORK_HEAD) != NONE || core.capacity.hasWork();
    }

    /** Repositions the function after the head or tail of its queue may have changed. */
    void queueChanged(final int function) {
        if (functions.get(function, FunctionTable.QUEUED) == 0
                && functions.get(function, FunctionTable.DELETED) == 0) {
            takeOut(function);
            refundStarts(function);
            return;
        }
        final int waits = functions.get(function, FunctionTable.WAITS);
        if (waits == CAPACITY) {
            core.capacity.replace(function);
        } else if (waits != NOTHING) {
            state.runnable.withdraw(function);
            state.runnable.restore(function);
        }
    }

    void takeOut(final int function) {
        final int waits = functions.get(function, FunctionTable.WAITS);
        if (waits == CAPACITY) {
            core.capacity.leave(function);
        } else if (waits != NOTHING) {
            state.runnable.withdraw(function);
            functions.set(function, FunctionTable.WAITS, NOTHING);
            if (waits == RUNNABLE && functions.isPartition(function)) {
                core.partitions.admitNext(functions.baseOf(function));
            }
        }
    }

    /** Takes the function off every list before its record is freed. */
    void forget(final int function) {
        takeOut(function);
        refundStarts(function);
    }

    /** Refunds the function's prepaid starts to its tenant. The function must be in no list. */
    private void refundStarts(final int function) {
        if (functions.get(function, FunctionTable.PAID_STARTS) > 0) {
            core.roundRobin.refund(
                    functions.get(function, FunctionTable.TENANT),
                    functions.get(function, FunctionTable.PAID_MB));
            functions.set(function, FunctionTable.PAID_STARTS, 0);
            functions.set(function, FunctionTable.PAID_MB, 0);
        }
    }

    /** Refunds prepaid starts, because a new revision may need a different amount of memory. */
    void beforeNewVersion(final int function) {
        takeOut(function);
        refundStarts(function);
    }

    /** Updates the pending-eviction counts when an evicted sandbox is gone. */
    void madeWay(final int sandbox) {
        final int function = state.sandboxes.evictedFor(sandbox);
        if (function == NONE) {
            return;
        }
        final int worker = state.sandboxes.get(sandbox, SandboxTable.WORKER);
        state.workers.add(worker, WorkerTable.EVICTIONS, -1);
        if (functions.get(function, FunctionTable.EVICTIONS) > 0) {
            functions.add(function, FunctionTable.EVICTIONS, -1);
        }
    }

    /** Writes off an eviction on a worker that accepts no new sandboxes, to evict elsewhere. */
    void makesWayInVain(final int sandbox) {
        final int function = state.sandboxes.evictedFor(sandbox);
        if (function != NONE) {
            madeWay(sandbox);
            state.sandboxes.set(sandbox, SandboxTable.EVICTED_FOR, NONE);
            idleAppeared();
            core.functionService.retireIfEmpty(function);
        }
    }

    // ---- sweep

    void drain() {
        for (int i = 0; i < MAX_SERVED && hasWork() && core.steps.areLeft(); i++) {
            final int tenant = state.tenantWork.first(CELL);
            if (tenant != NONE && !leavesSlotsToOlder(tenant)) {
                serveTenant(tenant);
                continue;
            }
            if (tenant != NONE) {
                state.tenantWork.remove(CELL, tenant);
                state.tenantWork.addLast(CELL, tenant);
            }
            final int function = core.capacity.next();
            if (function != NONE) {
                serve(function, true);
            }
        }
        core.capacity.entryOver();
    }

    /** Returns whether the tenant's scarce slots must go to an earlier capacity waiter first. */
    private boolean leavesSlotsToOlder(final int tenant) {
        final int function = state.runnable.first(tenant);
        final int older = core.capacity.nextOf(tenant);
        return function != NONE
                && older != NONE
                && core.limits.grantable(function) <= tenants.get(tenant, TenantTable.QUEUED)
                && state.runnable.isBefore(older, function);
    }

    private void serveTenant(final int tenant) {
        state.tenantWork.remove(CELL, tenant);
        tenants.set(tenant, TenantTable.IN_WORK, 0);
        final int function = state.runnable.first(tenant);
        if (function == NONE || isBlockedByTenant(tenant, function)) {
            // Runnable functions stay listed until a slot is freed.
            if (function != NONE && !state.openBookings.ofTenant.isEmpty(tenant)) {
                recallFor(tenant, function);
            }
            if (function != NONE) {
                core.loans.recallFor(function);
            }
            return;
        }
        addToWork(tenant);
        takeOut(function);
        serve(function, false);
    }

    /** Recalls for each function in turn: the first may be waiting on its own client's bookings. */
    private void recallFor(final int tenant, final int function) {
        if (core.recalls.lookFor(function)) {
            takeOut(function);
            waitForSlot(function);
        }
        if (state.runnable.first(tenant) != NONE) {
            addToWork(tenant);
        }
    }

    private boolean isBlockedByTenant(final int tenant, final int function) {
        return tenants.get(tenant, TenantTable.IN_FLIGHT)
                        >= tenants.get(tenant, TenantTable.CONCURRENCY_LIMIT)
                && functions.get(function, FunctionTable.DELETED) == 0
                && !core.limits.isDisabled(function);
    }

    /** Grants slots to the function and starts missing sandboxes. It must be in no list. */
    private void serve(final int function, final boolean isItsTurn) {
        if (functions.get(function, FunctionTable.DELETED) == 1) {
            clearDeleted(function);
            return;
        }
        if (core.limits.isDisabled(function)) {
            rejectDisabled(function);
            return;
        }
        if (functions.get(function, FunctionTable.QUEUED) > 0
                && core.startFailures.isHopeless(function)) {
            rejectHopeless(function);
            return;
        }
        core.cpuGate.reconsider(function);
        int looked = 0;
        boolean isGranted = true;
        while (isGranted
                && functions.get(function, FunctionTable.QUEUED) > 0
                && looked < MAX_GRANTS
                && (looked == 0 || core.steps.areLeft() && !isOvertaken(function))) {
            final int invocation = head(function);
            if (invocations.get(invocation, InvocationTable.DEADLINE_AT_NS) <= state.nowNs()) {
                core.invocations.rejectLate(invocation);
            } else {
                isGranted = grantNext(function, invocation, isItsTurn, false);
            }
            looked++;
        }
        if (!isGranted) {
            core.serverSlots.supply(function);
            core.loans.recallFor(function);
        }
        if (functions.get(function, FunctionTable.WAITS) != NOTHING
                || functions.get(function, FunctionTable.QUEUED) == 0) {
            return;
        }
        if (isGranted) {
            mark(function);
        } else if (isItsTurnMissing(function, isItsTurn)) {
            core.capacity.enter(function);
        } else if (core.recalls.lookFor(function)) {
            core.starts.startMore(function, isItsTurn);
        } else {
            mark(function);
        }
        core.observer.queueChanged(function);
    }

    /**
     * Tries to give a recalled slot to the invocation, ahead of others; returns true on success.
     */
    boolean grantRecalled(final int invocation) {
        final int function = invocations.get(invocation, InvocationTable.FUNCTION);
        if (functions.get(function, FunctionTable.DELETED) == 1
                || invocations.get(invocation, InvocationTable.DEADLINE_AT_NS) <= state.nowNs()) {
            return false;
        }
        takeOut(function);
        final boolean isGranted = grantNext(function, invocation, false, true);
        mark(function);
        return isGranted;
    }

    /** Returns whether the tenant's slots are scarce and another of its functions is now ahead. */
    private boolean isOvertaken(final int function) {
        final int tenant = functions.get(function, FunctionTable.TENANT);
        if (core.limits.grantable(function) > tenants.get(tenant, TenantTable.QUEUED)) {
            return false;
        }
        final int ready = state.runnable.first(tenant);
        final int older = core.capacity.nextOf(tenant);
        return (ready != NONE && state.runnable.isBefore(ready, function))
                || (older != NONE && state.runnable.isBefore(older, function));
    }

    /** Tries to grant a sandbox. A recalled slot adds no load and so bypasses the CPU check. */
    private boolean grantNext(
            final int function,
            final int invocation,
            final boolean isItsTurn,
            final boolean isRecalled) {
        if (!core.limits.mayTakeSlot(function)) {
            return false;
        }
        if (invocations.isTicket(invocation)) {
            return core.loans.lendFor(invocation);
        }
        final int sandbox = core.warm.take(function, core.places.of(invocation));
        if (sandbox == NONE) {
            return false;
        }
        final boolean isPaid = isPaid(sandbox);
        final boolean needsTurn = !isPaid && !core.shares.reusesFreely(function);
        if (needsTurn && !mayTakeCapacity(function, isItsTurn)) {
            return false;
        }
        if (!isPaid && !isRecalled && core.cpuGate.holdsGrant(function, workerOf(sandbox))) {
            core.cpuGate.hold(function);
            return false;
        }
        if (needsTurn) {
            payFor(function, isItsTurn);
        }
        core.invocations.grant(
                invocation, sandbox, isNew(sandbox) ? PlacementKind.COLD : PlacementKind.QUEUED);
        return true;
    }

    private int workerOf(final int sandbox) {
        return state.sandboxes.get(sandbox, SandboxTable.WORKER);
    }

    /** Returns whether no run has finished in the sandbox yet. */
    private boolean isNew(final int sandbox) {
        return state.sandboxes.get(sandbox, SandboxTable.USES) == state.slots.held(sandbox);
    }

    /** Returns whether a grant is free of charge: the sandbox is new or already in use. */
    private boolean isPaid(final int sandbox) {
        return state.sandboxes.used(sandbox) == 0 || state.slots.held(sandbox) > 0;
    }

    /**
     * Returns whether only the tenant's round-robin turn keeps the function from an idle sandbox.
     */
    private boolean isItsTurnMissing(final int function, final boolean isItsTurn) {
        return !state.pool.isEmpty(function)
                && !invocations.isTicket(head(function))
                && core.limits.mayTakeSlot(function)
                && !core.shares.reusesFreely(function)
                && !mayTakeCapacity(function, isItsTurn);
    }

    /**
     * Returns a pool's choice, or else the oldest call of the highest priority, or the newest if
     * standing.
     */
    int head(final int function) {
        final int chosen = core.poolQueue.decides(function) ? core.poolQueue.next(function) : NONE;
        if (chosen != NONE) {
            return chosen;
        }
        final boolean isStanding = isStanding(function);
        for (int priority = 0; priority < PlacementState.PRIORITIES; priority++) {
            final IndexList queue = state.queues[priority];
            if (!queue.isEmpty(function)) {
                return isStanding ? queue.last(function) : queue.first(function);
            }
        }
        return NONE;
    }

    /** Returns whether a call has waited beyond standingQueueNs since the queue was last empty. */
    boolean isStanding(final int function) {
        if (core.servers.hasPoolQueue(function)) {
            return false;
        }
        if (functions.get(function, FunctionTable.STANDING) == 1) {
            return true;
        }
        final long sinceNs = state.nowNs() - state.policy.standingQueueNs();
        for (final IndexList queue : state.queues) {
            final int first = queue.first(function);
            if (first != NONE && invocations.get(first, InvocationTable.QUEUED_AT_NS) < sinceNs) {
                return true;
            }
        }
        return false;
    }

    /** Rejects a batch of queued calls of a function whose reserved concurrency is 0. */
    private void rejectDisabled(final int function) {
        for (int i = 0; i < MAX_CLEARED && functions.get(function, FunctionTable.QUEUED) > 0; i++) {
            if (i > 0 && !core.steps.areLeft()) {
                break;
            }
            core.invocations.rejectAtLimit(head(function), RejectReason.FUNCTION_DISABLED, 0);
        }
        mark(function);
    }

    private void rejectHopeless(final int function) {
        for (int i = 0; i < MAX_CLEARED && functions.get(function, FunctionTable.QUEUED) > 0; i++) {
            if (i > 0 && !core.steps.areLeft()) {
                break;
            }
            core.invocations.rejectUnstartable(head(function));
        }
        mark(function);
    }

    private void clearDeleted(final int function) {
        for (int i = 0; i < MAX_CLEARED && (i == 0 || core.steps.areLeft()); i++) {
            if (functions.get(function, FunctionTable.QUEUED) > 0) {
                core.invocations.rejectDeleted(head(function));
            } else if (!state.pool.isEmpty(function)) {
                core.sandboxes.stop(state.pool.first(function));
            }
            if (!functions.isLive(function)) {
                return;
            }
        }
        if (functions.get(function, FunctionTable.QUEUED) > 0 || !state.pool.isEmpty(function)) {
            mark(function);
        }
    }

    // ---- turns

    boolean mayTakeCapacity(final int function, final boolean isItsTurn) {
        final int tenant = functions.get(function, FunctionTable.TENANT);
        return functions.get(function, FunctionTable.PAID_STARTS) > 0
                || (isItsTurn ? core.roundRobin.hasDeficit(tenant) : core.capacity.mayTake(tenant));
    }

    /** Charges the tenant for a sandbox under contention, or uses up a prepaid start. */
    void payFor(final int function, final boolean isItsTurn) {
        final int paidStarts = functions.get(function, FunctionTable.PAID_STARTS);
        if (paidStarts > 0) {
            final long paidMb = functions.get(function, FunctionTable.PAID_MB) / paidStarts;
            functions.set(function, FunctionTable.PAID_STARTS, paidStarts - 1);
            functions.add(function, FunctionTable.PAID_MB, -paidMb);
            if (paidStarts == 1) {
                core.capacity.paidStartUsed(functions.get(function, FunctionTable.TENANT));
            }
        } else if (isItsTurn || core.capacity.isContended()) {
            final int tenant = functions.get(function, FunctionTable.TENANT);
            core.roundRobin.advanceTo(tenant);
            core.roundRobin.pay(tenant, functions.get(function, FunctionTable.MEMORY_MB));
        }
    }

    /** Returns a warm sandbox for a new call, or -1 if limits or earlier calls prevent that. */
    int takeOnArrival(final int client, final int function, final Invoke request) {
        final int tenant = functions.get(function, FunctionTable.TENANT);
        final boolean isFree =
                isFirst(function)
                        && (core.capacity.mayTake(tenant)
                                || core.warm.mayJoin(function)
                                || core.shares.reusesFreely(function));
        if (!isFree) {
            return NONE;
        }
        final int place = core.places.of(client, request.zone);
        final int sandbox =
                request.homeId == 0
                        ? core.warm.take(function, place)
                        : core.homes.take(function, request.homeId, place);
        if (sandbox != NONE
                && request.homeId == 0
                && !isPaid(sandbox)
                && core.cpuGate.holdsArrival(
                        function, workerOf(sandbox), request.flags, request.deadlineNs)) {
            return NONE;
        }
        if (sandbox != NONE
                && tenants.get(tenant, TenantTable.CAPACITY_WAITERS) > 0
                && !isPaid(sandbox)
                && !core.shares.reusesFreely(function)) {
            payFor(function, false);
        }
        return sandbox;
    }

    /** Returns whether the limits allow a new call a slot, and no queued call is ahead of it. */
    boolean isFirst(final int function) {
        return functions.get(function, FunctionTable.QUEUED) == 0
                && core.limits.mayTakeSlot(function)
                && hasSlotsForAll(functions.get(function, FunctionTable.TENANT), function);
    }

    /** Returns whether the function can take a slot without depriving an earlier queued call. */
    private boolean hasSlotsForAll(final int tenant, final int function) {
        return (tenants.get(tenant, TenantTable.IN_WORK) == 0
                        && core.capacity.nextOf(tenant) == NONE)
                || core.limits.grantable(function) > tenants.get(tenant, TenantTable.QUEUED);
    }

    /** Ends a function's starts for now. If a tenant limit is the cause, it waits for a slot. */
    void settle(final int function) {
        if (functions.get(function, FunctionTable.WAITS) == NOTHING) {
            refundStarts(function);
            final long gate =
                    functions.isPartition(function) ? core.partitions.gateOf(function) : 0;
            if (gate != 0) {
                waitAt(function, gate);
            } else if (core.starts.isShortOfSlots(function) || isAtQuota(function)) {
                waitForSlot(function);
            }
        }
    }

    private boolean isAtQuota(final int function) {
        return !core.quotas.admits(function) && core.starts.missing(function) > 0;
    }

    private void waitForSlot(final int function) {
        waitAt(
                function,
                tenants.get(functions.get(function, FunctionTable.TENANT), TenantTable.SLOT_STAMP));
    }

    private void waitAt(final int function, final long stamp) {
        functions.set(function, FunctionTable.WAITS, SLOT);
        functions.set(function, FunctionTable.WAIT_STAMP, stamp);
        state.runnable.restore(function);
    }

    // ---- time

    void onFunctionTimer(final int function) {
        core.handovers.onTimer(function);
        core.functionService.stopFormer(function);
        core.recalls.endUnwanted(function);
        core.quotas.trim(function);
        mark(function);
    }

    /** Schedules another attempt for the function no later than this time. */
    void wakeAt(final int function, final long atNs) {
        final DeadlineQueue deadlines = state.deadlines;
        if (!deadlines.isSet(DeadlineQueue.FUNCTION, function)
                || atNs < deadlines.deadlineNs(DeadlineQueue.FUNCTION, function)) {
            deadlines.set(DeadlineQueue.FUNCTION, function, atNs);
        }
    }
}
