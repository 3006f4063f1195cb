package io.berth.placement;

import static io.berth.placement.state.InvocationTable.QUEUED;
import static io.berth.placement.state.InvocationTable.RECALLED;
import static io.berth.placement.state.InvocationTable.RUNS;
import static io.berth.placement.state.RecordTable.NONE;

import io.berth.placement.state.ClusterTable;
import io.berth.placement.state.FunctionTable;
import io.berth.placement.state.IndexList;
import io.berth.placement.state.InvocationTable;
import io.berth.placement.state.OpenBookings;
import io.berth.placement.state.PlacementState;
import io.berth.placement.state.SandboxTable;
import io.berth.placement.state.WorkerTable;
import io.berth.schemas.protocol.RejectReason;
import io.berth.schemas.protocol.WorkerState;
import io.berth.wire.InvokeFlags;

/**
 * Recalls bookings (clients' leases on concurrency slots) when other calls wait for their capacity
 * (rule 47). It picks the oldest booking whose client would keep at least as many as the waiting
 * client then has; a client with none gets the oldest of all. If the worker reports that the
 * booking is mid-run, another is recalled too. The first to end serves the call, and the other
 * recalls are withdrawn.
 */
final class Recalls {
    /** The maximum number of a function's waiting calls that one pass examines. */
    static final int MAX_WAITING = 64;

    /** The maximum number of bookings examined for one call. */
    static final int MAX_LOOKED_AT = 64;

    /** The maximum number of bookings recalled for one call. */
    static final int MAX_RECALLED = 16;

    /** The maximum number of bookings recalled in one pass. */
    private static final int MAX_AT_ONCE = 16;

    /** A booking's minimum lifetime: the larger of TURN_NS and TURN_OF_ONE_NS per busy slot. */
    private static final long TURN_NS = 5_000_000L;

    private static final long TURN_OF_ONE_NS = 500_000L;

    private static final int MAX_WORKERS = 16;
    private static final int MAX_SANDBOXES = 32;

    private final PlacementCore core;
    private final PlacementState state;
    private final OpenBookings open;
    private final InvocationTable invocations;
    private final FunctionTable functions;
    private final SandboxTable sandboxes;
    private final WorkerTable workers;

    // The current search: the call that needs a booking. seeker is -1 if it is not queued yet.
    private int client;
    private int function;
    private boolean isBooker;
    private int share;
    private int seeker;

    Recalls(final PlacementCore core) {
        this.core = core;
        this.state = core.state;
        this.open = state.openBookings;
        this.invocations = state.invocations;
        this.functions = state.functions;
        this.sandboxes = state.sandboxes;
        this.workers = state.workers;
    }

    // ---- choosing a booking to recall

    /**
     * Recalls bookings that hold the capacity for which the function's calls are waiting. Returns
     * false if the pass reached its limit, so that the function must be tried again.
     */
    boolean lookFor(final int ofFunction) {
        if (open.size() == 0) {
            return true;
        }
        final RejectReason limit = core.limits.blocking(ofFunction);
        if (limit == RejectReason.FUNCTION_DISABLED) {
            return true;
        }
        int inVain = Integer.MIN_VALUE;
        int looked = 0;
        int recalled = 0;
        for (final IndexList queue : state.queues) {
            int waiting = queue.first(ofFunction);
            while (waiting != NONE && looked < MAX_WAITING && recalled < MAX_AT_ONCE) {
                // A call may recall its own client's bookings only if it cannot use a booking.
                final boolean mayBook =
                        (invocations.get(waiting, InvocationTable.FLAGS)
                                        & InvokeFlags.TAKES_BOOKING)
                                != 0;
                final int seekers =
                        2 * invocations.get(waiting, InvocationTable.CLIENT) + (mayBook ? 1 : 0);
                if (seekers != inVain && isSearching(waiting)) {
                    if (recallFor(waiting, limit)) {
                        recalled++;
                    } else {
                        inVain = seekers;
                    }
                }
                looked++;
                waiting = queue.next(waiting);
            }
            // Clients that already have their share must not hide a newcomer at the queue's end.
            if (waiting != NONE
                    && recalled == 0
                    && inVain != Integer.MIN_VALUE
                    && isSearching(queue.last(ofFunction))) {
                recallFor(queue.last(ofFunction), limit);
            }
        }
        core.steps.takeNodes(looked);
        return recalled < MAX_AT_ONCE;
    }

