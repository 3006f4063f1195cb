package io.berth.placement;

import static io.berth.placement.state.RecordTable.NONE;

import io.berth.migration.LevelRule;
import io.berth.placement.state.FunctionTable;
import io.berth.placement.state.PlacementState;
import io.berth.placement.state.SandboxTable;
import io.berth.placement.state.TenantTable;
import io.berth.placement.state.WorkerTable;
import io.berth.wire.CpuLoad;

/**
 * Frees capacity for a start by stopping the least valuable idle sandboxes ({@link GreedyDual}) on
 * one worker. It examines up to {@value #MAX_LOOKED_AT} eligible workers from a random position and
 * picks the smallest loss, then the most free memory. The loss is the victims' worth above their
 * worker's clock, as clocks of different workers are not comparable. Provisioned sandboxes and
 * those that {@link FairShares} keeps for another tenant are spared.
 */
final class Eviction {
    /** Result of {@link #evictFor} when more sandboxes must become idle first. */
    static final int NOT_YET = -1;

    private static final int MAX_LOOKED_AT = 64;
    private static final int MAX_EVICTED = 16;

    /** Maximum idle sandboxes examined per worker, including provisioned ones. */
    private static final int MAX_WALKED = 32;

    /** Maximum sandboxes skipped per worker because {@link FairShares} keeps them. */
    private static final int MAX_PASSED = 128;

    /** Retry delay after sparing a sandbox: no event signals the end of fair-share protection. */
    private static final long RETRY_NS = 1_000_000_000L;

    /** The workers on which an eviction may take place. */
    private enum Scope {
        ALL,
        HEALTHY,
        FREE_CORE
    }

    private final PlacementCore core;
    private final PlacementState state;
    private final WorkerTable workers;
    private final SandboxTable sandboxes;
    private final FunctionTable functions;

    /** Budget cost, in search nodes, of evaluating one worker's idle sandboxes. */
    private static final int WEIGHED_NODES = 32;

    /** Budget cost, in search nodes, of sorting one sandbox into the eviction order. */
    private static final int SETTLED_NODES = 16;

    private static final int MAX_SHARING_WORKERS = 16;
    private static final int MAX_SHARED_WALKED = 64;

    /** The loss and the memory that the last call of {@link #weigh} computed. */
    private long weighedLoss;

    private long weighedMb;

    /** The function of the current search if it must spare kept sandboxes, otherwise -1. */
    private int sparing = NONE;

    /** Whether the current search has passed over a kept sandbox. */
    private boolean hasSpared;

    /** Kept sandboxes that the current walk over a worker has passed over. */
    private int passed;

    Eviction(final PlacementCore core) {
        this.core = core;
        this.state = core.state;
        this.workers = state.workers;
        this.sandboxes = state.sandboxes;
        this.functions = state.functions;
    }

    // ---- worth

    /** Computes the sandbox's eviction priority (worth). Call before listing it as idle. */
    void appraise(final int sandbox) {
        if (core.provisioned.isHeld(sandbox)) {
            sandboxes.set(sandbox, SandboxTable.WORTH, GreedyDual.PROVISIONED);
        } else if (core.simulated.evictsLeastRecentlyUsed()) {
            sandboxes.set(sandbox, SandboxTable.WORTH, 0);
        } else {
            final long clock =
                    workers.get(
                            sandboxes.get(sandbox, SandboxTable.WORKER),
                            WorkerTable.EVICTION_CLOCK);
            sandboxes.set(sandbox, SandboxTable.WORTH, GreedyDual.worth(clock, value(sandbox)));
        }
    }

    /** Recomputes the worth of a sandbox that is already idle. */
    void reappraise(final int sandbox) {
        final int worker = sandboxes.get(sandbox, SandboxTable.WORKER);
        state.idleOrder.remove(worker, sandbox);
        appraise(sandbox);
        state.idleOrder.add(worker, sandbox);
    }

    private long value(final int sandbox) {
        final int function = sandboxes.get(sandbox, SandboxTable.FUNCTION);
        return GreedyDual.value(
                sandboxes.get(sandbox, SandboxTable.USES),
                functions.get(function, FunctionTable.AVERAGE_START_NS),
                sandboxes.get(sandbox, SandboxTable.MEMORY_MB));
    }

