package io.berth.simulation.reference;

import static io.berth.simulation.reference.Reconciler.check;

import io.berth.schemas.protocol.KeepAlivePolicy;
import io.berth.schemas.protocol.SandboxState;
import io.berth.simulation.model.LoadEvent;
import io.berth.simulation.reference.NaiveRecords.Box;
import io.berth.simulation.reference.NaiveRecords.Function;
import io.berth.simulation.reference.NaiveRecords.Worker;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Applies the stops of idle sandboxes to the reference model, and checks evictions. */
final class StopFollower {
    /** Allows for the rounding in the state machine's integer arithmetic. */
    private static final double WORTH_TOLERANCE = 1e-3;

    private final NaiveCluster cell;
    private final MoveFollower moves;
    private final Map<Function, Long> allocatedBefore = new HashMap<>();
    private final List<Box> expired = new ArrayList<>();
    private final List<Box> evicted = new ArrayList<>();

    /** The functions for which sandboxes may have been evicted. */
    private List<Function> claimants;

    /** The workers that had a free core before the grants and starts of the entry. */
    private List<Worker> free;

    StopFollower(final NaiveCluster cell, final MoveFollower moves) {
        this.cell = cell;
        this.moves = moves;
    }

    /** Counts provisioned sandboxes before the entry, which may remove a dead worker's. */
    void beginEntry() {
        allocatedBefore.clear();
        expired.clear();
        evicted.clear();
        cell.stoppedIdle.clear();
        for (final Function function : cell.functions.values()) {
            if (function.settings.provisionedConcurrency() > 0) {
                allocatedBefore.put(function, cell.allocated(function));
            }
        }
    }

    /** Returns whether the function needs capacity for a queued call or provisioned sandbox. */
    boolean isShort(final Function function) {
        return function.queued() > 0
                || cell.allocated(function) < function.settings.provisionedConcurrency();
    }

    /**
     * Applies the stops of idle sandboxes. A sandbox may be evicted, outdated, drained or expired,
     * but provisioned concurrency must be preserved.
     *
     * @param refused the function that was rejected for lack of capacity, or null.
     */
    void follow(final Function refused) {
        for (final Box box : cell.boxes.values()) {
            if (box.is(SandboxState.IDLE) && cell.realState(box) == SandboxState.STOPPING) {
                cell.stoppedIdle.add(box);
            }
        }
        if (cell.stoppedIdle.isEmpty()) {
            return;
        }
        claimants =
                cell.functions.values().stream().filter(f -> f == refused || isShort(f)).toList();
        free = cell.workers.values().stream().filter(cell.load::hasFreeCore).toList();
        for (final Box box : cell.stoppedIdle) {
            if (!box.isStale() && !box.worker.isDraining()) {
                final int provisioned = box.function.settings.provisionedConcurrency();
                check(
                        provisioned == 0
                                || Math.max(
                                                cell.allocated(box.function)
                                                        + newStarts(box.function),
                                                allocatedBefore.getOrDefault(box.function, 0L))
                                        > provisioned,
                        "a sandbox was stopped although it is provisioned",
                        box.id);
                (isOver(box) ? expired : evicted).add(box);
            }
            cell.stop(box);
        }
    }

    private long newStarts(final Function function) {
        return cell.after.sandboxes().values().stream()
                .filter(
                        one ->
                                one.functionId() == function.id
                                        && !cell.boxes.containsKey(one.sandboxId()))
                .count();
    }

    /** Checks the evictions. Call after the entry's grants and starts have been applied. */
    void judge(final boolean isContended) {
        expired.forEach(
                box ->
                        box.worker.isClockUnclear |=
                                !claimants.isEmpty() || moves.isRoomWantedOn(box.worker));
        evicted.forEach(this::checkWorker);
        noteEvictions(isContended);
    }

    private void checkWorker(final Box box) {
        final boolean isForMove =
                moves.isRoomWantedOn(box.worker)
                        && (free.contains(box.worker) || !cell.load.isClear);
        check(
                isForMove || !claimants.isEmpty(),
                "an idle sandbox is stopped although no function needs its capacity",
                box.id);
        if (claimants.isEmpty()) {
            cell.count.accept(LoadEvent.MOVING_EVICTIONS);
        }
        if (isForMove
                || cell.level < LoadRules.LEVEL
                || !cell.load.isClear
                || !cell.recalledFree.isEmpty()) {
            return;
        }
        check(
                !claimants.stream().allMatch(f -> cell.shares.isSurelyKept(box, f)),
                "a sandbox is evicted, though its tenant is within its fair share",
                box.id);
        check(
                !claimants.stream().allMatch(f -> cell.isBarred(box.worker, f)),
                "a sandbox is evicted on a faulty worker",
                box.id);
        check(
                !claimants.stream()
                        .allMatch(
                                f -> cell.isSuspect(box.worker, f) && cell.surelyAwaitsHealthy(f)),
                "a sandbox is evicted on a suspect worker, though a healthy one will have capacity",
                box.id);
        check(
                free.contains(box.worker)
                        || !claimants.stream().allMatch(this::evictsBesideFreeCore),
                "a sandbox is evicted on a loaded worker, though one with a free core can"
                        + " make room",
                box.id);
    }

    /** Returns whether the function needs a free core, and a worker with one can evict for it. */
    private boolean evictsBesideFreeCore(final Function function) {
        return (function.soloNs == 0
                        || function.soloNs / LoadRules.CORE * function.share
                                >= function.averageStartNs)
                && cell.healthy(function)
                        .anyMatch(
                                w -> cell.load.hasFreeCore(w) && cell.surelyMakesRoom(w, function));
    }

    /** Returns whether a keep-alive time that the state machine chooses may have expired. */
    private boolean isOver(final Box box) {
        final boolean isLast =
                cell.policy.keepAlive() == KeepAlivePolicy.HISTOGRAM
                        && box.function.queued() == 0
                        && cell.inFlight(box.function) == 0;
        return isLast
                || (box.isChosen || box.function.wasProvisioned)
                        && cell.nowNs >= box.sinceNs + box.function.settings.keepAliveNs();
    }

    private void noteEvictions(final boolean isContended) {
        for (final Box box : evicted) {
            final Worker worker = box.worker;
            if (!isContended
                    && !worker.isClockUnclear
                    && !box.function.wasProvisioned
                    && !cell.recalledFree.contains(box)) {
                for (final Box left : worker.boxes.values()) {
                    check(
                            !left.is(SandboxState.IDLE)
                                    || left.function.wasProvisioned
                                    || mayBeKept(left)
                                    || box.worth
                                            <= left.worth * (1 + WORTH_TOLERANCE) + WORTH_TOLERANCE,
                            "a sandbox is evicted before a less valuable one",
                            box.id
                                    + " has value "
                                    + box.worth
                                    + ", the remaining sandbox has "
                                    + left.worth);
                }
            }
        }
        for (final Box box : evicted) {
            box.worker.clock = Math.max(box.worker.clock, box.worth);
        }
    }

    /** Returns whether a fair share may protect the sandbox, also from any function's move. */
    private boolean mayBeKept(final Box box) {
        return (moves.isRoomWantedOn(box.worker) ? cell.functions.values() : claimants)
                .stream().anyMatch(function -> cell.shares.mayBeKept(box, function));
    }
}
