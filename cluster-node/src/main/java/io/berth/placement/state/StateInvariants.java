package io.berth.placement.state;

import static io.berth.placement.state.PlacementState.CELL;
import static io.berth.placement.state.RecordTable.NONE;
import static io.berth.placement.state.RecordTable.NO_SESSION;

import io.berth.schemas.protocol.WorkerState;

/**
 * Checks counts, lists, deadlines and indexes against a full recount of the tables. It walks the
 * whole state, so only tests and the simulation use it.
 */
public final class StateInvariants {
    private final PlacementState state;
    private final SandboxTable sandboxes;
    private final FunctionTable functions;
    private final WorkerTable workers;
    private final InvocationTable invocations;
    private final ClientTable clients;
    private final ClusterTable cell;

    private StateInvariants(final PlacementState state) {
        this.state = state;
        sandboxes = state.sandboxes;
        functions = state.functions;
        workers = state.workers;
        invocations = state.invocations;
        clients = state.clients;
        cell = state.cell;
    }

    /** Returns a one-line description of the first violation, or null if there is none. */
    public static String check(final PlacementState state) {
        try {
            new StateInvariants(state).checkAll();
            return null;
        } catch (final Violation violation) {
            return violation.getMessage();
        }
    }

    private static final class Violation extends RuntimeException {

        Violation(final String message) {
            super(message);
        }
    }

    static void equal(final String what, final int index, final long expected, final long actual) {
        if (expected != actual) {
            throw new Violation(
                    what + " (index " + index + ") is " + actual + ", but should be " + expected);
        }
    }

    /** Asserts that a record's column equals the recounted value. */
    static void equal(
            final String what,
            final RecordTable table,
            final int index,
            final Column column,
            final long expected) {
        equal(what, index, expected, column.in(table.word(index, column)));
    }

    static void holds(final boolean condition, final String what, final int index) {
        if (!condition) {
            throw new Violation(what + ": " + index);
        }
    }

    private void checkAll() {
        checkTables();
        checkSandboxes();
        new SlotInvariants(state).check();
        checkFunctions();
        checkTenants();
        state.versions.check();
        state.partitions.check();
        state.seats.check();
        state.lending.check();
        state.pools.check();
        new WorkerInvariants(state).check();
        checkInvocations();
        checkClients();
        checkLists();
        checkDeadlines();
        new KeepInvariants(state).check();
    }

    // ---- tables

    private void checkTables() {
        for (int t = 0; t < state.tables.size(); t++) {
            final RecordTable table = state.tables.get(t);
            int live = 0;
            int retired = 0;
            for (int i = 0; i < table.highWater(); i++) {
                live += table.isLive(i) ? 1 : 0;
                retired += table.isRetired(i) ? 1 : 0;
            }
            int free = 0;
            for (int i = table.firstFree(); i != NONE; i = table.nextFree(i)) {
                holds(!table.isLive(i), "a free record is in use, table " + t, i);
                free++;
            }
            equal("size of table", t, live, table.size());
            equal("high-water mark of table", t, live + retired + free, table.highWater());
            holds(table.highWater() <= table.capacity(), "a table exceeds its capacity", t);
        }
    }

    // ---- sandboxes

    private void checkSandboxes() {
        for (int i = 0; i < sandboxes.highWater(); i++) {
            if (sandboxes.isLive(i)) {
                checkSandbox(i);
            }
        }
    }

    private void checkSandbox(final int i) {
        final int current = sandboxes.get(i, SandboxTable.STATE);
        final int worker = sandboxes.get(i, SandboxTable.WORKER);

        final boolean isHeld = sandboxes.get(i, SandboxTable.HELD) == 1;
        holds(workers.isLive(worker), "a sandbox's worker no longer exists", i);
        holds(
                functions.isLive(sandboxes.get(i, SandboxTable.FUNCTION)),
                "a sandbox's function no longer exists",
                i);
        holds(
                current >= SandboxTable.STARTING && current <= SandboxTable.STUCK,
                "a sandbox has an invalid state",
                i);

        if (current == SandboxTable.BUSY) {
            holds(isHeld, "a BUSY sandbox without a holder", i);
        }
        if (current == SandboxTable.STARTING || current == SandboxTable.IDLE) {
            holds(!isHeld, "a free sandbox with a holder", i);
        }

        if (current == SandboxTable.LOST) {
            holds(
                    workers.get(worker, WorkerTable.STATE) == WorkerState.DEAD.value(),
                    "a sandbox is LOST on a live worker",
                    i);
            holds(
                    isHeld && state.deadlines.isSet(DeadlineQueue.SANDBOX, i),
                    "a LOST sandbox has no expiry",
                    i);
        }
        if (current == SandboxTable.STARTING || current == SandboxTable.IDLE) {
            holds(state.deadlines.isSet(DeadlineQueue.SANDBOX, i), "a sandbox has no expiry", i);
        }
        if (current == SandboxTable.IDLE && sandboxes.get(i, SandboxTable.POOLED) == 0) {
            holds(
                    !state.isActive(worker) || workers.get(worker, WorkerTable.SWEEP) != 0,
                    "an idle sandbox is in no pool",
                    i);
        }
    }

