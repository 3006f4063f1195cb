package io.berth.placement;

import static io.berth.placement.state.PlacementState.CELL;
import static io.berth.placement.state.RecordTable.NONE;

import io.berth.placement.state.ClusterTable;
import io.berth.placement.state.FunctionTable;
import io.berth.placement.state.Limits;
import io.berth.placement.state.PlacementState;
import io.berth.placement.state.PolicySettings;
import io.berth.placement.state.SandboxTable;
import io.berth.placement.state.TokenBucket;
import io.berth.placement.state.WorkerTable;
import io.berth.schemas.protocol.StartCause;
import io.berth.schemas.protocol.WorkerState;

/**
 * Keeps each function's provisioned number of sandboxes started. A sandbox counts if it has the
 * current revision, is STARTING, IDLE or BUSY, and its worker is neither draining nor dead.
 * Disconnected workers count, so that a leader change starts nothing. Starts may evict, and are
 * paced by their own {@link TokenBucket}, independently of scale-up rate and tenant fairness.
 *
 * <p>A bounded number of functions is served per log entry. A function for which no worker fits
 * waits in a second list and retries when capacity is freed, or after a second.
 */
public final class ProvisionedConcurrency {
    /** Values of a sandbox's KEPT column; 0 means that the sandbox does not count. */
    private static final int RUNNABLE = 1;

    private static final int STARTING = 2;

    /** Values of a function's IN_PROVISION column; 0 means that the function is in no list. */
    private static final int IN_WORK = 1;

    private static final int WAITS_FOR_CAPACITY = 2;

    private static final int MAX_SERVED = 8;
    private static final int MAX_WAITERS_SERVED = 4;
    private static final int MAX_STARTS = 16;
    private static final int MAX_REAPPRAISED = 64;
    private static final long NEXT_CHECK_NS = 1_000_000_000L;

    private final PlacementCore core;
    private final PlacementState state;
    private final FunctionTable functions;
    private final SandboxTable sandboxes;
    private final WorkerTable workers;
    private final ClusterTable cell;

    ProvisionedConcurrency(final PlacementCore core) {
        this.core = core;
        this.state = core.state;
        this.functions = state.functions;
        this.sandboxes = state.sandboxes;
        this.workers = state.workers;
        this.cell = state.cell;
    }

    // ---- queries

    /** Returns how many of the provisioned sandboxes are started or starting. */
    int allocated(final int function) {
        final int wanted = functions.get(function, FunctionTable.PROVISIONED);
        final int kept = functions.get(function, FunctionTable.KEPT);
        return kept < wanted ? kept : wanted;
    }

    /** Returns how many of the provisioned sandboxes have finished starting. */
    public int available(final int function) {
        final int wanted = functions.get(function, FunctionTable.PROVISIONED);
        final int ready =
                functions.get(function, FunctionTable.KEPT)
                        - functions.get(function, FunctionTable.KEPT_STARTING);
        return ready < wanted ? ready : wanted;
    }

    /** Returns whether all provisioned sandboxes are ready, so those being drained may stop. */
    boolean isComplete(final int function) {
        return functions.get(function, FunctionTable.DELETED) == 1
                || available(function) >= functions.get(function, FunctionTable.PROVISIONED);
    }

    /** Returns whether provisioned concurrency protects the sandbox from expiry and eviction. */
    boolean isHeld(final int sandbox) {
        final int function = sandboxes.get(sandbox, SandboxTable.FUNCTION);
        return functions.get(function, FunctionTable.PROVISIONED) > 0
                && sandboxes.get(sandbox, SandboxTable.KEPT) != 0
                && functions.get(function, FunctionTable.KEPT)
                        <= functions.get(function, FunctionTable.PROVISIONED)
                && !core.sandboxes.isStale(sandbox);
    }

