package io.berth.placement;

import static io.berth.placement.state.RecordTable.NONE;

import io.berth.migration.LevelRule;
import io.berth.placement.state.FunctionTable;
import io.berth.placement.state.PlacementState;
import io.berth.placement.state.PolicySettings;
import io.berth.placement.state.SandboxTable;
import io.berth.schemas.protocol.StartCause;

/** Starts sandboxes for waiting invocations, evicting idle sandboxes if no worker has capacity. */
public final class ColdStarts {
    private static final int MAX_STARTS = 16;
    private static final int MAX_BUSY_LOOKED_AT = 16;

    /** Expected time for a worker to respond to a recall. */
    private static final long RECALL_NS = 50_000_000L;

    public final WorkerChoice choice;
    private final PlacementCore core;
    private final PlacementState state;
    private final FunctionTable functions;
    private final WaitingZones waitingZones;
    private final SandboxTable sandboxes;
    private long soonestFreeNs;

    ColdStarts(final PlacementCore core) {
        this.core = core;
        this.state = core.state;
        this.functions = state.functions;
        this.choice = new WorkerChoice(core);
        this.waitingZones = new WaitingZones(core);
        this.sandboxes = state.sandboxes;
    }

    void apply(final PolicySettings policy) {
        choice.apply(policy);
    }

    /** Starts the sandboxes that the function lacks, or makes it wait for the missing resource. */
    void startMore(final int function, final boolean isItsTurn) {
        final long wanted = wantedStarts(function);
        if (wanted <= 0) {
            core.scheduler.settle(function);
            return;
        }
        if (!isItsTurn && core.capacity.isContended()) {
            core.capacity.enter(function);
            return;
        }
        int started = 0;
        while (started < wanted && started < MAX_STARTS && (started == 0 || core.steps.areLeft())) {
            if (isOutOfTokens(function)) {
                core.scheduler.settle(function);
                return;
            }
            if (!core.scheduler.mayTakeCapacity(function, isItsTurn)) {
                core.capacity.enter(function);
                return;
            }
            final int worker = choice.choose(function, waitingZones.next(function));
            if (waitsForCpu(function, worker)) {
                core.cpuGate.hold(function);
                core.scheduler.settle(function);
                return;
            }
            if (worker == NONE) {
                waitForCapacity(function, wanted - started, isItsTurn);
                return;
            }
            core.scheduler.payFor(function, isItsTurn);
            core.capacity.gathered(functions.get(function, FunctionTable.TENANT));
            start(function, worker);
            started++;
        }
        if (started < wanted) {
            core.scheduler.mark(function);
        } else {
            core.scheduler.settle(function);
        }
    }

    /** Returns the number of starts needed and allowed now, and schedules a retry for the rest. */
    private long wantedStarts(final int function) {
        final long missing = missing(function);
        if (missing <= 0) {
            return 0;
        }
        if (core.startFailures.isBackingOff(function)) {
            core.scheduler.wakeAt(
                    function, functions.get(function, FunctionTable.BACKOFF_UNTIL_NS));
            return 0;
        }
        final long expected = expectedFree(function, missing);
        if (expected > 0) {
            core.scheduler.wakeAt(function, soonestFreeNs() + 1);
        }
        if (missing > expected && isOutOfTokens(function)) {
            return 0;
        }
        waitingZones.seek(
                function,
                (functions.get(function, FunctionTable.STARTING) + expected)
                        * functions.perSandbox(function),
                core.scheduler.isStanding(function));
        return core.quotas.allow(function, missing - expected);
    }

    /** Returns whether the start must wait for CPU. Checked first, to avoid a useless eviction. */
    private boolean waitsForCpu(final int function, final int worker) {
        if (worker != NONE && core.cpuGate.pacesStart(function, worker)) {
            return true;
        }
        if (core.loads.share(function) == 0) {
            return false;
        }
        final int best = worker == NONE ? choice.leastLoadedWithoutRoom(function) : worker;
        return best != NONE && core.cpuGate.holdsStart(function, best);
    }

    private boolean isOutOfTokens(final int function) {
        final long untilTokenNs = core.scaleUp.untilNextNs(function);
        if (untilTokenNs > 0) {
            core.scheduler.wakeAt(functions.limitsOf(function), state.nowNs() + untilTokenNs);
        }
        return untilTokenNs > 0;
    }

