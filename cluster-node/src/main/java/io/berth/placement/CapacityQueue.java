package io.berth.placement;

import static io.berth.placement.state.PlacementState.CELL;
import static io.berth.placement.state.RecordTable.NONE;

import io.berth.placement.state.ClusterTable;
import io.berth.placement.state.FunctionTable;
import io.berth.placement.state.PlacementState;
import io.berth.placement.state.TenantTable;

/**
 * Queues the functions that wait for worker capacity (memory, sandboxes, start slots). Tenants
 * share the capacity by {@link DeficitRoundRobin}.
 *
 * <p>Whenever capacity is freed or a sandbox becomes idle, a scan tries first the functions with
 * prepaid starts, then those of tenants with deficit left in this round, then those of tenants in
 * the next round. A tenant that cannot use the free capacity is skipped until more is freed.
 *
 * <p>A tenant that needs more than can be freed in one step <em>gathers</em> capacity: tenants
 * without deficit take nothing until it has enough. To avoid blocking them forever, gathering
 * alternates with pauses, each lasting {@code standingQueueNs} and common to all tenants.
 */
final class CapacityQueue {
    private static final int NO_STAMP = -1;
    private static final int NONE_TRIED = -2;

    // Values of ClusterTable.SCAN.
    private static final int NO_SCAN = 0;
    private static final int SCAN_GOES_ON = 1;
    private static final int SCAN_ANEW = 2;

    /** Lowest bit of {@link TenantTable#RETRIES}; above it is the number of retries. */
    private static final int RETRY_DUE = 1;

    private static final int RETRY_BITS = 16;
    private static final int RETRY_MASK = (1 << RETRY_BITS) - 1;

    private final PlacementCore core;
    private final PlacementState state;
    private final FunctionTable functions;
    private final TenantTable tenants;
    private final ClusterTable cell;

    CapacityQueue(final PlacementCore core) {
        this.core = core;
        this.state = core.state;
        this.functions = state.functions;
        this.tenants = state.tenants;
        this.cell = state.cell;
    }

    // ---- queries

    /** Returns whether any function waits for capacity. Only then are tenants charged. */
    boolean isContended() {
        return cell.get(ClusterTable.CAPACITY_WAITERS) > 0;
    }

    /** Returns whether the tenant may take free capacity without waiting for another round. */
    boolean mayTake(final int tenant) {
        return !isContended()
                || core.roundRobin.hasDeficit(tenant)
                || (cell.get(ClusterTable.HOLDERS) == 0 && !hasWork());
    }

    /** Returns whether a tenant is gathering capacity, which blocks tenants without deficit. */
    boolean isHeld() {
        return cell.get(ClusterTable.HOLDERS) > 0;
    }

    boolean isWaiting(final int function) {
        return functions.get(function, FunctionTable.WAITS) == FunctionTable.CAPACITY;
    }

    /** Returns the tenant's next function to try in this round, or -1 if there is none. */
    int nextOf(final int tenant) {
        return hasNext() && core.roundRobin.hasDeficit(tenant)
                ? state.capacityWaiters.first(tenant)
                : NONE;
    }

    // ---- entering, leaving

    /** Queues the function, to be tried on its tenant's next turn. */
    void enter(final int function) {
        final int tenant = functions.get(function, FunctionTable.TENANT);
        functions.set(function, FunctionTable.WAITS, FunctionTable.CAPACITY);
        functions.set(function, FunctionTable.WAIT_STAMP, NO_STAMP);
        state.capacityWaiters.add(function);
        count(tenant, 1);
        if (tenants.get(tenant, TenantTable.CAPACITY_WAITERS) > 1) {
            state.tenantQueue.remove(tenant);
        }
        join(tenant);
    }

    /** Queues a function whose attempt just failed, to be retried when capacity is freed. */
    void enterTried(final int function) {
        final int tenant = functions.get(function, FunctionTable.TENANT);
        refresh(tenant);
        functions.set(function, FunctionTable.WAITS, FunctionTable.CAPACITY);
        final long stamp = tryStamp(tenant);
        functions.set(function, FunctionTable.WAIT_STAMP, stamp);
        tenants.set(tenant, TenantTable.TRIED_STAMP, stamp);
        state.capacityWaiters.setAside(function);
        if (!core.roundRobin.hasDeficit(tenant)) {
            tenants.set(
                    tenant,
                    TenantTable.RETRIES,
                    tenants.get(tenant, TenantTable.RETRIES) | RETRY_DUE);
        }
        count(tenant, 1);
        if (tenants.get(tenant, TenantTable.CAPACITY_WAITERS) == 1) {
            join(tenant);
        }
    }