    // ---- capacity

    /**
     * Stops idle sandboxes on one worker to free capacity for the function.
     *
     * @return the number stopped; 0 if only a start slot is missing or no worker can ever fit;
     *     {@link #NOT_YET} if more sandboxes must become idle first.
     */
    int evictFor(final int function) {
        final boolean avoidsSuspects =
                core.startFailures.passes(function) == StartFailures.PASSES
                        && core.starts.choice.awaitsHealthyWorker(function);
        beginSearch(function, core.shares.sparesKept(function));
        final int evicted = evictFor(function, avoidsSuspects ? Scope.HEALTHY : Scope.ALL);
        if (evicted == NOT_YET && hasSpared) {
            core.scheduler.wakeAt(function, state.nowNs() + RETRY_NS);
        }
        return evicted;
    }

    /** Frees capacity for the function on a healthy worker with a free core, if one exists. */
    void evictForFreeCore(final int function) {
        beginSearch(function, core.shares.hasRivals(function));
        evictFor(function, Scope.FREE_CORE);
    }

    private void beginSearch(final int function, final boolean sparesKept) {
        sparing = sparesKept ? function : NONE;
        hasSpared = false;
    }

    private boolean isSpared(final int idle) {
        final boolean isSpared = sparing != NONE && core.shares.isKept(idle, sparing);
        hasSpared |= isSpared;
        return isSpared;
    }

    /** Returns whether eviction on a healthy worker can make the function fit, or is under way. */
    boolean canMakeRoomOnHealthy(final int function) {
        if (!state.level.has(LevelRule.HEALTHY_WORKERS_FIRST)) {
            return false;
        }
        final int memoryMb = functions.get(function, FunctionTable.MEMORY_MB);
        final int size = state.candidates.size();
        boolean isFound = functions.get(function, FunctionTable.EVICTIONS) > 0;
        beginSearch(function, !isFound && core.shares.sparesKept(function));
        for (int i = 0; i < size && i < MAX_LOOKED_AT && !isFound; i++) {
            final int worker = state.candidates.get((function + i) % size);
            isFound =
                    mayServe(worker, function)
                            && isIn(Scope.HEALTHY, worker, function)
                            && canEvict(worker, memoryMb)
                            && mayEvictEnough(worker, memoryMb);
        }
        return isFound;
    }

    /** Returns whether eviction could free enough memory. Has no effect on the eviction order. */
    private boolean mayEvictEnough(final int worker, final int memoryMb) {
        long evictableMb = 0;
        int sandbox = state.workerSandboxes.first(worker);
        for (int i = 0; i < MAX_WALKED && sandbox != NONE; i++) {
            if (sandboxes.get(sandbox, SandboxTable.STATE) == SandboxTable.IDLE
                    && sandboxes.get(sandbox, SandboxTable.POOLED) != SandboxTable.LEAVING
                    && !core.provisioned.isHeld(sandbox)
                    && !core.provisioned.mayBeHeld(sandbox)
                    && !isSpared(sandbox)) {
                evictableMb += state.footprintMb(sandbox);
            }
            sandbox = state.workerSandboxes.next(sandbox);
        }
        core.steps.takeNodes(MAX_WALKED);
        return evictableMb > 0 && availableMb(worker) + evictableMb >= memoryMb;
    }

    private boolean isIn(final Scope scope, final int worker, final int function) {
        return scope == Scope.ALL
                || !core.startFailures.isSuspectFor(function, worker)
                        && (scope == Scope.HEALTHY || core.starts.choice.hasFreeCore(worker));
    }