    /** Like {@link #isHeld}, but errs towards true while sweeps are still correcting the counts. */
    boolean mayBeHeld(final int sandbox) {
        return isHeld(sandbox)
                || (state.fleet.hasRecounts()
                        && functions.get(
                                        sandboxes.get(sandbox, SandboxTable.FUNCTION),
                                        FunctionTable.PROVISIONED)
                                > 0
                        && sandboxes.get(sandbox, SandboxTable.KEPT) != 0
                        && !core.sandboxes.isStale(sandbox));
    }

    /** Counts a spill-over if the next slot exceeds the provisioned concurrency. */
    void beforeGrant(final int function) {
        final int wanted = functions.get(function, FunctionTable.PROVISIONED);
        if (wanted > 0
                && functions.get(function, FunctionTable.IN_FLIGHT)
                        >= wanted * functions.perSandbox(function)) {
            functions.add(function, FunctionTable.SPILL_OVERS, 1);
        }
    }

    /** Whether the function has provisioned sandboxes, and holds more slots than these have. */
    boolean isExceeded(final int function) {
        final int wanted = functions.get(function, FunctionTable.PROVISIONED);
        return wanted > 0
                && functions.get(function, FunctionTable.IN_FLIGHT)
                        > wanted * functions.perSandbox(function);
    }

    // ---- counts

    /** Updates the counts after the sandbox or its worker has changed. */
    void recount(final int sandbox) {
        count(sandbox, countOf(sandbox));
    }

    /** Removes the sandbox from the counts. */
    void discount(final int sandbox) {
        count(sandbox, 0);
    }

    private int countOf(final int sandbox) {
        final int current = sandboxes.get(sandbox, SandboxTable.STATE);
        final boolean isLost =
                core.sandboxes.lacksLabels(sandbox) && !core.sandboxes.isFormer(sandbox);
        if (isLost
                || sandboxes.get(sandbox, SandboxTable.RETIRING) == 1
                || isLeaving(sandboxes.get(sandbox, SandboxTable.WORKER))) {
            return 0;
        }
        if (current == SandboxTable.STARTING) {
            return STARTING;
        }
        return current == SandboxTable.IDLE || current == SandboxTable.BUSY ? RUNNABLE : 0;
    }

    private boolean isLeaving(final int worker) {
        final int current = workers.get(worker, WorkerTable.STATE);
        return current == WorkerState.DRAINING.value()
                || current == WorkerState.DEAD.value()
                || workers.get(worker, WorkerTable.DRAINING) != 0;
    }

    private void count(final int sandbox, final int now) {
        final int before = sandboxes.get(sandbox, SandboxTable.KEPT);
        if (before == now) {
            return;
        }
        sandboxes.set(sandbox, SandboxTable.KEPT, now);
        if (core.sandboxes.isFormer(sandbox)) {
            // The counts were reset for the new revision and exclude this sandbox.
            return;
        }
        final int function = sandboxes.get(sandbox, SandboxTable.FUNCTION);
        final int kept =
                functions.get(function, FunctionTable.KEPT)
                        + (now == 0 ? 0 : 1)
                        - (before == 0 ? 0 : 1);
        functions.set(function, FunctionTable.KEPT, kept);
        functions.add(
                function,
                FunctionTable.KEPT_STARTING,
                (now == STARTING ? 1 : 0) - (before == STARTING ? 1 : 0));
        if (functions.get(function, FunctionTable.PROVISIONED) == 0) {
            return;
        }
        if (now == RUNNABLE) {
            core.workerDrains.replaced(function);
        }
        if (now == 0) {
            relist(function);
        }
        if (before == 0 && kept > functions.get(function, FunctionTable.PROVISIONED)) {
            release(function, 1);
        }
    }

