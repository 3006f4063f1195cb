package io.berth.placement;

import static io.berth.placement.state.InvocationTable.CANCEL_SENT;
import static io.berth.placement.state.InvocationTable.PLACED;
import static io.berth.placement.state.InvocationTable.QUEUED;
import static io.berth.placement.state.InvocationTable.WANTED_ENDED;
import static io.berth.placement.state.RecordTable.NONE;

import io.berth.migration.LevelRule;
import io.berth.placement.message.ClientRequests.Invoke;
import io.berth.placement.state.ClientTable;
import io.berth.placement.state.ClusterIds;
import io.berth.placement.state.ClusterTable;
import io.berth.placement.state.DeadlineQueue;
import io.berth.placement.state.FunctionTable;
import io.berth.placement.state.InvocationTable;
import io.berth.placement.state.Limits;
import io.berth.placement.state.PlacementState;
import io.berth.placement.state.RequestSlotTable;
import io.berth.placement.state.SandboxTable;
import io.berth.placement.state.Slots;
import io.berth.placement.state.TenantTable;
import io.berth.schemas.protocol.InvocationState;
import io.berth.schemas.protocol.PlacementKind;
import io.berth.schemas.protocol.RejectReason;
import io.berth.wire.InvokeFlags;
import io.berth.wire.PayloadLimits;

/** Drives the life cycle of an invocation: QUEUED, PLACED, then exactly one final state. */
final class Invocations {
    /** How long a call without mayWait waits for a booking to be recalled. */
    private static final long BRIEF_WAIT_NS = 50_000_000L;

    static final int NORMAL_PRIORITY = 1;

    private final PlacementCore core;
    private final PlacementState state;
    private final InvocationTable table;
    private final FunctionTable functions;

    Invocations(final PlacementCore core) {
        this.core = core;
        this.state = core.state;
        this.table = state.invocations;
        this.functions = state.functions;
    }

    /** Creates an invocation without queueing it. The table must not be full. */
    int create(final int client, final int slot, final int function, final Invoke request) {
        assert state.requestSlots.get(slot, RequestSlotTable.STATE) != RequestSlotTable.OPEN
                : "a request slot has one invocation at a time";
        assert functions.get(function, FunctionTable.DELETED) == 0
                : "a deleted function gets no calls";
        final int invocation = open(client, function, request.deadlineNs);
        table.set(invocation, InvocationTable.REQUEST_SLOT, slot);
        table.set(invocation, InvocationTable.PAYLOAD_LENGTH, request.payloadLength);
        table.set(invocation, InvocationTable.FLAGS, request.flags & ~InvokeFlags.IN_BACKGROUND);
        table.set(invocation, InvocationTable.PRIORITY, request.priority);
        table.set(invocation, InvocationTable.ZONE, request.zone);
        state.requestSlots.set(slot, RequestSlotTable.STATE, RequestSlotTable.OPEN);
        state.requestSlots.set(slot, RequestSlotTable.INVOCATION, invocation);
        core.observer.arrived(invocation);
        return invocation;
    }

    /** Queues a ticket of the borrower (rule 76), whose front end keeps the deadline. */
    void enqueueTicket(final int client, final int borrower, final int function) {
        final int ticket = open(client, function, Limits.MAX_DURATION_NS);
        table.set(ticket, InvocationTable.BORROWER, borrower);
        table.set(ticket, InvocationTable.PRIORITY, NORMAL_PRIORITY);
        table.set(ticket, InvocationTable.ZONE, Limits.ANY_ZONE);
        state.lending.tickets.addLast(borrower, ticket);
        core.poolQueue.beforeTicket(borrower);
        state.pools.countTicket(borrower, 1);
        core.observer.arrived(ticket);
        enqueueLast(ticket);
    }

    private int open(final int client, final int function, final long deadlineNs) {
        final int invocation = table.allocate();
        table.set(invocation, InvocationTable.CLIENT, client);
        table.set(invocation, InvocationTable.FUNCTION, function);
        table.set(invocation, InvocationTable.QUEUED_AT_NS, state.nowNs());
        // Even an immediately granted call needs a unique number, as it may be queued later.
        table.set(invocation, InvocationTable.ARRIVAL_NUMBER, nextArrival());
        table.set(invocation, InvocationTable.DEADLINE_AT_NS, state.nowNs() + deadlineNs);
        table.set(invocation, InvocationTable.STATE, InvocationState.NONE.value());
        state.clients.add(client, ClientTable.OPEN, 1);
        return invocation;
    }