    private void start(final int function, final int worker) {
        core.scaleUp.take(function);
        core.sandboxes.start(function, worker, StartCause.DEMAND);
    }

    private void waitForCapacity(final int function, final long missing, final boolean isItsTurn) {
        if (!isItsTurn) {
            core.capacity.enter(function);
            return;
        }
        final boolean isGathering = evictForStarts(function, missing);
        core.capacity.enterTried(function);
        if (isGathering) {
            core.capacity.gather(function);
        }
    }

    /**
     * Evicts idle sandboxes for the missing starts, as far as the tenant's deficit allows. Each
     * start is prepaid, so that the round continues before the stops are confirmed.
     *
     * @return whether to gather capacity: either too little is idle yet, or one start needs several
     *     stops, whose capacity other tenants would otherwise take piece by piece.
     */
    private boolean evictForStarts(final int function, final long missing) {
        final int tenant = functions.get(function, FunctionTable.TENANT);
        boolean isGathering = false;
        if (functions.get(function, FunctionTable.PAID_STARTS) > 0) {
            if (functions.get(function, FunctionTable.EVICTIONS) == 0) {
                // Another function took the capacity that was freed for this function.
                final int made = makeRoom(function);
                if (made <= 0) {
                    return made == Eviction.NOT_YET;
                }
                isGathering = made > 1;
            } else {
                isGathering = core.capacity.isGathering(tenant);
            }
        }
        for (int i = 0;
                i < MAX_STARTS && functions.get(function, FunctionTable.PAID_STARTS) < missing;
                i++) {
            if (!core.roundRobin.hasDeficit(tenant) || (i > 0 && !core.steps.areLeft())) {
                return isGathering;
            }
            final int made = makeRoom(function);
            if (made <= 0) {
                return isGathering || made == Eviction.NOT_YET;
            }
            isGathering |= made > 1;
            payAhead(function);
        }
        return isGathering;
    }

    private int makeRoom(final int function) {
        final int made = core.eviction.evictFor(function);
        if (made == Eviction.NOT_YET) {
            core.recalls.makeRoom(function);
            core.eviction.retireSharedFor(function);
        }
        return made;
    }

    private void payAhead(final int function) {
        final int tenant = functions.get(function, FunctionTable.TENANT);
        core.capacity.gathered(tenant);
        core.roundRobin.pay(tenant, functions.get(function, FunctionTable.MEMORY_MB));
        functions.add(function, FunctionTable.PAID_STARTS, 1);
        functions.add(
                function, FunctionTable.PAID_MB, functions.get(function, FunctionTable.MEMORY_MB));
    }

    /** Evicts the sandbox of a booking recalled for this function, if round robin allows it. */
    void takeRoomOf(final int sandbox, final int function) {
        if (functions.get(function, FunctionTable.DELETED) == 1
                || core.startFailures.isBackingOff(function)
                || !core.quotas.admits(function)
                || core.scaleUp.untilNextNs(function) > 0) {
            return;
        }
        final int paid = functions.get(function, FunctionTable.PAID_STARTS);
        final boolean isPaid = paid > 0 && functions.get(function, FunctionTable.EVICTIONS) == 0;
        final boolean mayPay =
                paid < missing(function)
                        && core.roundRobin.hasDeficit(
                                functions.get(function, FunctionTable.TENANT));
        final boolean isMade = (isPaid || mayPay) && core.eviction.evictRecalled(sandbox, function);
        core.scheduler.takeOut(function);
        if (isMade && !isPaid) {
            payAhead(function);
        }
        core.capacity.enter(function);
    }

    /**
     * Starts a sandbox for an invocation outside the queue. The scale-up rate must allow a start.
     *
     * @return whether a start was sent. If no worker fits and no other function waits for capacity,
     *     the method starts an eviction instead.
     */
    boolean tryStart(final int function, final int zone) {
        if (!core.capacity.mayTake(functions.get(function, FunctionTable.TENANT))) {
            return false;
        }
        final int worker = choice.choose(function, zone);
        if (worker == NONE) {
            if (!core.capacity.isContended()
                    && functions.get(function, FunctionTable.EVICTIONS) == 0
                    && core.eviction.evictFor(function) == Eviction.NOT_YET) {
                core.eviction.retireSharedFor(function);
            }
            return false;
        }
        // Dequeue first: the function's queue position depends on its prepaid starts.
        core.scheduler.takeOut(function);
        core.scheduler.payFor(function, false);
        start(function, worker);
        core.scheduler.mark(function);
        return true;
    }