    /** Makes the {@code count} least recently used sandboxes evictable again. */
    private void release(final int function, final int count) {
        int idle = state.pool.last(function);
        for (int i = 0; i < count && i < MAX_REAPPRAISED && idle != NONE; i++) {
            if (sandboxes.get(idle, SandboxTable.WORTH) == GreedyDual.PROVISIONED) {
                core.eviction.reappraise(idle);
                core.sandboxes.retime(idle);
            }
            idle = state.pool.previous(idle);
        }
    }

    // ---- settings

    /** Gives a new function a full token bucket. */
    void fill(final int function) {
        functions.set(
                function,
                FunctionTable.PROVISION_LEVEL,
                TokenBucket.full(state.policy.provisionSize(), state.policy.provisionPeriodNs()));
        functions.set(function, FunctionTable.PROVISION_AT_NS, state.nowNs());
    }

    /** Resets the counts, because existing sandboxes now belong to an earlier revision. */
    void newVersion(final int function) {
        functions.set(function, FunctionTable.KEPT, 0);
        functions.set(function, FunctionTable.KEPT_STARTING, 0);
    }

    /** Releases surplus sandboxes or schedules starts after the function's settings changed. */
    void changed(final int function) {
        final int surplus =
                functions.get(function, FunctionTable.KEPT)
                        - functions.get(function, FunctionTable.PROVISIONED);
        if (surplus > 0) {
            release(function, surplus);
        }
        core.workerDrains.replaced(function);
        relist(function);
    }

    /** Takes the function off the lists before its record is freed. */
    void forget(final int function) {
        leaveLists(function);
    }

    /** Converts every function's whole tokens to a new policy's rate and retries missing starts. */
    void beforePolicy(final PolicySettings policy) {
        if (policy.provisionSize() == state.policy.provisionSize()
                && policy.provisionPeriodNs() == state.policy.provisionPeriodNs()) {
            return;
        }
        for (int function = 0; function < functions.highWater(); function++) {
            if (functions.isLive(function)) {
                final long tokens =
                        TokenBucket.tokens(level(function), state.policy.provisionPeriodNs());
                final long most = policy.provisionSize();
                functions.set(
                        function,
                        FunctionTable.PROVISION_LEVEL,
                        (tokens < most ? tokens : most) * policy.provisionPeriodNs());
                functions.set(function, FunctionTable.PROVISION_AT_NS, state.nowNs());
                relist(function);
            }
        }
    }

    private long level(final int function) {
        return TokenBucket.levelAt(
                functions.get(function, FunctionTable.PROVISION_LEVEL),
                functions.get(function, FunctionTable.PROVISION_AT_NS),
                state.nowNs(),
                state.policy.provisionSize(),
                state.policy.provisionPeriodNs());
    }

    // ---- provisioning starts

    /** Puts the function on the work list if it lacks sandboxes, and otherwise takes it off. */
    void relist(final int function) {
        if (!isMissing(function)) {
            leaveLists(function);
        } else if (functions.get(function, FunctionTable.IN_PROVISION) != IN_WORK) {
            leaveLists(function);
            functions.set(function, FunctionTable.IN_PROVISION, IN_WORK);
            state.provisionWork.addLast(CELL, function);
        }
    }

    private boolean isMissing(final int function) {
        return functions.get(function, FunctionTable.DELETED) == 0
                && functions.get(function, FunctionTable.KEPT)
                        < functions.get(function, FunctionTable.PROVISIONED);
    }

    private void leaveLists(final int function) {
        if (functions.get(function, FunctionTable.IN_PROVISION) == IN_WORK) {
            state.provisionWork.remove(CELL, function);
        } else if (functions.get(function, FunctionTable.IN_PROVISION) == WAITS_FOR_CAPACITY) {
            state.provisionWaiters.remove(CELL, function);
            countWaiters(-1);
        }
        functions.set(function, FunctionTable.IN_PROVISION, 0);
    }

    private void countWaiters(final int by) {
        final int waiters = cell.get(ClusterTable.PROVISION_WAITERS) + by;
        cell.set(ClusterTable.PROVISION_WAITERS, waiters);
        if (cell.get(ClusterTable.PROVISION_CREDITS) > waiters) {
            cell.set(ClusterTable.PROVISION_CREDITS, waiters);
        }
    }