    void leave(final int function) {
        final int tenant = functions.get(function, FunctionTable.TENANT);
        functions.set(function, FunctionTable.WAITS, FunctionTable.NOTHING);
        state.capacityWaiters.remove(function);
        count(tenant, -1);
        if (tenants.get(tenant, TenantTable.CAPACITY_WAITERS) == 0) {
            state.tenantQueue.remove(tenant);
            unhold(tenant);
        } else {
            placeChanged(tenant);
        }
    }

    /** Repositions the function after a change to its waiting invocations. */
    void replace(final int function) {
        state.capacityWaiters.remove(function);
        state.capacityWaiters.restore(function);
        placeChanged(functions.get(function, FunctionTable.TENANT));
    }

    private void count(final int tenant, final int by) {
        tenants.add(tenant, TenantTable.CAPACITY_WAITERS, by);
        cell.add(ClusterTable.CAPACITY_WAITERS, by);
    }

    private void join(final int tenant) {
        tenants.set(tenant, TenantTable.SKIPPED_AT, NO_STAMP);
        tenants.set(
                tenant, TenantTable.QUEUE_KEY, keyOf(tenant, state.capacityWaiters.first(tenant)));
        state.tenantQueue.add(tenant);
    }

    private long keyOf(final int tenant, final int first) {
        return first != NONE && functions.get(first, FunctionTable.PAID_STARTS) > 0
                ? 0
                : tenants.get(tenant, TenantTable.NEXT_ROUND);
    }

    /** Repositions the tenant after its deficit or its first waiting function has changed. */
    void placeChanged(final int tenant) {
        if (!core.roundRobin.hasDeficit(tenant)) {
            unhold(tenant);
        }
        if (tenants.get(tenant, TenantTable.CAPACITY_WAITERS) > 0) {
            state.tenantQueue.remove(tenant);
            if (isSkipped(tenant)) {
                addSkipped(tenant);
            } else {
                join(tenant);
            }
        }
    }

    private boolean isSkipped(final int tenant) {
        return tenants.get(tenant, TenantTable.SKIPPED_AT) == cell.get(ClusterTable.CAPACITY_STAMP);
    }

    private void addSkipped(final int tenant) {
        tenants.set(
                tenant,
                TenantTable.QUEUE_KEY,
                keyOf(tenant, state.capacityWaiters.firstAside(tenant)));
        state.tenantQueue.setAside(tenant);
    }

    private void skip(final int tenant) {
        state.tenantQueue.remove(tenant);
        tenants.set(tenant, TenantTable.SKIPPED_AT, cell.get(ClusterTable.CAPACITY_STAMP));
        addSkipped(tenant);
    }

    // ---- events

    /** Requests a scan because capacity was freed or an idle sandbox became evictable. */
    void capacityAppeared() {
        if (cell.get(ClusterTable.SCAN) != NO_SCAN) {
            cell.set(ClusterTable.SCAN, SCAN_ANEW);
        } else {
            restart();
        }
    }

    private void restart() {
        cell.set(ClusterTable.SCAN, NO_SCAN);
        if (isContended()) {
            cell.add(ClusterTable.CAPACITY_STAMP, 1);
            cell.set(ClusterTable.HOLDERS, 0);
            state.tenantQueue.takeBack(CELL);
        }
    }

    private void refresh(final int tenant) {
        final int tried = state.capacityWaiters.firstAside(tenant);
        if (tried != NONE
                && tenants.get(tenant, TenantTable.TRIED_STAMP) >> RETRY_BITS
                        != cell.get(ClusterTable.CAPACITY_STAMP)) {
            retry(tenant);
        }
    }

    /**
     * Returns the stamp of the tenant's current attempt, which changes with every retry. The stamp
     * alone determines whether a function counts as tried, also after a snapshot is loaded.
     */
    private long tryStamp(final int tenant) {
        return cell.get(ClusterTable.CAPACITY_STAMP) << RETRY_BITS
                | tenants.get(tenant, TenantTable.RETRIES) >> 1;
    }

    /** Returns whether the function is waiting and was tried since capacity was last freed. */
    boolean isTried(final int function) {
        return isWaiting(function)
                && functions.get(function, FunctionTable.WAIT_STAMP)
                        == tryStamp(functions.get(function, FunctionTable.TENANT));
    }

    private void retry(final int tenant) {
        state.capacityWaiters.takeBack(tenant);
        tenants.set(tenant, TenantTable.TRIED_STAMP, NONE_TRIED);
        tenants.set(
                tenant,
                TenantTable.RETRIES,
                ((tenants.get(tenant, TenantTable.RETRIES) >> 1) + 1 & RETRY_MASK) << 1);
        placeChanged(tenant);
    }

    // ---- the scan

    boolean hasWork() {
        return hasNext() || cell.get(ClusterTable.SCAN) == SCAN_ANEW;
    }

