package io.berth.placement;

import static io.berth.placement.state.RecordTable.NONE;

import io.berth.migration.LevelRule;
import io.berth.placement.state.ClusterTable;
import io.berth.placement.state.FunctionTable;
import io.berth.placement.state.PlacementState;
import io.berth.placement.state.SandboxTable;
import io.berth.placement.state.TenantMemory;
import io.berth.placement.state.TenantTable;
import io.berth.placement.state.WorkerTable;

/**
 * Protects tenants that are within their fair share of worker memory (rule 60). Such a tenant keeps
 * its recently used sandboxes, reuses them without waiting for its round-robin turn, and waits for
 * capacity instead of being rejected. Running calls are never preempted, so capacity lost to
 * another tenant's burst would be gone until those calls finish.
 */
final class FairShares {
    /** A sandbox is kept for this long after its last use. */
    private static final long KEPT_NS = 5_000_000_000L;

    /** A function's only sandbox is kept for this long after its last use. */
    private static final long LAST_KEPT_NS = 60_000_000_000L;

    private static final int MAX_WORKERS = 64;
    private static final int MAX_SANDBOXES = 32;

    private final PlacementCore core;
    private final PlacementState state;
    private final TenantTable tenants;
    private final FunctionTable functions;
    private final SandboxTable sandboxes;
    private final WorkerTable workers;

    FairShares(final PlacementCore core) {
        this.core = core;
        this.state = core.state;
        this.tenants = state.tenants;
        this.functions = state.functions;
        this.sandboxes = state.sandboxes;
        this.workers = state.workers;
    }

    /** Returns whether fair shares are enabled and another tenant is active. */
    boolean hasRivals(final int function) {
        return state.level.has(LevelRule.FAIR_SHARES)
                && state.tenantMemory.weightOfOthers(tenantOf(function)) > 0;
    }

    /** Returns whether the sandbox is protected from eviction for this function. */
    boolean isKept(final int sandbox, final int function) {
        final int owner = state.tenantOfSandbox(sandbox);
        final int claimant = tenantOf(function);
        if (owner == claimant || !isInUse(sandbox)) {
            return false;
        }
        // The claimant counts as active, although it may have neither a sandbox nor a waiting call.
        final long othersWeight =
                state.tenantMemory.weightOfOthers(claimant) + weightOf(claimant) - weightOf(owner);
        return isWithinShare(owner, 0, othersWeight);
    }

    private boolean isInUse(final int sandbox) {
        final int current = sandboxes.get(sandbox, SandboxTable.STATE);
        if (current != SandboxTable.IDLE) {
            return TenantMemory.isHeld(current);
        }
        final boolean isLast =
                functions.get(sandboxes.get(sandbox, SandboxTable.FUNCTION), FunctionTable.KEPT)
                        <= 1;
        return state.nowNs() - sandboxes.get(sandbox, SandboxTable.SINCE_NS)
                < (isLast ? LAST_KEPT_NS : KEPT_NS);
    }

    /**
     * Returns whether evictions for the function must spare other tenants' protected sandboxes.
     * They need not if the function's size or labels would then make it starve.
     */
    boolean sparesKept(final int function) {
        if (!hasRivals(function)) {
            return false;
        }
        // A tenant within its share is entitled to more memory, not just to reusing its own.
        final boolean countsOwn = !staysWithinShare(function);
        final int size = state.candidates.size();
        for (int i = 0; i < size && i < MAX_WORKERS; i++) {
            final int worker = state.candidates.get((function + i) % size);
            if (mayHost(worker, function) && hasRoomBesideKept(worker, function, countsOwn)) {
                return true;
            }
        }
        return false;
    }

    private boolean hasRoomBesideKept(
            final int worker, final int function, final boolean countsOwn) {
        long missingMb =
                (long) functions.get(function, FunctionTable.MEMORY_MB) - workers.freeMb(worker);
        boolean hasPlace =
                !state.sandboxes.isFull()
                        && workers.get(worker, WorkerTable.SANDBOXES)
                                < workers.get(worker, WorkerTable.MAX_SANDBOXES);
        // Examine the newest sandboxes first: they most likely belong to a burst.
        int sandbox = state.workerSandboxes.last(worker);
        for (int i = 0; i < MAX_SANDBOXES && sandbox != NONE && (missingMb > 0 || !hasPlace); i++) {
            if (!isKept(sandbox, function)
                    && !core.provisioned.isHeld(sandbox)
                    && (countsOwn
                            || state.tenantOfSandbox(sandbox) != tenantOf(function)
                            || !isInUse(sandbox))) {
                missingMb -= state.footprintMb(sandbox);
                hasPlace = true;
            }
            core.steps.takeNodes(1);
            sandbox = state.workerSandboxes.previous(sandbox);
        }
        return missingMb <= 0 && hasPlace;
    }

    /** Returns whether the function may reuse an idle sandbox outside its tenant's turn. */
    boolean reusesFreely(final int function) {
        final int tenant = tenantOf(function);
        return core.capacity.isContended()
                && hasRivals(function)
                && state.nowNs() >= state.cell.get(ClusterTable.TURNS_UNTIL_NS)
                && isWithinShare(tenant, 0, state.tenantMemory.weightOfOthers(tenant));
    }

    /** Suspends out-of-turn reuse while the function gathers capacity from protected sandboxes. */
    void gathers(final int function, final long untilNs) {
        if (hasRivals(function)
                && untilNs > state.cell.get(ClusterTable.TURNS_UNTIL_NS)
                && !sparesKept(function)) {
            state.cell.set(ClusterTable.TURNS_UNTIL_NS, untilNs);
        }
    }

    /** Returns whether a call without mayWait still waits for its function's first sandbox. */
    boolean waitsForRoom(final int function) {
        if (!hasRivals(function)
                || state.sandboxes.isFull()
                || tenants.get(tenantOf(function), TenantTable.HELD_MB) > 0
                        && !staysWithinShare(function)) {
            return false;
        }
        final int size = state.candidates.size();
        for (int i = 0; i < size && i < MAX_WORKERS; i++) {
            if (mayHost(state.candidates.get((function + i) % size), function)) {
                return true;
            }
        }
        return false;
    }

    private boolean mayHost(final int worker, final int function) {
        core.steps.takeNodes(1);
        return workers.largestMb(worker) >= functions.get(function, FunctionTable.MEMORY_MB)
                && core.eviction.mayServe(worker, function)
                && !core.startFailures.isSuspectFor(function, worker);
    }

    /** Returns whether the tenant stays within its share with one more sandbox of the function. */
    private boolean staysWithinShare(final int function) {
        final int tenant = tenantOf(function);
        return isWithinShare(
                tenant,
                functions.get(function, FunctionTable.MEMORY_MB),
                state.tenantMemory.weightOfOthers(tenant));
    }

    private boolean isWithinShare(final int tenant, final int moreMb, final long othersWeight) {
        final long shareMb =
                state.cell.get(ClusterTable.TOTAL_MB)
                        * weightOf(tenant)
                        / (weightOf(tenant) + othersWeight);
        return tenants.get(tenant, TenantTable.HELD_MB) + moreMb <= shareMb;
    }

    private int weightOf(final int tenant) {
        return tenants.get(tenant, TenantTable.WEIGHT);
    }

    private int tenantOf(final int function) {
        return functions.get(function, FunctionTable.TENANT);
    }
}
