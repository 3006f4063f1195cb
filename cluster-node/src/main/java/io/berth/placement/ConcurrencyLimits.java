package io.berth.placement;

import io.berth.migration.LevelRule;
import io.berth.placement.state.ClusterTable;
import io.berth.placement.state.FunctionTable;
import io.berth.placement.state.PlacementState;
import io.berth.placement.state.TenantTable;
import io.berth.schemas.protocol.RejectReason;

/**
 * Enforces concurrency limits (rule 38): the tenant's limit, a function's reserved concurrency
 * (both guarantee and maximum), and the tenant's unreserved pool. Maintains the necessary totals.
 */
public final class ConcurrencyLimits {
    private static final long NONE_RESERVED = PlacementCommands.FunctionSettings.NONE_RESERVED;

    private final PlacementState state;
    private final FunctionTable functions;
    private final TenantTable tenants;

    ConcurrencyLimits(final PlacementState state) {
        this.state = state;
        this.functions = state.functions;
        this.tenants = state.tenants;
    }

    // ---- checks before granting a slot

    boolean mayTakeSlot(final int function) {
        return blocking(function) == RejectReason.NONE;
    }

    /** Returns the limit that denies the function another slot, or NONE. */
    public RejectReason blocking(final int function) {
        final int tenant = functions.get(function, FunctionTable.TENANT);
        if (isDisabled(function)) {
            return RejectReason.FUNCTION_DISABLED;
        }
        if (tenants.get(tenant, TenantTable.IN_FLIGHT)
                >= tenants.get(tenant, TenantTable.CONCURRENCY_LIMIT)) {
            return RejectReason.TENANT_CONCURRENCY;
        }
        if (ofFunction(function) > 0) {
            return RejectReason.NONE;
        }
        return isReserved(function)
                ? RejectReason.FUNCTION_CONCURRENCY
                : RejectReason.UNRESERVED_CONCURRENCY;
    }

    /**
     * Returns the limit whose free slots are all claimed by the function's queued calls, or NONE.
     * Bookings may serve calls whose requests are still queued, so with bookings the queue counts
     * only against a client that reuses such requests for later calls.
     */
    RejectReason spokenFor(final int function, final boolean holdsCalls) {
        final long left = grantable(function);
        // The calls of bookings that are ending are back in the queue, or about to be.
        final long soon = holdsCalls ? left + ending(function) : left;
        if (!state.level.has(LevelRule.QUEUE_COUNTS_TOWARDS_LIMIT)
                || functions.get(function, FunctionTable.QUEUED) < soon
                || functions.get(function, FunctionTable.BOOKED) > 0 && !holdsCalls) {
            return RejectReason.NONE;
        }
        return limitThatLeaves(function, left);
    }

    /** Returns the limit that leaves the function the fewest slots. */
    public RejectReason tightest(final int function) {
        return limitThatLeaves(function, Math.min(ofTenant(function), ofFunction(function)));
    }

    private RejectReason limitThatLeaves(final int function, final long left) {
        if (ofTenant(function) == left) {
            return RejectReason.TENANT_CONCURRENCY;
        }
        return isReserved(function)
                ? RejectReason.FUNCTION_CONCURRENCY
                : RejectReason.UNRESERVED_CONCURRENCY;
    }

    /** Returns how many slots the function could get now if no other function took any. */
    public long grantable(final int function) {
        final long ofTenant = ofTenant(function);
        final long ofFunction = ofFunction(function);
        final long least = ofTenant < ofFunction ? ofTenant : ofFunction;
        return least > 0 ? least : 0;
    }

    /**
     * Returns the unused slots of the function's reservation, ignoring the tenant's limit, or
     * {@link Long#MAX_VALUE} if it has no reservation or shares it with its versions.
     */
    long ownGrantable(final int function) {
        if (!isReserved(function) || functions.sharesLimit(function)) {
            return Long.MAX_VALUE;
        }
        final long left = ofFunction(function);
        return left > 0 ? left : 0;
    }

    /** Slots held by the function and all its versions. */
    private int held(final int function) {
        final int base = functions.baseOf(function);
        return functions.get(base, FunctionTable.IN_FLIGHT)
                + functions.get(base, FunctionTable.VERSIONS_IN_FLIGHT);
    }

    public int ending(final int function) {
        final int base = functions.baseOf(function);
        return functions.get(base, FunctionTable.ENDING)
                + functions.get(base, FunctionTable.VERSIONS_ENDING);
    }

