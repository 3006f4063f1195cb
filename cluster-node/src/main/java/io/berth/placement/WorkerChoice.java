package io.berth.placement;

import static io.berth.placement.state.RecordTable.NONE;

import io.berth.migration.LevelRule;
import io.berth.placement.state.CapacityIndex;
import io.berth.placement.state.ClusterTable;
import io.berth.placement.state.FunctionTable;
import io.berth.placement.state.Limits;
import io.berth.placement.state.PlacementState;
import io.berth.placement.state.PolicySettings;
import io.berth.placement.state.WorkerTable;
import io.berth.schemas.protocol.PlacementPolicy;
import io.berth.wire.CpuLoad;

/** Chooses the worker for a new sandbox, using the placement policy and CPU load. */
public final class WorkerChoice implements ColdPlacementPolicy.Fleet {

    /** Maximum number of workers compared by load; a larger fleet is sampled randomly. */
    private static final int MAX_COMPARED = 32;

    private final PlacementCore core;
    private final PlacementState state;
    private final WorkerTable workers;
    private final BestOfKPolicy bestOfK = new BestOfKPolicy();
    private final LeastLoadedPolicy leastLoaded = new LeastLoadedPolicy();
    private final CapacityIndex capacity;
    private final NegativeCache misses = new NegativeCache();
    private final CapacityIndex.Filter taken = this::isTaken;
    private ColdPlacementPolicy policy = bestOfK;
    private int function;
    private int memoryMb;
    private long labels;
    private int zone;
    private int pass;
    private int excluded = NONE;
    private boolean wasByLoad;

    WorkerChoice(final PlacementCore core) {
        this.core = core;
        this.state = core.state;
        this.workers = state.workers;
        this.capacity = state.candidates.capacity();
    }

    void apply(final PolicySettings settings) {
        bestOfK.set(settings.bestOf(), settings.highLoadPermille());
        final ColdPlacementPolicy simulated = core.simulated.placement();
        policy = simulated != null ? simulated : policyOf(settings.placement());
    }

    /**
     * Returns the implementation. The switch has no default, so a new policy must be added here.
     */
    private ColdPlacementPolicy policyOf(final PlacementPolicy placement) {
        return switch (placement) {
            case HYBRID -> bestOfK;
            case LEAST_LOADED -> leastLoaded;
            case SBE_UNKNOWN, NULL_VAL -> policy; // never valid
        };
    }

    /** Clears cached search failures at the start of a log entry. */
    void entryBegins() {
        misses.forget();
    }

    /** Returns a worker that fits, or -1. It prefers the given {@link Places place}. */
    int choose(final int forFunction, final int place) {
        seek(forFunction);
        zone = place;
        if (!state.functions.startsAnywhere(function)
                || state.sandboxes.isFull()
                || capacity.mostFreeMb() < memoryMb
                || isKnownMiss(function)) {
            return NONE;
        }
        final int passes = core.startFailures.passes(function);
        for (pass = 0; pass < passes && isPassAllowed(); pass++) {
            final int own = ownCandidate();
            final int candidate = own >= 0 ? own : policy.choose(this, state.random);
            final int lighter = candidate >= 0 ? byLoad(state.candidates.get(candidate)) : NONE;
            final int worker =
                    own >= 0 && core.places.staysHome(function, zone, lighter)
                            ? state.candidates.get(own)
                            : lighter;
            core.steps.takeNodes(capacity.takeVisited());
            if (worker != NONE) {
                wasByLoad = worker != state.candidates.get(candidate);
                return worker;
            }
        }
        if (passes == 1
                && excluded == NONE
                && state.functions.perSandbox(function) == 1
                && !state.functions.isPartition(function)
                && core.simulated.placement() == null) {
            misses.add(labels, memoryMb, state.cell.get(ClusterTable.EVACUATED_ZONES), capacity);
        }
        return NONE;
    }