    void enqueueLast(final int invocation) {
        final int function = table.get(invocation, InvocationTable.FUNCTION);
        state.queues[table.get(invocation, InvocationTable.PRIORITY)].addLast(function, invocation);
        enterQueue(invocation);
    }

    /** Requeues the invocation at the head of its priority class, to get a new token (rule 23). */
    private void enqueueFirst(final int invocation) {
        final int function = table.get(invocation, InvocationTable.FUNCTION);
        core.bookings.over(invocation);
        state.queues[table.get(invocation, InvocationTable.PRIORITY)].addFirst(
                function, invocation);
        enterQueue(invocation);
        core.scheduler.mark(function);
    }

    private void enterQueue(final int invocation) {
        assert table.get(invocation, InvocationTable.STATE) != QUEUED
                : "an invocation is in its queue once";
        table.set(invocation, InvocationTable.STATE, QUEUED);
        table.set(invocation, InvocationTable.TOKEN, 0);
        table.set(invocation, InvocationTable.SANDBOX, NONE);
        table.set(invocation, InvocationTable.SANDBOX_SLOT, 0);
        table.set(invocation, InvocationTable.REVOKING, 0);
        final int function = table.get(invocation, InvocationTable.FUNCTION);
        countQueued(function, 1);
        if (state.runnable.oldest(function) == invocation) {
            core.scheduler.queueChanged(function);
        }
        wakeAt(invocation, table.get(invocation, InvocationTable.DEADLINE_AT_NS));
        core.observer.waits(invocation);
    }

    private void leaveQueue(final int invocation) {
        assert table.get(invocation, InvocationTable.STATE) == QUEUED
                : "only a queued invocation leaves its queue";
        core.recalls.withdraw(invocation);
        table.set(invocation, InvocationTable.RECALL, 0);
        final int function = table.get(invocation, InvocationTable.FUNCTION);
        final boolean isOldest = state.runnable.oldest(function) == invocation;
        final boolean isStanding = core.scheduler.isStanding(function);
        state.queues[table.get(invocation, InvocationTable.PRIORITY)].remove(function, invocation);
        countQueued(function, -1);
        functions.set(
                function,
                FunctionTable.STANDING,
                isStanding && functions.get(function, FunctionTable.QUEUED) > 0 ? 1 : 0);
        if (functions.get(function, FunctionTable.QUEUED) == 0) {
            core.cpuGate.waitEnded(function);
            core.observer.queueChanged(function);
        }
        if (isOldest) {
            core.scheduler.queueChanged(function);
        }
    }

    private long nextArrival() {
        final ClusterTable cell = state.cell;
        cell.add(ClusterTable.ARRIVAL_COUNTER, 1);
        return cell.get(ClusterTable.ARRIVAL_COUNTER);
    }

    private void countQueued(final int function, final int by) {
        final int tenant = functions.get(function, FunctionTable.TENANT);
        functions.add(function, FunctionTable.QUEUED, by);
        if (functions.isPartition(function)) {
            state.partitions.countQueued(function, by);
        }
        state.tenants.add(tenant, TenantTable.QUEUED, by);
        state.tenantMemory.recount(tenant);
        state.cell.add(ClusterTable.QUEUED, by);
        assert functions.get(function, FunctionTable.QUEUED) >= 0
                        && functions.get(function, FunctionTable.QUEUED)
                                <= state.tenants.get(tenant, TenantTable.QUEUED)
                : "a tenant's queued calls include its functions'";
    }