    // ---- how many sandboxes to start
    // Enough for the queued calls that the limits allow, minus those that are starting or are
    // expected to become free before a start would finish.

    /** Returns whether the tenant's other functions leave too few slots for the queued calls. */
    boolean isShortOfSlots(final int function) {
        return core.limits.grantable(function) < wantedSlots(function);
    }

    private long wantedSlots(final int function) {
        final long queued = functions.get(function, FunctionTable.QUEUED);
        final long own = core.limits.ownGrantable(function);
        return queued < own ? queued : own;
    }

    /** Returns how many more sandboxes the grantable calls need; 0 or less if none. */
    long missing(final int function) {
        if (functions.hasServers(function)) {
            return 0;
        }
        return sandboxesFor(function, grantableCalls(function))
                - functions.get(function, FunctionTable.STARTING);
    }

    private long grantableCalls(final int function) {
        final long wanted = wantedSlots(function);
        final long grantable = core.limits.grantable(function);
        return wanted < grantable ? wanted : grantable;
    }

    private long sandboxesFor(final int function, final long calls) {
        final int each = functions.perSandbox(function);
        return each == 1 ? calls : (calls + each - 1) / each;
    }

    /**
     * Returns how many starts, up to {@code most}, are unnecessary because slots will be free
     * before a start would finish. Booked and shared slots count only if they are being recalled.
     */
    long expectedFree(final int function, final long most) {
        final int each = functions.perSandbox(function);
        final long calls = grantableCalls(function);
        // A freed slot also frees concurrency, so it first serves the calls beyond the limit.
        final long beyond =
                state.level.has(LevelRule.QUEUE_COUNTS_TOWARDS_LIMIT)
                        ? functions.get(function, FunctionTable.QUEUED) - calls
                        : 0;
        final long expected = Math.max(0, expectedSlots(function, most * each + beyond) - beyond);
        return sandboxesFor(function, calls) - sandboxesFor(function, calls - expected);
    }

    private long expectedSlots(final int function, final long most) {
        final long recalled = core.recalls.expected(function, most);
        soonestFreeNs = recalled == 0 ? Long.MAX_VALUE : state.nowNs() + RECALL_NS;
        final long averageRunNs = functions.get(function, FunctionTable.AVERAGE_RUN_NS);
        if (averageRunNs < 0 || functions.perSandbox(function) > 1) {
            return recalled;
        }
        final long readyNs =
                state.nowNs() + functions.get(function, FunctionTable.AVERAGE_START_NS);
        long expected = recalled;
        int sandbox = state.busy.first(function);
        for (int i = 0; i < MAX_BUSY_LOOKED_AT && sandbox != NONE && expected < most; i++) {
            if (isExpectedFree(
                    sandbox,
                    sandboxes.get(sandbox, SandboxTable.SINCE_NS) + averageRunNs,
                    readyNs)) {
                expected++;
            }
            sandbox = state.busy.next(sandbox);
        }
        return expected;
    }

    /** Returns when the first slot counted by the last {@link #expectedFree} should be free. */
    long soonestFreeNs() {
        return soonestFreeNs;
    }

    private boolean isExpectedFree(final int sandbox, final long freeNs, final long readyNs) {
        final boolean isExpected =
                freeNs >= state.nowNs()
                        && freeNs < readyNs
                        && state.isInUse(sandboxes.get(sandbox, SandboxTable.WORKER))
                        && !core.sandboxes.isStale(sandbox)
                        && !isBooked(sandbox);
        if (isExpected && freeNs < soonestFreeNs) {
            soonestFreeNs = freeNs;
        }
        return isExpected;
    }

    /** Returns whether a booking holds the sandbox. Its slot may just have been released. */
    private boolean isBooked(final int sandbox) {
        final int slot = state.slots.first(sandbox);
        return slot != NONE && core.bookings.isBooking(state.slots.holder(slot));
    }
}