    /** Recalls one booking for the waiting call. Returns false if none qualifies. */
    private boolean recallFor(final int waiting, final RejectReason limit) {
        seekFor(waiting);
        int booking = find(limit);
        if (booking == NONE
                && limit == RejectReason.NONE
                && core.quotas.awaitsBusy(function)
                && core.starts.missing(function) > 0) {
            booking = find(RejectReason.TENANT_MEMORY);
        }
        if (booking != NONE) {
            recall(booking, waiting);
            if (limit == RejectReason.NONE
                    && invocations.get(booking, InvocationTable.FUNCTION) == function) {
                core.standing.onRecall(booking);
            }
        }
        return booking != NONE;
    }

    /** Recalls a booking on a worker that would have room for the function without it. */
    void makeRoom(final int forFunction) {
        if (open.size() == 0 || functions.get(forFunction, FunctionTable.EVICTIONS) > 0) {
            return;
        }
        int looked = 0;
        for (final IndexList queue : state.queues) {
            int waiting = queue.first(forFunction);
            while (waiting != NONE && looked < MAX_WAITING) {
                if (isSearching(waiting)) {
                    seekFor(waiting);
                    final int booking = findForRoom();
                    if (booking != NONE) {
                        recall(booking, waiting);
                    }
                    return;
                }
                looked++;
                waiting = queue.next(waiting);
            }
        }
    }

    /**
     * Whether a recall could serve a call that is not queued yet, by freeing a slot under {@code
     * limit} or, if the limit is NONE, memory on a worker.
     */
    boolean mayServe(
            final int ofClient, final int ofFunction, final int flags, final RejectReason limit) {
        if (open.size() == 0 || limit == RejectReason.FUNCTION_DISABLED) {
            return false;
        }
        seek(ofClient, ofFunction, flags);
        return (limit == RejectReason.NONE ? findForRoom() : find(limit)) != NONE;
    }

    /** Whether the call needs a recall: it has none, or its latest is mid-run or unreachable. */
    private boolean isSearching(final int waiting) {
        int booking = invocations.get(waiting, InvocationTable.RECALL_PEER);
        if (booking == NONE) {
            return true;
        }
        if (invocations.get(booking, InvocationTable.RECALL) != RUNS
                && state.isConnected(workerOf(booking))) {
            return false;
        }
        int recalled = 0;
        while (booking != NONE) {
            recalled++;
            booking = invocations.get(booking, InvocationTable.NEXT_RECALL);
        }
        return recalled < MAX_RECALLED;
    }

    private void seekFor(final int call) {
        seek(
                invocations.get(call, InvocationTable.CLIENT),
                invocations.get(call, InvocationTable.FUNCTION),
                invocations.get(call, InvocationTable.FLAGS));
        seeker = call;
        if (invocations.get(call, InvocationTable.RECALL_PEER) != NONE) {
            // The share already counts the one slot that the earlier recalls will yield.
            share--;
        }
    }

    private void seek(final int ofClient, final int ofFunction, final int flags) {
        client = ofClient;
        function = ofFunction;
        isBooker = (flags & InvokeFlags.TAKES_BOOKING) != 0;
        seeker = NONE;
        share = open.share(ofClient, ofFunction);
    }

    private int find(final RejectReason limit) {
        final boolean isOfTenant =
                limit == RejectReason.TENANT_CONCURRENCY
                        || limit == RejectReason.TENANT_MEMORY
                        || limit == RejectReason.UNRESERVED_CONCURRENCY;
        if (isOfTenant) {
            return findIn(open.ofTenant, functions.get(function, FunctionTable.TENANT), limit);
        }
        return limit == RejectReason.FUNCTION_CONCURRENCY
                ? findInVersions()
                : findIn(open.ofFunction, function, limit);
    }

    /**
     * Finds the oldest recallable booking of any version, as all share the reserved concurrency.
     */
    private int findInVersions() {
        if (functions.isPartition(function)) {
            return findInPartitions();
        }
        int oldest = NONE;
        for (int v = functions.baseOf(function); v != NONE; v = functions.nextVersion(v)) {
            core.steps.takeNodes(functions.isVersion(v) ? 1 : 0);
            final int booking = findIn(open.ofFunction, v, RejectReason.FUNCTION_CONCURRENCY);
            if (booking != NONE && (oldest == NONE || isOlder(booking, oldest))) {
                oldest = booking;
            }
        }
        return oldest;
    }

    private int findInPartitions() {
        int booking = NONE;
        int one = state.partitions.nextBooked(functions.baseOf(function));
        for (int i = 0; i < MAX_LOOKED_AT && one != NONE && booking == NONE; i++) {
            core.steps.takeNodes(1);
            booking = findIn(open.ofFunction, one, RejectReason.FUNCTION_CONCURRENCY);
            one = state.partitions.nextBooked(one);
        }
        return booking;
    }