    /** Grants a slot and issues its token. Every grant goes through this method. */
    void grant(final int invocation, final int sandbox, final PlacementKind kind) {
        core.steps.take(1);
        assert table.get(invocation, InvocationTable.STATE) != PLACED
                : "an invocation holds one slot at a time";
        assert table.get(invocation, InvocationTable.FUNCTION)
                        == state.sandboxes.get(sandbox, SandboxTable.FUNCTION)
                : "a call runs only in its function's sandbox";
        assert !core.epochs.isClosed() : "a closed epoch issues no token";
        if (table.get(invocation, InvocationTable.STATE) == QUEUED) {
            leaveQueue(invocation);
        }
        final long token = nextToken();
        final boolean isHot =
                kind != PlacementKind.COLD
                        && state.nowNs() - state.sandboxes.get(sandbox, SandboxTable.SINCE_NS)
                                < Rebalancer.HOT_NS;
        final int slot = core.sandboxes.grant(sandbox, invocation, token);
        table.set(invocation, InvocationTable.STATE, PLACED);
        table.set(invocation, InvocationTable.SANDBOX, sandbox);
        table.set(invocation, InvocationTable.SANDBOX_SLOT, Slots.numberOf(slot));
        table.set(invocation, InvocationTable.TOKEN, token);
        table.set(invocation, InvocationTable.KIND, kind.value());
        table.set(invocation, InvocationTable.GRANTED_AT_NS, state.nowNs());
        final long expiryNs = state.nowNs() + state.settings.placementExpiryNs();
        final long deadlineNs = table.get(invocation, InvocationTable.DEADLINE_AT_NS);
        final boolean isBooking =
                (table.get(invocation, InvocationTable.FLAGS) & InvokeFlags.TAKES_BOOKING) != 0
                        && core.bookings.book(invocation, sandbox);
        wakeAt(invocation, deadlineNs < expiryNs && !isBooking ? deadlineNs : expiryNs);
        if (table.isUncalled(invocation)) {
            core.standing.scheduleCheck(invocation);
        }
        final int function = table.get(invocation, InvocationTable.FUNCTION);
        final int worker = state.sandboxes.get(sandbox, SandboxTable.WORKER);
        if (!table.isUncalled(invocation)) {
            core.loads.granted(invocation, function, worker);
            countPlacement(kind);
        }
        core.observer.placed(invocation);
        core.responses.placed(invocation);
        if (isHot && !table.isUncalled(invocation)) {
            core.rebalancer.granted(function, worker, core.places.of(invocation));
        }
    }

    long nextToken() {
        final long counter = state.cell.get(ClusterTable.TOKEN_COUNTER) + 1;
        state.cell.set(ClusterTable.TOKEN_COUNTER, counter);
        return ClusterIds.token(state.cellEpoch(), counter);
    }

    private void countPlacement(final PlacementKind kind) {
        final ClusterTable cell = state.cell;
        if (kind == PlacementKind.WARM) {
            cell.add(ClusterTable.WARM_PLACEMENTS, 1);
        } else if (kind == PlacementKind.COLD) {
            cell.add(ClusterTable.COLD_PLACEMENTS, 1);
        } else {
            cell.add(ClusterTable.QUEUED_PLACEMENTS, 1);
        }
    }

    /** Requeues or finishes an invocation whose token the worker refused or revoked. */
    void returned(final int invocation) {
        assert table.get(invocation, InvocationTable.STATE) == PLACED
                : "only a placement can be returned";
        final int function = table.get(invocation, InvocationTable.FUNCTION);
        final boolean isDetached = table.get(invocation, InvocationTable.CLIENT) == NONE;
        if (table.isUncalled(invocation)) {
            finishBooking(invocation, InvocationState.COMPLETED, 0);
        } else if (table.get(invocation, InvocationTable.CANCELLING) != 0 || isDetached) {
            finish(invocation, InvocationState.CANCELLED, 0);

        } else if (functions.get(function, FunctionTable.DELETED) == 1) {
            rejectDeleted(invocation);
        } else if (core.limits.isDisabled(function)) {
            rejectAtLimit(invocation, RejectReason.FUNCTION_DISABLED, 0);
        } else if (table.get(invocation, InvocationTable.DEADLINE_AT_NS) <= state.nowNs()) {
            rejectLate(invocation);
        } else {
            enqueueFirst(invocation);
        }
    }

    /** Cancels the invocation: immediately if queued, through its worker if placed (rule 21). */
    void cancel(final int invocation) {
        if (table.get(invocation, InvocationTable.STATE) == QUEUED) {
            finish(invocation, InvocationState.CANCELLED, 0);
        } else if (table.get(invocation, InvocationTable.CANCELLING) != CANCEL_SENT) {
            core.recalls.close(invocation);
            if (core.bookings.isBooking(invocation) && !core.bookings.isToEnd(invocation)) {
                stopUnlessEnded(invocation, 0);
            }
            table.set(invocation, InvocationTable.CANCELLING, CANCEL_SENT);
            command(invocation, WorkerCommands.CANCEL);
        }
    }