    // ---- functions, tenants

    private void checkFunctions() {
        final int[][] counts = new int[7][functions.highWater()];
        for (int i = 0; i < sandboxes.highWater(); i++) {
            if (sandboxes.isLive(i)) {
                final int function = sandboxes.get(i, SandboxTable.FUNCTION);
                counts[sandboxes.get(i, SandboxTable.STATE)][function]++;
                counts[0][function] += state.slots.held(i);
            }
        }
        final int[] queued = new int[functions.highWater()];
        for (int i = 0; i < invocations.highWater(); i++) {
            if (invocations.isLive(i)
                    && invocations.get(i, InvocationTable.STATE) == InvocationTable.QUEUED) {
                queued[invocations.get(i, InvocationTable.FUNCTION)]++;
            }
        }
        for (int f = 0; f < functions.highWater(); f++) {
            if (functions.isLive(f)) {
                counts[0][f] += state.lending.lent(f);
                equal("inFlight of function", functions, f, FunctionTable.IN_FLIGHT, counts[0][f]);
                equal(
                        "starting sandboxes of function",
                        functions,
                        f,
                        FunctionTable.STARTING,
                        counts[SandboxTable.STARTING][f]);
                equal(
                        "idle sandboxes of function",
                        functions,
                        f,
                        FunctionTable.IDLE,
                        counts[SandboxTable.IDLE][f]);
                equal(
                        "busy sandboxes of function",
                        functions,
                        f,
                        FunctionTable.BUSY,
                        counts[SandboxTable.BUSY][f]);
                int all = 0;
                for (int s = SandboxTable.STARTING; s <= SandboxTable.STUCK; s++) {
                    all += counts[s][f];
                }
                equal("sandboxes of function", functions, f, FunctionTable.SANDBOXES, all);
                equal("queued calls of function", functions, f, FunctionTable.QUEUED, queued[f]);
                checkFunctionLists(f);
                checkFunctionName(f);
            }
        }
        equal("slots held in the cluster", 0, sum(counts[0]), cell.get(ClusterTable.IN_FLIGHT));
        equal("calls queued in the cluster", 0, sum(queued), cell.get(ClusterTable.QUEUED));
    }

    private static int sum(final int[] values) {
        int sum = 0;
        for (final int value : values) {
            sum += value;
        }
        return sum;
    }

    private void checkFunctionName(final int f) {
        final String key =
                PlacementState.functionKey(
                        functions.get(f, FunctionTable.TENANT),
                        functions.get(f, FunctionTable.NAME));
        if (functions.get(f, FunctionTable.DELETED) == 0 && !functions.isPartition(f)) {
            equal("name index entry of function", f, f, state.functionsByName.getValue(key));
        } else {
            holds(
                    state.functionsByName.getValue(key) != f,
                    "a deleted function is still in the name index",
                    f);
        }
    }

    private void checkFunctionLists(final int f) {
        int queued = 0;
        for (int priority = 0; priority < PlacementState.PRIORITIES; priority++) {
            final IndexList queue = state.queues[priority];
            for (int i = queue.first(f); i != NONE; i = queue.next(i)) {
                holds(
                        invocations.get(i, InvocationTable.PRIORITY) == priority,
                        "an invocation is queued under the wrong priority",
                        i);
                holds(
                        invocations.get(i, InvocationTable.STATE) == InvocationTable.QUEUED,
                        "an invocation is in a queue but not QUEUED",
                        i);
                holds(
                        invocations.get(i, InvocationTable.FUNCTION) == f,
                        "an invocation is in another function's queue",
                        i);
                queued++;
            }
        }
        equal("length of the queue of function", functions, f, FunctionTable.QUEUED, queued);
        for (int s = state.pool.first(f); s != NONE; s = state.pool.next(s)) {
            final boolean belongs =
                    sandboxes.isLive(s)
                            && sandboxes.get(s, SandboxTable.FUNCTION) == f
                            && sandboxes.get(s, SandboxTable.STATE) == SandboxTable.IDLE
                            && sandboxes.get(s, SandboxTable.POOLED) == 1;
            holds(belongs, "a sandbox in the warm pool is not idle", s);
        }
        for (int s = state.leaving.first(f); s != NONE; s = state.leaving.next(s)) {
            final boolean belongs =
                    sandboxes.isLive(s)
                            && sandboxes.get(s, SandboxTable.FUNCTION) == f
                            && sandboxes.get(s, SandboxTable.STATE) == SandboxTable.IDLE
                            && sandboxes.get(s, SandboxTable.POOLED) == SandboxTable.LEAVING;
            holds(belongs, "a sandbox awaiting replacement is not idle", s);
        }
        int busy = 0;
        for (int s = state.busy.first(f); s != NONE; s = state.busy.next(s)) {
            holds(
                    sandboxes.get(s, SandboxTable.STATE) == SandboxTable.BUSY,
                    "a sandbox in the busy list is not BUSY",
                    s);
            busy++;
        }
        equal("length of the busy list of function", functions, f, FunctionTable.BUSY, busy);
    }