    private long ofTenant(final int function) {
        final int tenant = functions.get(function, FunctionTable.TENANT);
        return (long) tenants.get(tenant, TenantTable.CONCURRENCY_LIMIT)
                - tenants.get(tenant, TenantTable.IN_FLIGHT);
    }

    /** Returns the free slots of the function's reservation, or else of the unreserved pool. */
    long ofFunction(final int function) {
        final long held =
                isReserved(function)
                        ? held(function)
                        : unreservedInFlight(functions.get(function, FunctionTable.TENANT));
        return limitOf(function) - held - hidden(function);
    }

    /** Returns the function's reservation, or else the size of its tenant's unreserved pool. */
    private long limitOf(final int function) {
        return isReserved(function)
                ? functions.get(functions.limitsOf(function), FunctionTable.RESERVED_CONCURRENCY)
                : unreservedLimit(functions.get(function, FunctionTable.TENANT));
    }

    /** Returns how many slots under the function's limit may be standing (rule 66). */
    long mostStanding(final int function) {
        return limitOf(function) / 2;
    }

    /** Returns how many standing slots a lost history may have granted besides the known ones. */
    private long hidden(final int function) {
        return state.cell.get(ClusterTable.HALVED) == 0
                ? 0
                : Math.max(0, mostStanding(function) - state.standing.underLimitOf(function));
    }

    // ---- lowered limits (rule 53)

    /**
     * Returns whether the function's reservation, or else its tenant's unreserved pool, is exceeded
     * even after the ending bookings have ended.
     */
    boolean isExceeded(final int function) {
        final int tenant = functions.get(function, FunctionTable.TENANT);
        if (!isReserved(function)) {
            return isPoolExceeded(tenant);
        }
        // No other limit of a tenant can be below a reservation.
        return tenants.get(tenant, TenantTable.CONCURRENCY_LIMIT) == 0
                ? held(function) > ending(function)
                : ofFunction(function) + ending(function) < 0;
    }

    /** Returns whether the tenant's unreserved pool is exceeded, ignoring ending bookings. */
    boolean isPoolExceeded(final int tenant) {
        return unreservedInFlight(tenant) - tenants.get(tenant, TenantTable.UNRESERVED_ENDING)
                > unreservedLimit(tenant);
    }

    // ---- details of a limit, for reporting

    /** Returns the tenant index or function ID that owns the limit, or 0 for other reasons. */
    public long owner(final int function, final RejectReason limit) {
        switch (limit) {
            case TENANT_CONCURRENCY:
            case UNRESERVED_CONCURRENCY:
                return functions.get(function, FunctionTable.TENANT);
            case FUNCTION_CONCURRENCY:
            case FUNCTION_DISABLED:
                return state.functionId(functions.baseOf(function));
            default:
                return 0;
        }
    }

    /** Returns the number of held slots that count against the limit. */
    long current(final int function, final RejectReason limit) {
        switch (limit) {
            case TENANT_CONCURRENCY:
                return tenants.get(
                        functions.get(function, FunctionTable.TENANT), TenantTable.IN_FLIGHT);
            case UNRESERVED_CONCURRENCY:
                return unreservedInFlight(functions.get(function, FunctionTable.TENANT))
                        + hidden(function);
            case FUNCTION_CONCURRENCY:
            case FUNCTION_DISABLED:
                return held(function) + hidden(function);
            default:
                return 0;
        }
    }

    /** Returns the number of slots that the limit allows, never negative. */
    public long allowed(final int function, final RejectReason limit) {
        switch (limit) {
            case TENANT_CONCURRENCY:
                return tenants.get(
                        functions.get(function, FunctionTable.TENANT),
                        TenantTable.CONCURRENCY_LIMIT);
            case UNRESERVED_CONCURRENCY:
                final long left = unreservedLimit(functions.get(function, FunctionTable.TENANT));
                return left > 0 ? left : 0;
            case FUNCTION_CONCURRENCY:
                return functions.get(
                        functions.limitsOf(function), FunctionTable.RESERVED_CONCURRENCY);
            default:
                return 0;
        }
    }

    // ---- reservations

    /** Returns whether the function has reserved concurrency. A deleted function has none. */
    boolean isReserved(final int function) {
        return functions.isReserved(function);
    }

    /** Returns whether the function is disabled by a reserved concurrency of 0. */
    public boolean isDisabled(final int function) {
        return functions.get(function, FunctionTable.DELETED) == 0
                && functions.get(function, FunctionTable.RESERVED_CONCURRENCY) == 0;
    }