    /** Returns whether the placement was cancelled and its worker was sent the cancellation. */
    boolean isCancelled(final int invocation) {
        return table.get(invocation, InvocationTable.CANCELLING) == CANCEL_SENT;
    }

    /**
     * Sets the deadline by which a booking must end, or else its sandbox is stopped.
     *
     * @param turnNs additional time during which further runs may still start.
     */
    void stopUnlessEnded(final int invocation, final long turnNs) {
        final int sandbox = table.get(invocation, InvocationTable.SANDBOX);
        wakeAt(
                invocation,
                state.nowNs()
                        + turnNs
                        + transferNs(state.settings.maxPayloadLength())
                        + state.sandboxes.get(sandbox, SandboxTable.TIMEOUT_NS)
                        + state.settings.timeoutMarginNs());
    }

    /** Returns how long after a revoke a run may still start, its payload in transit (rule 42). */
    long transferNs(final long payloadLength) {
        return payloadLength > PayloadLimits.INLINE && state.level.has(LevelRule.LARGE_PAYLOADS)
                ? PayloadLimits.LONGEST_TRANSFER_NS
                : 0;
    }

    /** Handles a caller giving up a placement: revokes it unless its run has started. */
    void release(final int invocation) {
        if (table.get(invocation, InvocationTable.CANCELLING) == 0) {
            table.set(invocation, InvocationTable.CANCELLING, WANTED_ENDED);
        }
        revoke(invocation);
    }

    /** Detaches the invocation from its client, which then gets no response. */
    void detach(final int invocation) {
        if (table.get(invocation, InvocationTable.STATE) == QUEUED) {
            core.recalls.withdraw(invocation);
        }
        final int client = table.get(invocation, InvocationTable.CLIENT);
        if (client != NONE) {
            final int slot = table.get(invocation, InvocationTable.REQUEST_SLOT);
            table.set(invocation, InvocationTable.CLIENT, NONE);
            table.set(invocation, InvocationTable.REQUEST_SLOT, NONE);
            state.requestSlots.set(slot, RequestSlotTable.INVOCATION, NONE);
            state.clients.add(client, ClientTable.OPEN, -1);
        }
    }

    /** Tells the worker to start no further run under the invocation's token. */
    void revoke(final int invocation) {
        if (table.get(invocation, InvocationTable.REVOKING) == 0) {
            core.recalls.close(invocation);
            table.set(invocation, InvocationTable.REVOKING, 1);
            command(invocation, WorkerCommands.REVOKE);
            if (core.bookings.isBooking(invocation)) {
                stopUnlessEnded(invocation, 0);
                return;
            }
            final int sandbox = table.get(invocation, InvocationTable.SANDBOX);
            wakeAt(
                    invocation,
                    table.get(invocation, InvocationTable.GRANTED_AT_NS)
                            + state.settings.placementExpiryNs()
                            + transferNs(table.get(invocation, InvocationTable.PAYLOAD_LENGTH))
                            + state.sandboxes.get(sandbox, SandboxTable.TIMEOUT_NS)
                            + state.settings.timeoutMarginNs());
        }
    }

    void command(final int invocation, final int kind) {
        assert table.get(invocation, InvocationTable.STATE) == PLACED
                : "a worker hears only of placements";
        final int sandbox = table.get(invocation, InvocationTable.SANDBOX);
        core.steps.take(1);
        core.commands.issue(
                state.sandboxes.get(sandbox, SandboxTable.WORKER),
                kind,
                state.sandboxId(sandbox),
                table.get(invocation, InvocationTable.SANDBOX_SLOT),
                table.get(invocation, InvocationTable.TOKEN));
    }

    void onTimer(final int invocation) {
        if (table.get(invocation, InvocationTable.STATE) == QUEUED) {
            if (table.get(invocation, InvocationTable.RECALL) == InvocationTable.BRIEFLY
                    && table.get(invocation, InvocationTable.DEADLINE_AT_NS) > state.nowNs()) {
                waitedBriefly(invocation);
            } else {
                rejectLate(invocation);
            }
        } else if (core.bookings.isToEnd(invocation)) {
            stopSandbox(invocation);
        } else if (core.standing.isSettled(invocation)) {
            core.standing.onTimer(invocation);
        } else if (table.get(invocation, InvocationTable.REVOKING) == 0) {
            revoke(invocation);
        } else {
            stopSandbox(invocation);
        }
    }