    private int evictFor(final int function, final Scope scope) {
        final int size = state.candidates.size();
        if (size == 0) {
            return 0;
        }
        core.steps.take(1);
        boolean mayDo = false;
        final int memoryMb = functions.get(function, FunctionTable.MEMORY_MB);
        int candidate = state.random.nextBelow(size);
        int best = NONE;
        long bestLoss = 0;
        long bestMb = 0;
        int passedOver = 0;
        int looked = 0;
        for (int i = 0; i < size && looked < MAX_LOOKED_AT; i++) {
            final int worker = state.candidates.get(candidate);
            if (!mayServe(worker, function) || !isIn(scope, worker, function)) {
                passedOver++;
            } else {
                looked++;
                if (fits(worker, memoryMb)) {
                    return 0;
                }
                mayDo |= workers.largestMb(worker) >= memoryMb;
                if (canEvict(worker, memoryMb) && weigh(worker, memoryMb)) {
                    final boolean isBetter =
                            best == NONE || isBetter(function, worker, best, bestLoss, bestMb);
                    best = isBetter ? worker : best;
                    bestLoss = isBetter ? weighedLoss : bestLoss;
                    bestMb = isBetter ? weighedMb : bestMb;
                }
            }
            candidate = candidate + 1 == size ? 0 : candidate + 1;
        }
        core.steps.takeNodes(passedOver);
        if (best == NONE) {
            return mayDo ? NOT_YET : 0;
        }
        return evict(best, function);
    }

    /** Compares the worker most recently passed to {@link #weigh} with the best worker so far. */
    private boolean isBetter(
            final int function,
            final int worker,
            final int best,
            final long bestLoss,
            final long bestMb) {
        final boolean hasFreeCore = core.starts.choice.hasFreeCore(worker);
        if (hasFreeCore != core.starts.choice.hasFreeCore(best) && needsFreeCore(function)) {
            return hasFreeCore;
        }
        return weighedLoss < bestLoss || (weighedLoss == bestLoss && weighedMb > bestMb);
    }

    /**
     * Returns whether to prefer a worker with a free core, despite evicting more valuable
     * sandboxes. That pays off only if a call's CPU time is unknown or exceeds the start time.
     */
    private boolean needsFreeCore(final int function) {
        final long soloNs = functions.get(function, FunctionTable.SOLO_RUN_NS);
        return soloNs == 0
                || soloNs / CpuLoad.ONE * core.loads.share(function)
                        >= functions.get(function, FunctionTable.AVERAGE_START_NS);
    }

    boolean mayServe(final int worker, final int function) {
        final long labels = state.soughtLabels(function);
        return (workers.get(worker, WorkerTable.LABELS) & labels) == labels
                && !state.isEvacuated(worker)
                && !workers.isOverfull(worker)
                && core.shared.mayStartOn(worker, function)
                && !core.startFailures.isAvoided(function, worker, StartFailures.PASSES - 1);
    }

    /** Returns whether the sandbox fits without eviction, ignoring start slots. */
    private boolean fits(final int worker, final int memoryMb) {
        return !state.sandboxes.isFull()
                && workers.freeMb(worker) >= memoryMb
                && workers.get(worker, WorkerTable.SANDBOXES)
                        < workers.get(worker, WorkerTable.MAX_SANDBOXES);
    }

    private boolean canEvict(final int worker, final int memoryMb) {
        return !state.idleOrder.isEmpty(worker)
                && availableMb(worker) + workers.get(worker, WorkerTable.IDLE_MB) >= memoryMb;
    }

    /** Returns the worker's free memory, or 0 while it is evicting for another start. */
    private long availableMb(final int worker) {
        return workers.get(worker, WorkerTable.EVICTIONS) > 0 ? 0 : workers.freeMb(worker);
    }

    /**
     * Computes the loss from evicting on this worker, and returns whether any sandbox is evictable.
     * If {@value #MAX_EVICTED} evictions do not suffice, the loss counts as the maximum.
     */
    private boolean weigh(final int worker, final int memoryMb) {
        final long clock = workers.get(worker, WorkerTable.EVICTION_CLOCK);
        final long freeMb = availableMb(worker);
        long madeMb = freeMb;
        long loss = 0;
        int evicted = 0;
        core.steps.takeNodes(SETTLED_NODES * workers.get(worker, WorkerTable.RECENTS));
        state.idleOrder.settle(worker);
        int idle = firstToGo(worker);
        for (int i = 0; i < MAX_WALKED && idle != NONE && isMore(evicted, madeMb, memoryMb); i++) {
            final int next = nextToGo(state.idleOrder.next(idle));
            if (mayGo(idle)) {
                final long above = worthOf(idle, clock) - clock;
                loss = GreedyDual.worth(loss, above > 0 ? above : 0);
                madeMb += state.footprintMb(idle);
                evicted++;
            }
            idle = next;
        }
        core.steps.takeNodes(WEIGHED_NODES);
        final boolean isEnough = madeMb >= memoryMb;
        if (!isEnough && passed > 0 && idle == NONE) {
            return false; // The rest is protected, so these evictions would not suffice.
        }
        weighedLoss = isEnough ? loss : GreedyDual.PROVISIONED;
        weighedMb = isEnough ? freeMb : madeMb;
        return evicted > 0;
    }