    private long unreservedInFlight(final int tenant) {
        return (long) tenants.get(tenant, TenantTable.IN_FLIGHT)
                - tenants.get(tenant, TenantTable.RESERVED_IN_FLIGHT);
    }

    /** Returns the size of the unreserved pool, negative if reservations exceed the limit. */
    private long unreservedLimit(final int tenant) {
        return tenants.get(tenant, TenantTable.CONCURRENCY_LIMIT)
                - tenants.get(tenant, TenantTable.RESERVED);
    }

    /**
     * Returns whether a slot that the function just released can help other functions of its
     * tenant. A reserved slot helps only its function and that function's versions, unless the
     * tenant's own limit was holding back queued calls or their starts.
     */
    boolean freedForOthers(final int function) {
        final int tenant = functions.get(function, FunctionTable.TENANT);
        return !isReserved(function)
                || functions.sharesLimit(function)
                || ofTenant(function) <= tenants.get(tenant, TenantTable.QUEUED);
    }

    // ---- changes

    /** Counts slots of the function as granted, or as released if {@code by} is negative. */
    void changeInFlight(final int function, final int by) {
        final int tenant = functions.get(function, FunctionTable.TENANT);
        final int before =
                state.standing.isEmpty()
                        ? functions.get(function, FunctionTable.IN_FLIGHT)
                        : functions.inUse(function);
        functions.add(function, FunctionTable.IN_FLIGHT, by);
        if (before == 0 || before + by == 0) {
            state.cpu.functionActive(tenant, Integer.signum(by));
        }
        functions.addToBase(function, FunctionTable.VERSIONS_IN_FLIGHT, by);
        tenants.add(tenant, TenantTable.IN_FLIGHT, by);
        if (isReserved(function)) {
            tenants.add(tenant, TenantTable.RESERVED_IN_FLIGHT, by);
        }
        state.cell.add(ClusterTable.IN_FLIGHT, by);
        assert functions.get(function, FunctionTable.IN_FLIGHT) >= 0
                        && functions.get(function, FunctionTable.IN_FLIGHT)
                                <= tenants.get(tenant, TenantTable.IN_FLIGHT)
                : "a tenant's slots include its functions'";
    }

    /** Changes a live function's reservation and moves its held slots to the matching total. */
    void reserve(final int function, final long reservation) {
        countReservation(function, -1);
        functions.set(function, FunctionTable.RESERVED_CONCURRENCY, reservation);
        countReservation(function, 1);
    }

    /** Releases the function's reservation. Call before marking the function as deleted. */
    void beforeDelete(final int function) {
        countReservation(function, -1);
    }

    private void countReservation(final int function, final int sign) {
        if (isReserved(function) && !functions.isVersion(function)) {
            final int tenant = functions.get(function, FunctionTable.TENANT);
            tenants.add(
                    tenant,
                    TenantTable.RESERVED,
                    sign * functions.get(function, FunctionTable.RESERVED_CONCURRENCY));
            tenants.add(tenant, TenantTable.RESERVED_IN_FLIGHT, sign * held(function));
            tenants.add(tenant, TenantTable.UNRESERVED_ENDING, -sign * ending(function));
            state.standing.reserved(function, sign);
        }
    }

    long reservation(final int function) {
        return isReserved(function)
                ? functions.get(function, FunctionTable.RESERVED_CONCURRENCY)
                : 0;
    }

    /** Returns the number of slots that these settings reserve. */
    static long slotsOf(final PlacementCommands.FunctionSettings settings) {
        return settings.reservedConcurrency() == NONE_RESERVED ? 0 : settings.reservedConcurrency();
    }

    /** Returns whether the new total reservation is no higher, or leaves the unreserved minimum. */
    boolean mayReserve(final long limit, final long reservedBefore, final long reserved) {
        return reserved <= reservedBefore || limit - reserved >= state.policy.unreservedFloor();
    }

    /**
     * Returns whether the tenant may get this limit. Lowering must keep the unreserved minimum,
     * except that 0 stops the tenant. The limit after that must keep it again.
     */
    boolean mayLimit(final int tenant, final int limit) {
        final int before = tenants.get(tenant, TenantTable.CONCURRENCY_LIMIT);
        final long reserved = tenants.get(tenant, TenantTable.RESERVED);
        if (limit == 0 && state.level.has(LevelRule.STOPPED_TENANTS)) {
            return true;
        }
        return limit >= before && before > 0
                || reserved == 0
                || limit - reserved >= state.policy.unreservedFloor();
    }
}