    private void stopSandbox(final int invocation) {
        core.shared.retire(table.get(invocation, InvocationTable.SANDBOX));
    }

    /** Limits the wait of a call without mayWait to the time that a recall may take. */
    void waitBriefly(final int invocation) {
        final long untilNs = state.nowNs() + BRIEF_WAIT_NS;
        if (untilNs < table.get(invocation, InvocationTable.DEADLINE_AT_NS)) {
            table.set(invocation, InvocationTable.RECALL, InvocationTable.BRIEFLY);
            wakeAt(invocation, untilNs);
        }
    }

    /** Handles a brief wait in which no booking ended: decides as if no bookings existed. */
    private void waitedBriefly(final int invocation) {
        final int function = table.get(invocation, InvocationTable.FUNCTION);
        final RejectReason limit = core.limits.blocking(function);
        final boolean isSandboxExpected =
                functions.get(function, FunctionTable.STARTING)
                                + functions.get(function, FunctionTable.BUSY)
                                + functions.get(function, FunctionTable.IDLE)
                                + functions.get(function, FunctionTable.EVICTIONS)
                        > 0;
        if (limit != RejectReason.NONE) {
            rejectAtLimit(invocation, limit, Limits.RETRY_CONCURRENCY_NS);
        } else if (isSandboxExpected
                || core.cpuGate.isHeld(function)
                || core.starts.choice.lacksOnlyStartSlot(function)) {
            final long deadlineNs = table.get(invocation, InvocationTable.DEADLINE_AT_NS);
            table.set(invocation, InvocationTable.RECALL, 0);
            wakeAt(invocation, deadlineNs);
        } else {
            reject(
                    invocation,
                    RejectReason.NO_CAPACITY,
                    Limits.RETRY_CAPACITY_NS,
                    0,
                    functions.get(function, FunctionTable.MEMORY_MB),
                    state.candidates.mostFreeMb(),
                    RejectReason.NONE);
        }
    }

    /** Rejects an invocation whose deadline has passed. */
    void rejectLate(final int invocation) {
        final int function = table.get(invocation, InvocationTable.FUNCTION);
        // Ignore starting sandboxes: a function that hangs on start nearly always has one.
        final int starting =
                state.level.has(LevelRule.HANGING_STARTS_FAIL)
                        ? 0
                        : functions.get(function, FunctionTable.STARTING);
        final boolean isStartFailing =
                functions.get(function, FunctionTable.BACKOFF_NS) > 0
                        && functions.get(function, FunctionTable.IDLE)
                                        + functions.get(function, FunctionTable.BUSY)
                                        + starting
                                == 0;
        if (isStartFailing) {
            rejectFor(
                    invocation,
                    RejectReason.START_FAILED,
                    functions.get(function, FunctionTable.BACKOFF_NS),
                    RejectReason.START_FAILED);
        } else {
            rejectFor(invocation, RejectReason.DEADLINE, 0, core.waitReason.cause(invocation));
        }
    }

    /** Rejects an invocation whose function cannot start, without suggesting a retry. */
    void rejectUnstartable(final int invocation) {
        rejectFor(invocation, RejectReason.START_FAILED, 0, RejectReason.START_FAILED);
    }

    private void rejectFor(
            final int invocation,
            final RejectReason reason,
            final long retryAfterNs,
            final RejectReason cause) {
        reject(
                invocation,
                reason,
                retryAfterNs,
                core.waitReason.owner(invocation, cause),
                core.waitReason.current(invocation, cause),
                core.waitReason.allowed(invocation, cause),
                cause);
    }

    /** Rejects an invocation whose function was deleted. */
    void rejectDeleted(final int invocation) {
        final long functionId = state.functionId(table.get(invocation, InvocationTable.FUNCTION));
        reject(invocation, RejectReason.UNKNOWN_FUNCTION, 0, functionId, 0, 0, RejectReason.NONE);
    }