    private void checkTenants() {
        final int[] inFlight = new int[state.tenants.highWater()];
        final int[] queued = new int[inFlight.length];
        final int[] reservedInFlight = new int[inFlight.length];
        final long[] reserved = new long[inFlight.length];
        for (int f = 0; f < functions.highWater(); f++) {
            if (functions.isLive(f)) {
                final int tenant = functions.get(f, FunctionTable.TENANT);
                inFlight[tenant] += functions.get(f, FunctionTable.IN_FLIGHT);
                queued[tenant] += functions.get(f, FunctionTable.QUEUED);
                if (functions.isReserved(f)) {
                    reserved[tenant] +=
                            functions.isVersion(f)
                                    ? 0
                                    : functions.get(f, FunctionTable.RESERVED_CONCURRENCY);
                    reservedInFlight[tenant] += functions.get(f, FunctionTable.IN_FLIGHT);
                }
                checkScaleUp(f);
            }
        }
        for (int t = 0; t < inFlight.length; t++) {
            if (state.tenants.isLive(t)) {
                equal("inFlight of tenant", state.tenants, t, TenantTable.IN_FLIGHT, inFlight[t]);
                equal("queued calls of tenant", state.tenants, t, TenantTable.QUEUED, queued[t]);
                equal(
                        "reserved concurrency of tenant",
                        state.tenants,
                        t,
                        TenantTable.RESERVED,
                        reserved[t]);
                equal(
                        "reservedInFlight of tenant",
                        state.tenants,
                        t,
                        TenantTable.RESERVED_IN_FLIGHT,
                        reservedInFlight[t]);
                equal(
                        "name index entry of tenant",
                        t,
                        t,
                        state.tenantsByName.getValue(state.tenants.get(t, TenantTable.NAME)));
            }
        }
    }

    /** The level lies between empty and full for the size and period in force. */
    private void checkScaleUp(final int f) {
        final int own = functions.get(f, FunctionTable.SCALE_UP_SIZE);
        final long full =
                TokenBucket.full(
                        own > 0 ? own : state.policy.scaleUpSize(), state.policy.scaleUpPeriodNs());
        holds(
                functions.get(f, FunctionTable.SCALE_UP_LEVEL) >= 0
                        && functions.get(f, FunctionTable.SCALE_UP_LEVEL) <= full,
                "a function's scale-up bucket level is out of range",
                f);
        holds(
                functions.get(f, FunctionTable.SCALE_UP_AT_NS) <= state.nowNs(),
                "a function's scale-up bucket has a future timestamp",
                f);
        holds(
                (functions.get(f, FunctionTable.FAILED_STARTS) == 0)
                        == (functions.get(f, FunctionTable.LAST_FAILED_WORKER) == NONE),
                "a function's failed starts and last failed worker disagree",
                f);
    }

    // ---- invocations, clients

    private void checkInvocations() {
        for (int i = 0; i < invocations.highWater(); i++) {
            if (invocations.isLive(i)) {
                checkInvocation(i);
            }
        }
    }

    private void checkInvocation(final int i) {
        final int current = invocations.get(i, InvocationTable.STATE);
        final int client = invocations.get(i, InvocationTable.CLIENT);
        if (current == InvocationTable.QUEUED) {
            holds(
                    state.deadlines.isSet(DeadlineQueue.INVOCATION, i),
                    "a waiting invocation without a deadline",
                    i);
            holds(client != NONE, "a queued invocation has no client", i);
        } else {
            holds(
                    current == InvocationTable.PLACED,
                    "an open invocation that is neither QUEUED nor PLACED",
                    i);
            final int sandbox = invocations.get(i, InvocationTable.SANDBOX);
            holds(sandboxes.isLive(sandbox), "an invocation's sandbox no longer exists", i);
            holds(
                    state.slots.isHeld(invocations.slot(i))
                            && state.slots.holder(invocations.slot(i)) == i,
                    "a placed invocation is not its slot's holder",
                    i);
        }
        if (invocations.isTicket(i)) {
            holds(clients.isLive(client), "a ticket's client no longer exists", i);
        } else if (client != NONE) {
            final int slot = invocations.get(i, InvocationTable.REQUEST_SLOT);
            holds(clients.isLive(client), "an invocation's client no longer exists", i);
            holds(
                    state.requestSlots.get(slot, RequestSlotTable.STATE) == RequestSlotTable.OPEN,
                    "an open invocation's request has ended",
                    i);
            holds(
                    state.requestSlots.get(slot, RequestSlotTable.INVOCATION) == i,
                    "an invocation's request slot refers to another invocation",
                    i);
        }
    }