    private int firstToGo(final int worker) {
        passed = 0;
        return nextToGo(state.idleOrder.first(worker));
    }

    /** Returns the first unprotected idle sandbox, starting at {@code from}, or -1. */
    private int nextToGo(final int from) {
        int idle = from;
        while (idle != NONE && isSpared(idle)) {
            core.steps.takeNodes(1);
            idle = ++passed > MAX_PASSED ? NONE : state.idleOrder.next(idle);
        }
        return idle;
    }

    private static boolean isMore(final int evicted, final long madeMb, final int memoryMb) {
        return evicted == 0 || (evicted < MAX_EVICTED && madeMb < memoryMb);
    }

    private long worthOf(final int idle, final long clock) {
        final long worth = sandboxes.get(idle, SandboxTable.WORTH);
        return worth == GreedyDual.PROVISIONED ? GreedyDual.worth(clock, value(idle)) : worth;
    }

    /**
     * Returns whether the sandbox is evictable. Moves a provisioned one to the end of the order.
     */
    private boolean mayGo(final int idle) {
        if (sandboxes.get(idle, SandboxTable.POOLED) == SandboxTable.LEAVING) {
            // Its worker is back in use, and a sweep is about to recount the sandbox.
            return false;
        }
        if (!core.provisioned.isHeld(idle)) {
            return !core.provisioned.mayBeHeld(idle);
        }
        if (sandboxes.get(idle, SandboxTable.WORTH) != GreedyDual.PROVISIONED) {
            reappraise(idle);
        }
        return false;
    }

    private int evict(final int worker, final int function) {
        final int memoryMb = functions.get(function, FunctionTable.MEMORY_MB);
        long madeMb = availableMb(worker);
        int evicted = 0;
        int idle = firstToGo(worker);
        for (int i = 0; i < MAX_WALKED && idle != NONE && isMore(evicted, madeMb, memoryMb); i++) {
            final int next = nextToGo(state.idleOrder.next(idle));
            if (mayGo(idle)) {
                raiseClock(worker, sandboxes.get(idle, SandboxTable.WORTH));
                madeMb += state.footprintMb(idle);
                evicted++;
                evict(worker, idle, function);
            }
            idle = next;
        }
        return evicted;
    }

    private void evict(final int worker, final int idle, final int function) {
        workers.add(worker, WorkerTable.EVICTIONS, 1);
        functions.add(function, FunctionTable.EVICTIONS, 1);
        core.sandboxes.stop(idle);
        sandboxes.set(idle, SandboxTable.EVICTED_FOR, function);
        core.observer.evicted(idle);
    }

    /** Evicts a sandbox idled by a recall if the function can replace it; returns true if so. */
    boolean evictRecalled(final int sandbox, final int function) {
        final int worker = sandboxes.get(sandbox, SandboxTable.WORKER);
        final boolean isOfUse =
                sandboxes.get(sandbox, SandboxTable.STATE) == SandboxTable.IDLE
                        && state.isActive(worker)
                        && workers.largestMb(worker)
                                >= functions.get(function, FunctionTable.MEMORY_MB)
                        && mayServe(worker, function)
                        && !(core.shares.sparesKept(function)
                                && core.shares.isKept(sandbox, function))
                        && mayGo(sandbox);
        if (isOfUse) {
            raiseClock(worker, sandboxes.get(sandbox, SandboxTable.WORTH));
            evict(worker, sandbox, function);
        }
        return isOfUse;
    }

    private void raiseClock(final int worker, final long worth) {
        if (worth != GreedyDual.PROVISIONED
                && worth > workers.get(worker, WorkerTable.EVICTION_CLOCK)) {
            workers.set(worker, WorkerTable.EVICTION_CLOCK, worth);
        }
    }

