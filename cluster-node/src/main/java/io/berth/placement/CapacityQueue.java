package io.berth.placement;

import static io.berth.placement.state.PlacementState.CELL;
import static io.berth.placement.state.RecordTable.NONE;

import io.berth.placement.state.CellTable;
import io.berth.placement.state.FunctionTable;
import io.berth.placement.state.PlacementState;
import io.berth.placement.state.TenantTable;

/**
 * The functions that wait for capacity on workers: memory, sandboxes, start slots. Tenants share it
 * by {@link DeficitRoundRobin}.
 *
 * <p>Each time capacity comes free or a sandbox becomes idle, a scan tries everyone who waits, in
 * this order:
 *
 * <ol>
 *   <li>functions with paid starts, for which idle sandboxes are being stopped;
 *   <li>functions of tenants that have deficit left in this round;
 *   <li>where none of these can use what is free, functions of tenants in the next round.
 * </ol>
 *
 * A tenant none of whose functions can use what is free is skipped until more comes free.
 *
 * <p>A tenant with deficit left may need more than can be freed at once. It then gathers capacity:
 * until it has enough, tenants without deficit take nothing, and idle sandboxes stay for it. It
 * holds capacity in this way for {@code standingQueueNs}, then lets go for as long, so that one
 * that waits for runs without end does not hold up all others. These periods are the same for all
 * tenants.
 */
final class CapacityQueue {
    private static final int NO_STAMP = -1;
    private static final int NONE_TRIED = -2;

    // Values of CellTable.SCAN.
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
    private final CellTable cell;

    CapacityQueue(final PlacementCore core) {
        this.core = core;
        this.state = core.state;
        this.functions = state.functions;
        this.tenants = state.tenants;
        this.cell = state.cell;
    }

    // ---- what others ask

    /**
     * @return whether someone waits for capacity, so that what is taken is counted.
     */
    boolean isContended() {
        return cell.get(CellTable.CAPACITY_WAITERS) > 0;
    }

    /**
     * @return whether the tenant may take what is free without waiting for another round.
     */
    boolean mayTake(final int tenant) {
        return !isContended()
                || core.roundRobin.hasDeficit(tenant)
                || (cell.get(CellTable.HOLDERS) == 0 && !hasWork());
    }

    /**
     * @return whether capacity is being gathered, so that tenants without deficit left take
     *     nothing.
     */
    boolean isHeld() {
        return cell.get(CellTable.HOLDERS) > 0;
    }

    boolean isWaiting(final int function) {
        return functions.get(function, FunctionTable.WAITS) == FunctionTable.CAPACITY;
    }

    /**
     * @return the function of the tenant that is about to be tried, as the tenant has deficit left;
     *     -1: none.
     */
    int nextOf(final int tenant) {
        return hasNext() && core.roundRobin.hasDeficit(tenant)
                ? state.capacityWaiters.first(tenant)
                : NONE;
    }

    // ---- entering, leaving

    /** The function waits for capacity and is to be tried when its tenant comes next. */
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

    /** The function was tried in vain, and is again when capacity comes free. */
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

    /** The function is taken out. */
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

    /** What waits for the function has changed, and with it its place. */
    void replace(final int function) {
        state.capacityWaiters.remove(function);
        state.capacityWaiters.restore(function);
        placeChanged(functions.get(function, FunctionTable.TENANT));
    }

    private void count(final int tenant, final int by) {
        tenants.add(tenant, TenantTable.CAPACITY_WAITERS, by);
        cell.add(CellTable.CAPACITY_WAITERS, by);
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

    /** The tenant's deficit, or who is first of those that wait, has changed. */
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
        return tenants.get(tenant, TenantTable.SKIPPED_AT) == cell.get(CellTable.CAPACITY_STAMP);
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
        tenants.set(tenant, TenantTable.SKIPPED_AT, cell.get(CellTable.CAPACITY_STAMP));
        addSkipped(tenant);
    }

    // ---- events

    /** Capacity has come free, or an idle sandbox could make way. */
    void capacityAppeared() {
        if (cell.get(CellTable.SCAN) != NO_SCAN) {
            cell.set(CellTable.SCAN, SCAN_ANEW);
        } else {
            restart();
        }
    }

    private void restart() {
        cell.set(CellTable.SCAN, NO_SCAN);
        if (isContended()) {
            cell.add(CellTable.CAPACITY_STAMP, 1);
            cell.set(CellTable.HOLDERS, 0);
            state.tenantQueue.takeBack(CELL);
        }
    }