    private int findIn(final IndexList all, final int owner, final RejectReason limit) {
        int booking = all.first(owner);
        int looked = 0;
        while (booking != NONE && looked < MAX_LOOKED_AT && !isOfUse(booking, limit)) {
            looked++;
            booking = all.next(booking);
        }
        core.steps.takeNodes(looked);
        return looked < MAX_LOOKED_AT ? booking : NONE;
    }

    private boolean isOfUse(final int booking, final RejectReason limit) {
        final int sandbox = invocations.get(booking, InvocationTable.SANDBOX);
        final boolean isEnough =
                switch (limit) {
                    case NONE ->
                            state.isInUse(sandboxes.get(sandbox, SandboxTable.WORKER))
                                    && !core.sandboxes.isStale(sandbox);
                    case UNRESERVED_CONCURRENCY ->
                            !core.limits.isReserved(
                                    invocations.get(booking, InvocationTable.FUNCTION));

                    case TENANT_MEMORY ->
                            !sandboxes.isShared(sandbox)
                                    && !state.seats.isSeat(sandbox)
                                    && !core.provisioned.isHeld(sandbox);
                    default -> true;
                };
        return isEnough && givesWay(booking, limit != RejectReason.NONE);
    }

    /** {@code isNeeded} means that the call cannot have a new sandbox instead. */
    private boolean givesWay(final int booking, final boolean isNeeded) {
        if (invocations.get(booking, InvocationTable.RECALL) != 0
                || !state.isConnected(workerOf(booking))) {
            return false;
        }
        if (isOf(booking, client, function)) {
            return !isBooker;
        }
        // Do not count a booking already recalled for this call: only one of them will end.
        final int going = seeker != NONE && open.isAnotherToGo(seeker, booking) ? 1 : 0;
        return share == 0
                || open.share(booking) + going > share + 1
                || isNeeded && core.standing.isMostlyIdle(booking);
    }

    private boolean isOf(final int booking, final int ofClient, final int ofFunction) {
        return invocations.get(booking, InvocationTable.CLIENT) == ofClient
                && invocations.get(booking, InvocationTable.FUNCTION) == ofFunction;
    }

    /**
     * Samples some workers and returns the oldest recallable booking on the one with most memory.
     */
    private int findForRoom() {
        final int size = state.candidates.size();
        final int memoryMb = functions.get(function, FunctionTable.MEMORY_MB);
        int candidate = size == 0 ? 0 : (int) (state.cell.get(ClusterTable.ARRIVAL_COUNTER) % size);
        int best = NONE;
        long bestMb = -1;
        final boolean sparesKept = core.shares.sparesKept(function);
        for (int i = 0; i < size && i < MAX_WORKERS; i++) {
            final int worker = state.candidates.get(candidate);
            final long roomMb = workers.freeMb(worker) + workers.get(worker, WorkerTable.IDLE_MB);
            if (roomMb > bestMb
                    && workers.get(worker, WorkerTable.BUSY) > 0
                    && workers.largestMb(worker) >= memoryMb
                    && core.eviction.mayServe(worker, function)) {
                final int oldest = oldestOn(worker, sparesKept);
                best = oldest == NONE ? best : oldest;
                bestMb = oldest == NONE ? bestMb : roomMb;
            }
            candidate = candidate + 1 == size ? 0 : candidate + 1;
        }
        return best;
    }

    private int oldestOn(final int worker, final boolean sparesKept) {
        int oldest = NONE;
        int sandbox = state.workerSandboxes.first(worker);
        for (int i = 0; i < MAX_SANDBOXES && sandbox != NONE; i++) {
            // Recalling one booking of a shared sandbox would not free its memory.
            final int slot = sandboxes.isShared(sandbox) ? NONE : state.slots.first(sandbox);
            final int booking = slot == NONE ? NONE : state.slots.holder(slot);
            if (booking != NONE
                    && open.isOpen(booking)
                    && !core.provisioned.isHeld(sandbox)
                    && !state.seats.isSeat(sandbox)
                    && !(sparesKept && core.shares.isKept(sandbox, function))
                    && (oldest == NONE || isOlder(booking, oldest))
                    && givesWay(booking, true)) {
                oldest = booking;
            }
            sandbox = state.workerSandboxes.next(sandbox);
        }
        core.steps.takeNodes(MAX_SANDBOXES);
        return oldest;
    }

    private boolean isOlder(final int a, final int b) {
        return invocations.get(a, InvocationTable.TOKEN)
                < invocations.get(b, InvocationTable.TOKEN);
    }

    private int workerOf(final int booking) {
        return sandboxes.get(
                invocations.get(booking, InvocationTable.SANDBOX), SandboxTable.WORKER);
    }