    private void checkClients() {
        for (int c = 0; c < clients.highWater(); c++) {
            if (clients.isLive(c)) {
                checkClient(c);
            }
        }
    }

    private void checkClient(final int c) {
        int open = 0;
        for (int i = 0; i < clients.get(c, ClientTable.SLOT_COUNT); i++) {
            final int slot = clients.get(c, ClientTable.SLOT_BASE) + i;
            holds(state.requestSlots.isLive(slot), "request slot of a client is not in use", slot);
            if (state.requestSlots.get(slot, RequestSlotTable.STATE) == RequestSlotTable.OPEN) {
                final int invocation = state.requestSlots.get(slot, RequestSlotTable.INVOCATION);
                holds(
                        invocations.isLive(invocation),
                        "an open request slot has no invocation",
                        slot);
                holds(
                        invocations.get(invocation, InvocationTable.CLIENT) == c,
                        "a request slot refers to another client's invocation",
                        slot);
                open++;
            }
        }
        for (int b = 0; b < state.borrowers.highWater(); b++) {
            final int ticket = state.borrowers.isLive(b) ? state.lending.tickets.first(b) : NONE;
            if (ticket != NONE && invocations.get(ticket, InvocationTable.CLIENT) == c) {
                open += state.borrowers.get(b, BorrowerTable.TICKETS);
            }
        }
        equal("open requests of client", clients, c, ClientTable.OPEN, open);
        final boolean hasSession = clients.get(c, ClientTable.SESSION_ID) != NO_SESSION;
        if (hasSession) {
            final long peer = ((long) c << 1) | PlacementState.CLIENT;
            equal(
                    "peer of the session of client",
                    c,
                    peer,
                    state.peers.get(clients.get(c, ClientTable.SESSION_ID)));
            holds(clients.get(c, ClientTable.LEAVING) == 0, "a leaving client with a session", c);
        } else {
            final boolean ends =
                    state.deadlines.isSet(DeadlineQueue.CLIENT, c)
                            || clients.get(c, ClientTable.SWEEPING) == 1
                            || clients.get(c, ClientTable.OPEN) > 0;
            holds(ends, "a client has no session, grace period or open request", c);
        }
    }

    // ---- lists, deadlines

    private void checkLists() {
        new WaitingInvariants(state).check();
        new BookingInvariants(state).check();
        state.standing.check();
        LoadInvariants.check(state);
        TenantInvariants.check(state);
        for (int w = state.workerSweeps.first(CELL); w != NONE; w = state.workerSweeps.next(w)) {
            holds(
                    workers.isLive(w) && workers.get(w, WorkerTable.SWEEP) != 0,
                    "a worker is wrongly listed for a sweep",
                    w);
        }
        for (int c = state.clientSweeps.first(CELL); c != NONE; c = state.clientSweeps.next(c)) {
            holds(
                    clients.isLive(c) && clients.get(c, ClientTable.SWEEPING) == 1,
                    "a client is wrongly listed for a sweep",
                    c);
        }
    }

    private void checkDeadlines() {
        final DeadlineQueue queue = state.deadlines;
        for (int kind = 1; kind < queue.kinds(); kind++) {
            final DeadlineHeap heap = queue.ofKind(kind);
            for (int i = 0; i < heap.size(); i++) {
                final int owner = heap.ownerAt(i);
                holds(
                        heap.keyAt(i) <= heap.deadlineNs(owner),
                        "a deadline is earlier than its heap key",
                        owner);
                holds(
                        heap.placeOf(owner) == i,
                        "a deadline's heap position disagrees with its owner",
                        owner);
                holds(
                        i == 0 || heap.keyAt((i - 1) >> 2) <= heap.keyAt(i),
                        "the deadline heap is out of order",
                        i);
            }
        }
        final boolean hasWork = queue.earliest() != Long.MAX_VALUE;
        final boolean isHeld =
                cell.get(ClusterTable.HELD_EPOCH) > cell.get(ClusterTable.CELL_EPOCH);
        holds(
                !hasWork || isHeld || cell.get(ClusterTable.TIMER_ARMED) == 1,
                "work is pending without an armed timer",
                0);
    }
}