    private void refresh(final int tenant) {
        final int tried = state.capacityWaiters.firstAside(tenant);
        if (tried != NONE
                && tenants.get(tenant, TenantTable.TRIED_STAMP) >> RETRY_BITS
                        != cell.get(CellTable.CAPACITY_STAMP)) {
            retry(tenant);
        }
    }

    /**
     * Marks what is tried now. It is another after each retry, also of the same capacity: by it
     * alone a function is among those that were tried or not, after a load too.
     */
    private long tryStamp(final int tenant) {
        return cell.get(CellTable.CAPACITY_STAMP) << RETRY_BITS
                | tenants.get(tenant, TenantTable.RETRIES) >> 1;
    }

    /**
     * @return whether the function waits and was tried since capacity last came free.
     */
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
        return hasNext() || cell.get(CellTable.SCAN) == SCAN_ANEW;
    }

    /**
     * The entry has tried as many as it may. A scan that is not through goes on from where it is,
     * and capacity that comes free meanwhile is for the next one: if each began anew, those behind
     * many for whom there is none would never be tried.
     */
    void entryOver() {
        if (hasNext()) {
            if (cell.get(CellTable.SCAN) == NO_SCAN) {
                cell.set(CellTable.SCAN, SCAN_GOES_ON);
            }
        } else if (cell.get(CellTable.SCAN) == SCAN_GOES_ON) {
            cell.set(CellTable.SCAN, NO_SCAN);
        }
    }

    private boolean hasNext() {
        final int tenant = state.tenantQueue.first();
        return tenant != NONE
                && (cell.get(CellTable.HOLDERS) == 0
                        || tenants.get(tenant, TenantTable.QUEUE_KEY) <= cell.get(CellTable.ROUND));
    }

    /**
     * @return the function that is to be tried now, which is taken out; -1 where there is none yet,
     *     in this step.
     */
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
        if (tenants.get(tenant, TenantTable.QUEUE_KEY) > cell.get(CellTable.ROUND)) {
            core.roundRobin.advanceTo(tenant);
        }
        leave(function);
        return function;
    }

    // ---- gathering

    /**
     * The tenant has deficit left, or has paid, and no worker has enough idle to make way yet:
     * others wait until it has, for a while.
     */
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
                != cell.get(CellTable.CAPACITY_STAMP)) {
            tenants.set(tenant, TenantTable.HOLDS_AT, cell.get(CellTable.CAPACITY_STAMP));
            cell.add(CellTable.HOLDERS, 1);
        }
    }

    /**
     * All tenants gather in the same periods and let go in the same: else some that begin one after
     * another would hold up all others for good.
     *
     * @return for how long capacity has been gathered and let go in turn.
     */
    private long sinceGatheredNs(final long periodNs) {
        final long nowNs = state.nowNs();
        if (cell.get(CellTable.GATHER_BASE_NS) == 0
                || nowNs - cell.get(CellTable.GATHER_SEEN_NS) > 2 * periodNs) {
            cell.set(CellTable.GATHER_BASE_NS, nowNs);
        }
        cell.set(CellTable.GATHER_SEEN_NS, nowNs);
        return nowNs - cell.get(CellTable.GATHER_BASE_NS);
    }

    /**
     * @return whether the tenant has gathered capacity and got none since.
     */
    boolean isGathering(final int tenant) {
        return tenants.get(tenant, TenantTable.GATHERS_SINCE_NS) != 0;
    }

    /**
     * The tenant has got capacity: what gathering is for is reached, and its periods begin anew.
     */
    void gathered(final int tenant) {
        if (isGathering(tenant)) {
            tenants.set(tenant, TenantTable.GATHERS_SINCE_NS, 0);
            cell.set(CellTable.GATHER_BASE_NS, 0);
        }
    }

    /** A function of the tenant has used what was paid for it: only deficit lets it gather on. */
    void paidStartUsed(final int tenant) {
        if (!core.roundRobin.hasDeficit(tenant)) {
            unhold(tenant);
        }
    }

    private void unhold(final int tenant) {
        if (tenants.get(tenant, TenantTable.HOLDS_AT) == cell.get(CellTable.CAPACITY_STAMP)) {
            cell.add(CellTable.HOLDERS, -1);
        }
        tenants.set(tenant, TenantTable.HOLDS_AT, NO_STAMP);
    }
}