    // ---- recalls

    /** The sandbox's worker is unreachable, so calls that await its recalls must search again. */
    void outOfReach(final int sandbox) {
        for (int slot = state.slots.first(sandbox); slot != NONE; slot = state.slots.next(slot)) {
            final int waiting = servedBy(slot);
            if (waiting != NONE) {
                core.scheduler.mark(invocations.get(waiting, InvocationTable.FUNCTION));
            }
        }
    }

    private void recall(final int booking, final int call) {
        if (!open.isAnotherToGo(call, booking)) {
            open.loses(booking);
        }
        open.recalledChanged(1);
        final int before = invocations.get(call, InvocationTable.RECALL_PEER);
        if (before == NONE) {
            open.gains(call);
        }
        invocations.set(booking, InvocationTable.RECALL, RECALLED);
        invocations.set(booking, InvocationTable.RECALL_PEER, call);
        invocations.set(booking, InvocationTable.NEXT_RECALL, before);
        invocations.set(call, InvocationTable.RECALL_PEER, booking);
        core.invocations.command(booking, WorkerCommands.RECALL);
        core.invocations.stopUnlessEnded(
                booking, turnNs(invocations.get(booking, InvocationTable.SANDBOX)));
    }

    /** Returns the minimum lifetime of a booking on this sandbox, counted from its first run. */
    long turnNs(final int sandbox) {
        if (sandbox == NONE) {
            return TURN_NS;
        }
        final int busy =
                functions.get(
                        sandboxes.get(sandbox, SandboxTable.FUNCTION),
                        sandboxes.isShared(sandbox) ? FunctionTable.IN_FLIGHT : FunctionTable.BUSY);
        final long shareNs = busy * TURN_OF_ONE_NS;
        return shareNs < TURN_NS ? TURN_NS : shareNs;
    }

    /** The worker reports that the recalled booking is mid-run, so another one is recalled too. */
    void runs(final int booking) {
        if (invocations.get(booking, InvocationTable.RECALL) == RECALLED) {
            invocations.set(booking, InvocationTable.RECALL, RUNS);
            final int waiting = invocations.get(booking, InvocationTable.RECALL_PEER);
            core.scheduler.mark(invocations.get(waiting, InvocationTable.FUNCTION));
        }
    }

    /** Withdraws the recalls for a call that has been served or is no longer waiting. */
    void withdraw(final int waiting) {
        int booking = invocations.get(waiting, InvocationTable.RECALL_PEER);
        if (booking != NONE) {
            // Other waiting calls may have relied on these recalls.
            core.scheduler.mark(invocations.get(waiting, InvocationTable.FUNCTION));
        }
        while (booking != NONE) {
            final int next = invocations.get(booking, InvocationTable.NEXT_RECALL);
            unlink(booking, waiting);
            if (open.isOpen(booking)
                    && workers.get(workerOf(booking), WorkerTable.STATE)
                            != WorkerState.DEAD.value()) {
                core.invocations.command(booking, WorkerCommands.KEEP);
                core.bookings.goesOn(booking);
                // Other calls of its function and tenant may now recall this booking.
                final int ofBooking = invocations.get(booking, InvocationTable.FUNCTION);
                core.scheduler.mark(ofBooking);
                core.scheduler.slotBooked(ofBooking);
            }
            booking = next;
        }
    }

    /**
     * Removes the booking from the call's list of recalls, whether or not the booking has ended.
     */
    private void unlink(final int booking, final int waiting) {
        final int next = invocations.get(booking, InvocationTable.NEXT_RECALL);
        int before = invocations.get(waiting, InvocationTable.RECALL_PEER);
        if (before == booking) {
            invocations.set(waiting, InvocationTable.RECALL_PEER, next);
            if (next == NONE) {
                open.loses(waiting);
            }
        } else {
            while (invocations.get(before, InvocationTable.NEXT_RECALL) != booking) {
                before = invocations.get(before, InvocationTable.NEXT_RECALL);
            }
            invocations.set(before, InvocationTable.NEXT_RECALL, next);
        }
        open.recalledChanged(-1);
        invocations.set(booking, InvocationTable.RECALL, 0);
        invocations.set(booking, InvocationTable.RECALL_PEER, NONE);
        invocations.set(booking, InvocationTable.NEXT_RECALL, NONE);
        if (open.isOpen(booking) && !open.isAnotherToGo(waiting, booking)) {
            open.gains(booking);
        }
    }