    /**
     * Pauses the scan at the end of a log entry. The scan later resumes instead of restarting, so
     * that functions at the back of the queue do not starve.
     */
    void entryOver() {
        if (hasNext()) {
            if (cell.get(ClusterTable.SCAN) == NO_SCAN) {
                cell.set(ClusterTable.SCAN, SCAN_GOES_ON);
            }
        } else if (cell.get(ClusterTable.SCAN) == SCAN_GOES_ON) {
            cell.set(ClusterTable.SCAN, NO_SCAN);
        }
    }

    private boolean hasNext() {
        final int tenant = state.tenantQueue.first();
        return tenant != NONE
                && (cell.get(ClusterTable.HOLDERS) == 0
                        || tenants.get(tenant, TenantTable.QUEUE_KEY)
                                <= cell.get(ClusterTable.ROUND));
    }

    /** Removes and returns the next function to try, or returns -1 if this step found none. */
    int next() {
        if (!hasNext()) {
            restart();
            return NONE;
        }
        final int tenant = state.tenantQueue.first();
        refresh(tenant);
        final int function = state.capacityWaiters.first(tenant);
        if (function == NONE && (tenants.get(tenant, TenantTable.RETRIES) & RETRY_DUE) != 0) {
            core.roundRobin.advanceTo(tenant);
            retry(tenant);
            return NONE;
        }
        if (function == NONE) {
            skip(tenant);
            return NONE;
        }
        if (state.tenantQueue.first() != tenant) {
            return NONE;
        }
        if (tenants.get(tenant, TenantTable.QUEUE_KEY) > cell.get(ClusterTable.ROUND)) {
            core.roundRobin.advanceTo(tenant);
        }
        leave(function);
        return function;
    }

    // ---- gathering

    /** Blocks tenants without deficit for a while, until a worker has enough evictable capacity. */
    void gather(final int function) {
        final int tenant = functions.get(function, FunctionTable.TENANT);
        if (tenants.get(tenant, TenantTable.GATHERS_SINCE_NS) == 0) {
            tenants.set(tenant, TenantTable.GATHERS_SINCE_NS, state.nowNs());
        }
        final long periodNs = state.policy.standingQueueNs();
        final long sinceNs = sinceGatheredNs(periodNs);
        final long periods = sinceNs / periodNs;
        final long untilNs = state.nowNs() + periodNs - sinceNs % periodNs;
        core.scheduler.wakeAt(function, untilNs);
        if ((periods & 1) == 0) {
            core.shares.gathers(function, untilNs);
        }
        if ((periods & 1) != 0) {
            unhold(tenant);
        } else if (tenants.get(tenant, TenantTable.HOLDS_AT)
                != cell.get(ClusterTable.CAPACITY_STAMP)) {
            tenants.set(tenant, TenantTable.HOLDS_AT, cell.get(ClusterTable.CAPACITY_STAMP));
            cell.add(ClusterTable.HOLDERS, 1);
        }
    }

    /**
     * Returns the time since the gather-and-pause cycle started. All tenants share one cycle,
     * because staggered cycles could block the other tenants forever.
     */
    private long sinceGatheredNs(final long periodNs) {
        final long nowNs = state.nowNs();
        if (cell.get(ClusterTable.GATHER_BASE_NS) == 0
                || nowNs - cell.get(ClusterTable.GATHER_SEEN_NS) > 2 * periodNs) {
            cell.set(ClusterTable.GATHER_BASE_NS, nowNs);
        }
        cell.set(ClusterTable.GATHER_SEEN_NS, nowNs);
        return nowNs - cell.get(ClusterTable.GATHER_BASE_NS);
    }

    /** Returns whether the tenant has started gathering capacity and has not yet received any. */
    boolean isGathering(final int tenant) {
        return tenants.get(tenant, TenantTable.GATHERS_SINCE_NS) != 0;
    }

    /** Ends the tenant's gathering because it received capacity, and resets the cycle. */
    void gathered(final int tenant) {
        if (isGathering(tenant)) {
            tenants.set(tenant, TenantTable.GATHERS_SINCE_NS, 0);
            cell.set(ClusterTable.GATHER_BASE_NS, 0);
        }
    }

    /** Releases the tenant's hold on capacity after a prepaid start, unless it has deficit left. */
    void paidStartUsed(final int tenant) {
        if (!core.roundRobin.hasDeficit(tenant)) {
            unhold(tenant);
        }
    }

    private void unhold(final int tenant) {
        if (tenants.get(tenant, TenantTable.HOLDS_AT) == cell.get(ClusterTable.CAPACITY_STAMP)) {
            cell.add(ClusterTable.HOLDERS, -1);
        }
        tenants.set(tenant, TenantTable.HOLDS_AT, NO_STAMP);
    }
}