    /** Rejects an invocation for a concurrency limit, giving the limit's owner, usage and size. */
    void rejectAtLimit(final int invocation, final RejectReason limit, final long retryAfterNs) {
        final int function = table.get(invocation, InvocationTable.FUNCTION);
        reject(
                invocation,
                limit,
                retryAfterNs,
                core.limits.owner(function, limit),
                core.limits.current(function, limit),
                core.limits.allowed(function, limit),
                RejectReason.NONE);
    }

    /** Rejects a waiting invocation with full details. */
    void reject(
            final int invocation,
            final RejectReason reason,
            final long retryAfterNs,
            final long ownerId,
            final long inUse,
            final long allowed,
            final RejectReason cause) {
        assert reason != RejectReason.NONE : "a rejection has a reason";
        final int client = table.get(invocation, InvocationTable.CLIENT);
        if (client != NONE && !table.isTicket(invocation)) {
            core.responses.reject(
                    client,
                    table.get(invocation, InvocationTable.REQUEST_SLOT),
                    reason,
                    retryAfterNs,
                    ownerId,
                    inUse,
                    allowed,
                    cause);
        }
        close(invocation);
    }

    /** Finishes an invocation. {@code token} is 0 if its run certainly never started. */
    void finish(final int invocation, final InvocationState end, final long token) {
        final int client = table.get(invocation, InvocationTable.CLIENT);
        final ClusterTable cell = state.cell;
        if (end == InvocationState.COMPLETED) {
            cell.add(ClusterTable.COMPLETED, 1);
        } else if (end == InvocationState.LOST) {
            cell.add(ClusterTable.LOST, 1);
        }
        if (client != NONE && token != 0 && core.bookings.isBooking(invocation)) {
            finishBooking(invocation, end, Bookings.NOT_KNOWN);
            return;
        }
        if (client != NONE && !table.isTicket(invocation)) {
            core.responses.end(
                    client,
                    table.get(invocation, InvocationTable.REQUEST_SLOT),
                    state.invocationId(invocation),
                    token,
                    end);
        }
        core.observer.ended(invocation, end);
        close(invocation);
    }

    /** Finishes a slot's invocation as LOST. Does nothing if {@code holder} is -1. */
    void lose(final int holder) {
        if (holder != NONE) {
            finish(holder, InvocationState.LOST, table.get(holder, InvocationTable.TOKEN));
        }
    }

    /** Finishes a booking. Its runs are counted separately, from the worker's reports. */
    void finishBooking(final int invocation, final InvocationState end, final long lastRun) {
        final int client = table.get(invocation, InvocationTable.CLIENT);
        if (client != NONE) {
            core.responses.endBooking(
                    client,
                    table.get(invocation, InvocationTable.REQUEST_SLOT),
                    state.invocationId(invocation),
                    table.get(invocation, InvocationTable.TOKEN),
                    end,
                    lastRun);
        }
        core.observer.ended(invocation, end);
        close(invocation);
    }

    /** Frees the record of an invocation, and tells nobody. */
    void close(final int invocation) {
        assert table.isLive(invocation) : "an invocation ends once";
        core.bookings.over(invocation);
        final int client = table.get(invocation, InvocationTable.CLIENT);
        final int function = table.get(invocation, InvocationTable.FUNCTION);
        core.steps.take(1);
        if (table.get(invocation, InvocationTable.STATE) == QUEUED) {
            leaveQueue(invocation);
            if (state.lending.first(function) != NONE) {
                // A ticket can use a free slot and a call an idle seat, which the other could not.
                core.scheduler.mark(function);
            }
        }
        if (table.isTicket(invocation)) {
            final int borrower = table.get(invocation, InvocationTable.BORROWER);
            state.lending.tickets.remove(borrower, invocation);
            state.pools.countTicket(borrower, -1);
        }
        state.deadlines.cancel(DeadlineQueue.INVOCATION, invocation);
        table.free(invocation);
        if (client != NONE) {
            state.clients.add(client, ClientTable.OPEN, -1);
            core.clientSessions.expireIfDone(client);
        }
        core.functionService.retireIfEmpty(function);
    }

    private void wakeAt(final int invocation, final long atNs) {
        state.deadlines.set(DeadlineQueue.INVOCATION, invocation, atNs);
    }
}
