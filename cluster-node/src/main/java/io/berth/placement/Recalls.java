package io.berth.placement;

import static io.berth.placement.state.InvocationTable.QUEUED;
import static io.berth.placement.state.InvocationTable.RECALLED;
import static io.berth.placement.state.InvocationTable.RUNS;
import static io.berth.placement.state.RecordTable.NONE;
import static io.berth.wire.InvokeFlags.MAY_BOOK;

import io.berth.placement.state.CellTable;
import io.berth.placement.state.FunctionTable;
import io.berth.placement.state.IndexList;
import io.berth.placement.state.InvocationTable;
import io.berth.placement.state.OpenBookings;
import io.berth.placement.state.PlacementState;
import io.berth.placement.state.SandboxTable;
import io.berth.placement.state.WorkerTable;
import io.berth.schemas.protocol.RejectReason;
import io.berth.schemas.protocol.WorkerState;

/**
 * Whose booking ends when another call waits for what it holds (rule 47): the oldest whose client
 * keeps at least as many as the other then has; a client that has none gets the oldest of all. One
 * is recalled at a time, and the next when its worker says that the run goes on. The first that
 * ends serves the call, and the other recalls are withdrawn.
 */
final class Recalls {
    /** Waiting calls of a function that are looked at in one go. */
    static final int MAX_WAITING = 64;

    /** Bookings that are looked at for one call. */
    static final int MAX_LOOKED_AT = 64;

    /** Bookings that are recalled for one call. */
    static final int MAX_RECALLED = 16;

    /** Bookings that are recalled in one go. */
    private static final int MAX_AT_ONCE = 16;

    /** A booking lasts so long from its first run, or so long for each busy slot. */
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

    // The call for which a booking is looked for; -1: it does not wait yet.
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

    // ---- who gives way

    /**
     * Recalls bookings for calls that wait for the function, where any hold what they lack.
     *
     * @return whether all were looked at; if not, the function is to be tried again.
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
                // Of a client only a call that may not book may recall its own bookings.
                final boolean mayBook =
                        (invocations.get(waiting, InvocationTable.FLAGS) & MAY_BOOK) != 0;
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
            // Those who have their shares must not hide a newcomer.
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

    /**
     * @return whether a booking gives way.
     */
    private boolean recallFor(final int waiting, final RejectReason limit) {
        seekFor(waiting);
        int booking = find(limit);
        if (booking == NONE
                && limit == RejectReason.NONE
                && core.quotas.awaitsBusy(function)
                && core.demand.missing(function) > 0) {
            booking = find(RejectReason.TENANT_MEMORY);
        }
        if (booking != NONE) {
            recall(booking, waiting);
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
     * @return whether a booking may be recalled for a call that does not wait yet, so that it gets
     *     below the limit or, without one, gets room.
     */
    boolean mayServe(
            final int ofClient, final int ofFunction, final int flags, final RejectReason limit) {
        if (open.size() == 0 || limit == RejectReason.FUNCTION_DISABLED) {
            return false;
        }
        seek(ofClient, ofFunction, flags);
        return (limit == RejectReason.NONE ? findForRoom() : find(limit)) != NONE;
    }

    /** Nothing is recalled for it, or only what ends with a run or is out of reach. */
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
            // What it is to get by the recalls so far is what it gets by this one.
            share--;
        }
    }

    private void seek(final int ofClient, final int ofFunction, final int flags) {
        client = ofClient;
        function = ofFunction;
        isBooker = (flags & MAY_BOOK) != 0;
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

    /** A booking of any version holds a slot of the reservation. */
    private int findInVersions() {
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
                            !sandboxes.isShared(sandbox) && !core.provisioned.isHeld(sandbox);
                    default -> true;
                };
        return isEnough && givesWay(booking);
    }

    private boolean givesWay(final int booking) {
        if (invocations.get(booking, InvocationTable.RECALL) != 0
                || !state.isConnected(workerOf(booking))) {
            return false;
        }
        if (isOf(booking, client, function)) {
            return !isBooker;
        }
        // One that goes for this very call is the one that is looked for.
        final int going = seeker != NONE && open.isAnotherToGo(seeker, booking) ? 1 : 0;
        return share == 0 || open.share(booking) + going > share + 1;
    }

    private boolean isOf(final int booking, final int ofClient, final int ofFunction) {
        return invocations.get(booking, InvocationTable.CLIENT) == ofClient
                && invocations.get(booking, InvocationTable.FUNCTION) == ofFunction;
    }