    /** Returns the candidate that shares the client's process if the function fits there, or -1. */
    private int ownCandidate() {
        final int worker = Places.workerIn(zone);
        final int candidate = worker == NONE ? NONE : state.candidates.placeOf(worker);
        return candidate >= 0 && fits(candidate) ? candidate : NONE;
    }

    /** Returns another worker than this one that fits, preferably in its zone, or -1. */
    int chooseInsteadOf(final int worker, final int forFunction) {
        excluded = worker;
        final int chosen = choose(forFunction, workers.get(worker, WorkerTable.ZONE));
        excluded = NONE;
        return chosen;
    }

    /** Returns whether CPU load made the last {@link #choose} override the policy. */
    public boolean wasByLoad() {
        return wasByLoad;
    }

    /** Returns whether an equivalent search has already failed and nothing has changed since. */
    boolean isKnownMiss(final int ofFunction) {
        return misses.contains(
                state.soughtLabels(ofFunction),
                state.functions.get(ofFunction, FunctionTable.MEMORY_MB),
                state.cell.get(ClusterTable.EVACUATED_ZONES),
                capacity);
    }

    /** Returns whether the function fits on any worker now. Draws no random number. */
    boolean fitsAnywhere(final int forFunction) {
        seek(forFunction);
        if (state.sandboxes.isFull()) {
            return false;
        }
        final int passes = core.startFailures.passes(function);
        for (pass = 0; pass < passes && isPassAllowed(); pass++) {
            final boolean isFound =
                    capacity.mostFree(memoryMb, labels, inUse(ALL_ZONES), taken) >= 0;
            core.steps.takeNodes(capacity.takeVisited());
            if (isFound) {
                return true;
            }
        }
        return false;
    }

    /** Returns whether a healthy worker has capacity for the function but no free start slot. */
    boolean lacksOnlyStartSlot(final int forFunction) {
        if (!state.level.has(LevelRule.HEALTHY_WORKERS_FIRST)
                || state.sandboxes.isFull()
                || !state.functions.startsAnywhere(forFunction)) {
            return false;
        }
        seek(forFunction);
        final int before = pass;
        pass = StartFailures.PASSES - 2;
        final CapacityIndex behindStarts = state.candidates.behindStarts();
        final boolean isFound =
                behindStarts.next(0, memoryMb, labels, inUse(ALL_ZONES), taken) >= 0;
        core.steps.takeNodes(behindStarts.takeVisited());
        pass = before;
        return isFound;
    }

    /** Skips the last pass, which tries suspect workers, if a healthy worker will fit soon. */
    private boolean isPassAllowed() {
        return pass < StartFailures.PASSES - 1 || !awaitsHealthyWorker(function);
    }

    /** Returns whether a healthy worker will fit the function after a start or an eviction. */
    boolean awaitsHealthyWorker(final int forFunction) {
        return lacksOnlyStartSlot(forFunction) || core.eviction.canMakeRoomOnHealthy(forFunction);
    }

    /** Returns whether one more call or start on the worker would get a core of normal speed. */
    boolean hasFreeCore(final int worker) {
        return CpuLoad.isFree(core.loads.slowdown(worker));
    }

    /**
     * Returns the policy's choice if it has a free core, else the least loaded worker that fits
     * (rule 56). Never leaves a requested zone.
     */
    private int byLoad(final int chosen) {
        if (hasFreeCore(chosen)) {
            return chosen;
        }
        // The policy has balanced the zones, so its zone is left only if that has no free core.
        final int chosenZone = workers.get(chosen, WorkerTable.ZONE);
        final int near = leastLoaded(chosen, 1L << chosenZone);
        return chosenZone == zone || hasFreeCore(near) ? near : leastLoaded(near, ALL_ZONES);
    }