    // ---- shared sandboxes (rule 54)
    // Overlapping calls could keep a shared sandbox busy forever. When none is idle, the least used
    // one is therefore retired for a function with less memory, one at a time.

    void retireSharedFor(final int function) {
        if (state.slots.shared() == 0 || functions.get(function, FunctionTable.EVICTIONS) > 0) {
            return;
        }
        final int size = state.candidates.size();
        int least = NONE;
        int looked = 0;
        final boolean sparesKept = core.shares.sparesKept(function);
        // Always begin at the same worker, so as to find a sandbox that is already retiring.
        for (int i = 0; i < size && looked < MAX_SHARING_WORKERS; i++) {
            final int worker = state.candidates.get((function + i) % size);
            core.steps.takeNodes(1);
            if (workers.get(worker, WorkerTable.MORE_SLOTS) > 0
                    && workers.largestMb(worker) >= functions.get(function, FunctionTable.MEMORY_MB)
                    && mayServe(worker, function)) {
                least = leastUsed(worker, function, least, sparesKept);
                looked++;
            }
        }
        if (least != NONE) {
            core.shared.retire(least);
        }
    }

    private int leastUsed(
            final int worker, final int function, final int soFar, final boolean sparesKept) {
        int least = soFar;
        int sandbox = state.workerSandboxes.first(worker);
        for (int i = 0; i < MAX_SHARED_WALKED && sandbox != NONE; i++) {
            if (sandboxes.isShared(sandbox)
                    && isOfUse(sandbox, worker, function)
                    && (isGoing(sandbox) || givesWay(sandbox, function))
                    && (isGoing(sandbox) || !sparesKept || !core.shares.isKept(sandbox, function))
                    && (least == NONE || useOf(sandbox) < useOf(least))) {
                least = sandbox;
            }
            sandbox = state.workerSandboxes.next(sandbox);
        }
        core.steps.takeNodes(MAX_SHARED_WALKED);
        return least;
    }

    private boolean isGoing(final int sandbox) {
        final int current = sandboxes.get(sandbox, SandboxTable.STATE);
        return sandboxes.get(sandbox, SandboxTable.RETIRING) == 1
                && (current == SandboxTable.BUSY || current == SandboxTable.STOPPING);
    }

    private int useOf(final int sandbox) {
        return isGoing(sandbox) ? 0 : state.slots.held(sandbox);
    }

    /**
     * Returns whether retiring the sandbox helps: it frees enough, or is another tenant's. Capacity
     * freed piece by piece within one tenant would be taken back by that tenant.
     */
    private boolean isOfUse(final int sandbox, final int worker, final int function) {
        final long roomMb =
                workers.freeMb(worker)
                        + workers.get(worker, WorkerTable.IDLE_MB)
                        + state.footprintMb(sandbox);
        return roomMb >= functions.get(function, FunctionTable.MEMORY_MB)
                || tenantOf(sandboxes.get(sandbox, SandboxTable.FUNCTION)) != tenantOf(function);
    }

    /**
     * Returns whether the sandbox must yield to the other function, which has no sandbox, lacks
     * provisioned ones, or would still have no more memory per tenant weight afterwards.
     */
    private boolean givesWay(final int sandbox, final int other) {
        final int function = sandboxes.get(sandbox, SandboxTable.FUNCTION);
        if (function == other
                || sandboxes.get(sandbox, SandboxTable.STATE) != SandboxTable.BUSY
                || core.provisioned.mayBeHeld(sandbox)) {
            return false;
        }
        final int has = functions.get(other, FunctionTable.KEPT);
        return has == 0
                || has < functions.get(other, FunctionTable.PROVISIONED)
                || memoryMb(function, -1) * weightOf(other)
                        >= memoryMb(other, 1) * weightOf(function);
    }

    private long memoryMb(final int function, final long moreSandboxes) {
        return (functions.get(function, FunctionTable.KEPT) + moreSandboxes)
                * functions.get(function, FunctionTable.MEMORY_MB);
    }

    private int weightOf(final int function) {
        return state.tenants.get(tenantOf(function), TenantTable.WEIGHT);
    }

    private int tenantOf(final int function) {
        return functions.get(function, FunctionTable.TENANT);
    }
}