    /** Schedules a retry of all waiting functions after capacity was freed. */
    void capacityAppeared() {
        cell.set(ClusterTable.PROVISION_CREDITS, cell.get(ClusterTable.PROVISION_WAITERS));
    }

    /** Schedules a retry of one waiting function after a sandbox became evictable. */
    void idleAppeared() {
        final int credits = cell.get(ClusterTable.PROVISION_CREDITS);
        if (credits < cell.get(ClusterTable.PROVISION_WAITERS)) {
            cell.set(ClusterTable.PROVISION_CREDITS, credits + 1);
        }
    }

    boolean hasWork() {
        return cell.get(ClusterTable.PROVISION_HEAD) != NONE
                || cell.get(ClusterTable.PROVISION_CREDITS) > 0;
    }

    void run() {
        if (state.fleet.hasRecounts()) {
            // The counts are unreliable until the sweeps have recounted all workers.
            return;
        }
        for (int i = 0; i < MAX_SERVED && hasWorkAndSteps(); i++) {
            final int function = state.provisionWork.first(CELL);
            leaveLists(function);
            serve(function);
        }
        for (int i = 0;
                i < MAX_WAITERS_SERVED && cell.get(ClusterTable.PROVISION_CREDITS) > 0;
                i++) {
            if (!core.steps.areLeft()) {
                return;
            }
            cell.add(ClusterTable.PROVISION_CREDITS, -1);
            final int function = state.provisionWaiters.first(CELL);
            leaveLists(function);
            serve(function);
        }
    }

    private boolean hasWorkAndSteps() {
        return cell.get(ClusterTable.PROVISION_HEAD) != NONE && core.steps.areLeft();
    }

    private void serve(final int function) {
        core.steps.take(1);
        for (int i = 0; i < MAX_STARTS && isMissing(function); i++) {
            if (i > 0 && !core.steps.areLeft()) {
                break;
            }
            if (core.startFailures.isBackingOff(function)) {
                core.scheduler.wakeAt(
                        function, functions.get(function, FunctionTable.BACKOFF_UNTIL_NS));
                return;
            }
            final long periodNs = state.policy.provisionPeriodNs();
            final long level = level(function);
            final long untilNs =
                    TokenBucket.untilNextNs(level, state.policy.provisionSize(), periodNs);
            if (untilNs > 0) {
                core.scheduler.wakeAt(function, state.nowNs() + untilNs);
                return;
            }
            if (core.quotas.allow(function, 1) == 0) {
                return;
            }
            final int worker = core.starts.choice.choose(function, Limits.ANY_ZONE);
            if (worker == NONE) {
                waitForCapacity(function);
                return;
            }
            functions.set(function, FunctionTable.PROVISION_LEVEL, level - periodNs);
            functions.set(function, FunctionTable.PROVISION_AT_NS, state.nowNs());
            core.sandboxes.start(function, worker, StartCause.PROVISIONED);
        }
        relist(function);
    }

    /** Makes the function wait for capacity, and evicts for one more of its missing sandboxes. */
    private void waitForCapacity(final int function) {
        final int missing =
                functions.get(function, FunctionTable.PROVISIONED)
                        - functions.get(function, FunctionTable.KEPT);
        if (functions.get(function, FunctionTable.EVICTIONS) < missing
                && core.eviction.evictFor(function) == Eviction.NOT_YET) {
            core.eviction.retireSharedFor(function);
        }
        functions.set(function, FunctionTable.IN_PROVISION, WAITS_FOR_CAPACITY);
        state.provisionWaiters.addLast(CELL, function);
        countWaiters(1);
        core.scheduler.wakeAt(function, state.nowNs() + NEXT_CHECK_NS);
    }
}