    /** Returns the least loaded of {@code soFar} and a sample of fitting workers in these zones. */
    private int leastLoaded(final int soFar, final long zones) {
        int best = soFar;
        int lowest = core.loads.slowdown(soFar);
        final int first = nextThatFits(state.random.nextBelow(candidates()), zones);
        int candidate = first;
        for (int i = 0; i < MAX_COMPARED && !CpuLoad.isFree(lowest); i++) {
            final int worker = state.candidates.get(candidate);
            final int slowdown = core.loads.slowdown(worker);
            if (slowdown < lowest) {
                best = worker;
                lowest = slowdown;
            }
            candidate = nextThatFits((candidate + 1) % candidates(), zones);
            if (candidate == first) {
                break;
            }
        }
        return best;
    }

    /** Returns the least loaded of a sample of eligible workers, ignoring capacity, or -1. */
    int leastLoadedWithoutRoom(final int forFunction) {
        final int size = candidates();
        final int first = size == 0 ? 0 : state.random.nextBelow(size);
        int best = NONE;
        for (int i = 0; i < size && i < MAX_COMPARED; i++) {
            final int worker = state.candidates.get((first + i) % size);
            if (core.eviction.mayServe(worker, forFunction)
                    && (best == NONE || core.loads.slowdown(worker) < core.loads.slowdown(best))) {
                best = worker;
            }
        }
        core.steps.takeNodes(Math.min(size, MAX_COMPARED));
        return best;
    }

    private void seek(final int forFunction) {
        function = forFunction;
        memoryMb = state.functions.get(forFunction, FunctionTable.MEMORY_MB);
        labels = state.soughtLabels(forFunction);
    }

    /** Returns whether the worker has the function's labels and its zone is not evacuated. */
    private boolean mayServe(final int worker) {
        return (workers.get(worker, WorkerTable.LABELS) & labels) == labels
                && !state.isEvacuated(worker);
    }

    // ---- the policy's view

    @Override
    public int function() {
        return function;
    }

    @Override
    public int candidates() {
        return state.candidates.size();
    }

    @Override
    public boolean fits(final int candidate) {
        final int worker = state.candidates.get(candidate);
        return capacity.freeMb(candidate) >= memoryMb && mayServe(worker) && isTaken(candidate);
    }

    /** Returns whether the candidate is acceptable, given start failures and sharing support. */
    private boolean isTaken(final int candidate) {
        final int worker = state.candidates.get(candidate);
        return worker != excluded
                && !core.startFailures.isAvoided(function, worker, pass)
                && core.shared.mayStartOn(worker, function);
    }

    private long inUse(final long zones) {
        return zones & ~state.cell.get(ClusterTable.EVACUATED_ZONES);
    }

    @Override
    public int nextThatFits(final int from, final long zones) {
        return capacity.next(from, memoryMb, labels, inUse(zones), taken);
    }

    @Override
    public int emptiest(final long zones) {
        return capacity.mostFree(memoryMb, labels, inUse(zones), taken);
    }

    @Override
    public long zones() {
        return inUse(capacity.zones());
    }

    @Override
    public int zone(final int candidate) {
        return workers.get(state.candidates.get(candidate), WorkerTable.ZONE);
    }

    @Override
    public long askedZones() {
        return isZoneAsked() ? 1L << zone : ALL_ZONES;
    }

    @Override
    public long freeMb(final int candidate) {
        return workers.freeMb(state.candidates.get(candidate));
    }

    @Override
    public int sameFunction(final int candidate) {
        return state.fleet.onWorker(function, state.candidates.get(candidate));
    }

    @Override
    public int sameFunctionInZone(final int candidate) {
        return state.fleet.inZone(
                function, workers.get(state.candidates.get(candidate), WorkerTable.ZONE));
    }

    @Override
    public int loadPermille() {
        final long totalMb = state.cell.get(ClusterTable.TOTAL_MB);
        return totalMb == 0 ? 0 : (int) (state.cell.get(ClusterTable.USED_MB) * 1000 / totalMb);
    }

    @Override
    public boolean isZoneAsked() {
        return zone <= Limits.MAX_ZONE;
    }

    @Override
    public int worker(final int candidate) {
        return state.candidates.get(candidate);
    }
}
