package io.berth.placement;

import static io.berth.placement.state.RecordTable.NONE;

import io.berth.placement.state.FunctionTable;
import io.berth.placement.state.IndexList;
import io.berth.placement.state.PlacementState;
import io.berth.placement.state.TenantTable;

/**
 * The quotas of tenants (rule 61). No sandbox starts that would take the memory of all sandboxes of
 * its tenant above the quota; idle sandboxes of the tenant's other functions make way for it. The
 * quota of code is only stored here, and the nodes' code stores enforce it.
 */
final class TenantQuotas {
    /** Idle sandboxes that are looked at for one function in an entry. */
    private static final int MAX_LOOKED_AT = 32;

    /** A function at the quota is tried again after this, whatever else wakes it. */
    private static final long RETRY_NS = 1_000_000_000L;

    private final PlacementCore core;
    private final PlacementState state;
    private final TenantTable tenants;
    private final FunctionTable functions;
    private final IndexList idleFunctions;

    TenantQuotas(final PlacementCore core) {
        this.core = core;
        this.state = core.state;
        this.tenants = state.tenants;
        this.functions = state.functions;
        this.idleFunctions = state.idleFunctions;
    }

    /**
     * Sets each quota that is not negative; 0 removes it. A new memory quota takes one pass over
     * the functions, as it is one operator's command.
     */
    void set(final int tenant, final int memoryQuotaMb, final int codeQuotaMb) {
        if (codeQuotaMb >= 0) {
            tenants.set(tenant, TenantTable.CODE_QUOTA_MB, codeQuotaMb);
        }
        final int beforeMb = tenants.get(tenant, TenantTable.MEMORY_QUOTA_MB);
        if (memoryQuotaMb < 0 || memoryQuotaMb == beforeMb) {
            return;
        }
        tenants.set(tenant, TenantTable.MEMORY_QUOTA_MB, memoryQuotaMb);
        for (int function = 0; function < functions.highWater(); function++) {
            if (functions.isLive(function)
                    && tenantOf(function) == tenant
                    && functions.get(function, FunctionTable.IDLE) > 0) {
                if (beforeMb == 0) {
                    idleFunctions.addLast(tenant, function);
                } else if (memoryQuotaMb == 0) {
                    idleFunctions.remove(tenant, function);
                }
                if (isExceeded(function)) {
                    core.scheduler.wakeAt(function, state.nowNs() + 1);
                }
            }
        }
    }

    /** The memory quota of the function's tenant; 0 if it has none. */
    int quotaMb(final int function) {
        return tenants.get(tenantOf(function), TenantTable.MEMORY_QUOTA_MB);
    }

    /** The memory that the sandboxes of its tenant would have with one more of the function. */
    long neededMb(final int function) {
        return tenants.get(tenantOf(function), TenantTable.USED_MB) + memoryMb(function);
    }

    /** Whether the quota allows one more sandbox of the function now. */
    boolean admits(final int function) {
        return quotaMb(function) == 0 || neededMb(function) <= quotaMb(function);
    }

    /** Whether it would, if the idle and stopping sandboxes of the tenant were gone. */
    boolean admitsWithoutIdle(final int function) {
        return quotaMb(function) == 0
                || memoryMb(function)
                        <= leftAfterStopsMb(function)
                                + tenants.get(tenantOf(function), TenantTable.IDLE_MB);
    }

    /**
     * Whether only the end of a booking or a run of another function can make the quota admit it.
     */
    boolean awaitsBusy(final int function) {
        return !admitsWithoutIdle(function) && memoryMb(function) <= quotaMb(function);
    }

    /** Whether the tenant has more than a lowered quota, even without what is stopping. */
    boolean isExceeded(final int function) {
        return quotaMb(function) > 0 && leftAfterStopsMb(function) < 0;
    }

    private long leftAfterStopsMb(final int function) {
        final int tenant = tenantOf(function);
        return quotaMb(function)
                - tenants.get(tenant, TenantTable.USED_MB)
                + tenants.get(tenant, TenantTable.STOPPING_MB);
    }

    /** Returns how many of these starts the quota allows now, and makes room for the others. */
    long allow(final int function, final long starts) {
        if (quotaMb(function) == 0 || starts <= 0) {
            return starts;
        }
        final long leftMb =
                quotaMb(function) - tenants.get(tenantOf(function), TenantTable.USED_MB);
        final long allowed = Math.max(0, leftMb / memoryMb(function));
        if (allowed >= starts) {
            return starts;
        }
        // Whole sandboxes only: nothing is stopped for a start that would still not be allowed.
        final long reachable =
                (leftAfterStopsMb(function) + tenants.get(tenantOf(function), TenantTable.IDLE_MB))
                        / memoryMb(function);
        if (reachable > allowed) {
            makeRoom(function, Math.min(starts, reachable) * memoryMb(function));
        }
        core.scheduler.wakeAt(function, state.nowNs() + RETRY_NS);
        return allowed;
    }

    private void makeRoom(final int function, final long roomMb) {
        final int tenant = tenantOf(function);
        for (int i = 0;
                i < MAX_LOOKED_AT
                        && leftAfterStopsMb(function) < roomMb
                        && !idleFunctions.isEmpty(tenant)
                        && (i == 0 || core.steps.areLeft());
                i++) {
            final int other = idleFunctions.first(tenant);
            final int idle = state.pool.last(other);
            core.steps.takeNodes(1);
            if (other != function && idle != NONE && mayGo(idle, other)) {
                core.sandboxes.stop(idle);
            } else {
                // The next search then begins with those that this one has not reached.
                idleFunctions.remove(tenant, other);
                idleFunctions.addLast(tenant, other);
            }
        }
    }

    /** A sandbox that was started for a waiting call serves that call first. */
    private boolean mayGo(final int idle, final int function) {
        return !core.provisioned.mayBeHeld(idle)
                && (state.sandboxes.used(idle) > 0
                        || functions.get(function, FunctionTable.QUEUED) == 0);
    }

    /** Whether a call without {@code mayWait} can count on idle sandboxes to make room for it. */
    boolean makesRoomAtOnce(final int function) {
        allow(function, 1);
        return leftAfterStopsMb(function) >= memoryMb(function);
    }

    /** Stops idle sandboxes of the function while its tenant is above a lowered quota. */
    void trim(final int function) {
        for (int i = 0; isExceeded(function) && !state.pool.isEmpty(function); i++) {
            if (i == MAX_LOOKED_AT || !core.steps.areLeft()) {
                core.scheduler.wakeAt(function, state.nowNs() + 1);
                return;
            }
            core.sandboxes.stop(state.pool.last(function));
        }
    }

    /** The function has one idle sandbox more (1) or less (-1), which its count includes. */
    void idleChanged(final int function, final int by) {
        if (quotaMb(function) > 0) {
            final int idle = functions.get(function, FunctionTable.IDLE);
            if (idle == 0) {
                idleFunctions.remove(tenantOf(function), function);
            } else if (idle == 1 && by > 0) {
                idleFunctions.addLast(tenantOf(function), function);
            }
        }
    }

    /** A sandbox of the function is idle or gone, which those that wait at the quota can use. */
    void roomAppeared(final int function) {
        if (quotaMb(function) > 0) {
            core.scheduler.tenantSlotFreed(tenantOf(function));
        }
    }

    private int memoryMb(final int function) {
        return functions.get(function, FunctionTable.MEMORY_MB);
    }

    private int tenantOf(final int function) {
        return functions.get(function, FunctionTable.TENANT);
    }
}