    /** Removes a booking that is being revoked, or has ended, from the open bookings. */
    void close(final int booking) {
        if (open.isOpen(booking)) {
            if (invocations.get(booking, InvocationTable.RECALL) == 0
                    || open.isAnotherToGo(
                            invocations.get(booking, InvocationTable.RECALL_PEER), booking)) {
                open.loses(booking);
            }
            open.remove(booking);
        }
    }

    /** Drops an ended booking and its recall, and reschedules the call that waited for it. */
    void forget(final int booking) {
        if (invocations.get(booking, InvocationTable.RECALL) != 0) {
            final int waiting = invocations.get(booking, InvocationTable.RECALL_PEER);
            unlink(booking, waiting);
            core.scheduler.mark(invocations.get(waiting, InvocationTable.FUNCTION));
        }
        close(booking);
    }

    // ---- serving calls from freed slots

    /** Returns the call for which this slot's booking was recalled, or -1 if there is none. */
    int servedBy(final int slot) {
        final int holder = state.slots.holder(slot);
        return holder != NONE && invocations.get(holder, InvocationTable.RECALL) != 0
                ? invocations.get(holder, InvocationTable.RECALL_PEER)
                : NONE;
    }

    /** Gives a slot that a recall has freed to the call that asked for it, ahead of all others. */
    void serve(final int waiting, final int sandbox) {
        if (waiting == NONE || invocations.get(waiting, InvocationTable.STATE) != QUEUED) {
            return;
        }
        final int ofFunction = invocations.get(waiting, InvocationTable.FUNCTION);
        if (!core.scheduler.grantRecalled(waiting)) {
            withdraw(waiting);
            core.scheduler.mark(ofFunction);
            if (sandboxes.isLive(sandbox)
                    && core.limits.mayTakeSlot(ofFunction)
                    && !functions.hasServers(ofFunction)
                    && !state.seats.isSeat(sandbox)
                    && !core.starts.choice.fitsAnywhere(ofFunction)) {
                core.starts.takeRoomOf(sandbox, ofFunction);
            }
        }
    }

    /** Counts the waiting calls that a recall is about to serve, up to {@code most}. */
    long expected(final int ofFunction, final long most) {
        if (!open.areRecalled()) {
            return 0;
        }
        long expected = 0;
        int looked = 0;
        for (final IndexList queue : state.queues) {
            int waiting = queue.first(ofFunction);
            while (waiting != NONE && looked < MAX_WAITING && expected < most) {
                final int booking = invocations.get(waiting, InvocationTable.RECALL_PEER);
                if (booking != NONE
                        && invocations.get(booking, InvocationTable.RECALL) == RECALLED
                        && invocations.get(booking, InvocationTable.FUNCTION) == ofFunction
                        && state.isInUse(workerOf(booking))) {
                    expected++;
                }
                looked++;
                waiting = queue.next(waiting);
            }
        }
        return expected;
    }

    // ---- revoking bookings

    /**
     * Revokes the bookings of a function that is deleted, disabled, redeployed, shared or no longer
     * allows bookings. If the function exceeds its limit, revokes the oldest until it no longer
     * does.
     */
    void endUnwanted(final int ofFunction) {
        core.loans.endUnwanted(ofFunction);
        final boolean isOff =
                functions.get(ofFunction, FunctionTable.DELETED) == 1
                        || core.limits.isDisabled(ofFunction)
                        || state.pools.isShared(ofFunction)
                        || !core.bookings.areAllowed(ofFunction);
        int booking = open.ofFunction.first(ofFunction);
        while (booking != NONE) {
            if (!isOff
                    && !core.limits.isExceeded(ofFunction)
                    && (core.handovers.isUnderWay(ofFunction)
                            || !core.sandboxes.isFormer(
                                    invocations.get(booking, InvocationTable.SANDBOX)))) {
                return;
            }
            if (!core.steps.areLeft()) {
                core.scheduler.wakeAt(ofFunction, state.nowNs() + 1);
                return;
            }
            core.invocations.revoke(booking);
            booking = open.ofFunction.first(ofFunction);
        }
    }

    /** Rechecks all functions if the tenant's unreserved concurrency has shrunk below its usage. */
    void poolChanged(final int tenant) {
        if (!open.ofTenant.isEmpty(tenant) && core.limits.isPoolExceeded(tenant)) {
            core.cellPolicy.sweep();
        }
    }

    /** Revokes the bookings on a sandbox that must not serve any more calls. */
    void endOn(final int sandbox) {
        for (int slot = state.slots.first(sandbox); slot != NONE; slot = state.slots.next(slot)) {
            final int booking = state.slots.holder(slot);
            if (booking != NONE && open.isOpen(booking)) {
                core.invocations.revoke(booking);
            }
        }
    }
}