    /** The oldest on the worker that has most room otherwise, of some looked at. */
    private int findForRoom() {
        final int size = state.candidates.size();
        final int memoryMb = functions.get(function, FunctionTable.MEMORY_MB);
        int candidate = size == 0 ? 0 : (int) (state.cell.get(CellTable.ARRIVAL_COUNTER) % size);
        int best = NONE;
        long bestMb = -1;
        final boolean sparesKept = core.shares.sparesKept(function);
        for (int i = 0; i < size && i < MAX_WORKERS; i++) {
            final int worker = state.candidates.get(candidate);
            final long roomMb =
                    (long) workers.get(worker, WorkerTable.MEMORY_MB)
                            - workers.get(worker, WorkerTable.USED_MB)
                            + workers.get(worker, WorkerTable.IDLE_MB);
            if (roomMb > bestMb
                    && workers.get(worker, WorkerTable.BUSY) > 0
                    && workers.get(worker, WorkerTable.MEMORY_MB) >= memoryMb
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
            // One booking less leaves a shared sandbox where it is.
            final int slot = sandboxes.isShared(sandbox) ? NONE : state.slots.first(sandbox);
            final int booking = slot == NONE ? NONE : state.slots.holder(slot);
            if (booking != NONE
                    && open.isOpen(booking)
                    && !core.provisioned.isHeld(sandbox)
                    && !(sparesKept && core.shares.isKept(sandbox, function))
                    && (oldest == NONE || isOlder(booking, oldest))
                    && givesWay(booking)) {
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

    /** The worker can't be told now: for the call another booking is looked for. */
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

    /**
     * @return how long a booking on the sandbox lasts at least, from its first run.
     */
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

    /** Its worker says that the booking ends with the run that goes on: the next is recalled. */
    void runs(final int booking) {
        if (invocations.get(booking, InvocationTable.RECALL) == RECALLED) {
            invocations.set(booking, InvocationTable.RECALL, RUNS);
            final int waiting = invocations.get(booking, InvocationTable.RECALL_PEER);
            core.scheduler.mark(invocations.get(waiting, InvocationTable.FUNCTION));
        }
    }

    /** The call waits no more, or has got what it was waiting for. */
    void withdraw(final int waiting) {
        int booking = invocations.get(waiting, InvocationTable.RECALL_PEER);
        if (booking != NONE) {
            // Others may have counted on it.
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
                // Other calls of its function and its tenant could not recall it meanwhile.
                final int ofBooking = invocations.get(booking, InvocationTable.FUNCTION);
                core.scheduler.mark(ofBooking);
                core.scheduler.slotBooked(ofBooking);
            }
            booking = next;
        }
    }

    /** The recall of the booking is over, with it or without. */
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

    /** The booking is about to be ended for good, or is over. */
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

    /** The booking is over. */
    void forget(final int booking) {
        if (invocations.get(booking, InvocationTable.RECALL) != 0) {
            final int waiting = invocations.get(booking, InvocationTable.RECALL_PEER);
            unlink(booking, waiting);
            core.scheduler.mark(invocations.get(waiting, InvocationTable.FUNCTION));
        }
        close(booking);
    }

    // ---- what has come free

    /**
     * @return the call for which the holder of the slot is recalled, to be served when it has
     *     ended; -1: none.
     */
    int servedBy(final int slot) {
        final int holder = state.slots.holder(slot);
        return holder != NONE && invocations.get(holder, InvocationTable.RECALL) != 0
                ? invocations.get(holder, InvocationTable.RECALL_PEER)
                : NONE;
    }

    /** The slot for which a booking was recalled is free: the call comes before all others. */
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
                    && !core.starts.choice.fitsAnywhere(ofFunction)) {
                core.starts.takeRoomOf(sandbox, ofFunction);
            }
        }
    }

    /**
     * Counts waiting calls that are about to get a slot of their function by a recall, at most so
     * many.
     */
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

    // ---- for good

    /**
     * Ends bookings of a function that is deleted, switched off, is to have none or has a new
     * version, and the oldest while its limit is exceeded.
     */
    void endUnwanted(final int ofFunction) {
        final boolean isOff =
                functions.get(ofFunction, FunctionTable.DELETED) == 1
                        || core.limits.isDisabled(ofFunction)
                        || !core.bookings.areAllowed(ofFunction);
        int booking = open.ofFunction.first(ofFunction);
        while (booking != NONE) {
            if (!isOff
                    && !core.limits.isExceeded(ofFunction)
                    && !core.sandboxes.isFormer(
                            invocations.get(booking, InvocationTable.SANDBOX))) {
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

    /**
     * What the tenant has not reserved may be less than before: any of its functions may hold too
     * much.
     */
    void poolChanged(final int tenant) {
        if (!open.ofTenant.isEmpty(tenant) && core.limits.isPoolExceeded(tenant)) {
            core.cellPolicy.sweep();
        }
    }

    /** Ends the bookings on a sandbox that must not serve any more. */
    void endOn(final int sandbox) {
        for (int slot = state.slots.first(sandbox); slot != NONE; slot = state.slots.next(slot)) {
            final int booking = state.slots.holder(slot);
            if (booking != NONE && open.isOpen(booking)) {
                core.invocations.revoke(booking);
            }
        }
    }
}
