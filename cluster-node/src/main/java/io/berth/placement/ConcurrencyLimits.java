package io.berth.placement;

import io.berth.placement.state.CellTable;
import io.berth.placement.state.FunctionTable;
import io.berth.placement.state.PlacementState;
import io.berth.placement.state.TenantTable;
import io.berth.schemas.protocol.RejectReason;

/**
 * Who may take one more slot: the limit of the tenant, the reservation of the function as cap and
 * floor at once, and the pool of what the tenant has not reserved (rule 38). Keeps the sums that
 * this takes: what is reserved, and the slots held under reservations.
 */
final class ConcurrencyLimits {
    private static final long NONE_RESERVED = PlacementCommands.FunctionSettings.NONE_RESERVED;

    private final PlacementState state;
    private final FunctionTable functions;
    private final TenantTable tenants;

    ConcurrencyLimits(final PlacementState state) {
        this.state = state;
        this.functions = state.functions;
        this.tenants = state.tenants;
    }

    // ---- what a grant needs

    /**
     * @return whether one more slot may be granted to the function now.
     */
    boolean mayTakeSlot(final int function) {
        return blocking(function) == RejectReason.NONE;
    }

    /**
     * @return the limit that keeps the function from one more slot: FUNCTION_DISABLED,
     *     TENANT_CONCURRENCY, FUNCTION_CONCURRENCY or UNRESERVED_CONCURRENCY; NONE where none does.
     */
    RejectReason blocking(final int function) {
        final int tenant = functions.get(function, FunctionTable.TENANT);
        if (isDisabled(function)) {
            return RejectReason.FUNCTION_DISABLED;
        }
        if (tenants.get(tenant, TenantTable.IN_FLIGHT)
                >= tenants.get(tenant, TenantTable.CONCURRENCY_LIMIT)) {
            return RejectReason.TENANT_CONCURRENCY;
        }
        if (isReserved(function)) {
            return held(function) >= functions.get(function, FunctionTable.RESERVED_CONCURRENCY)
                    ? RejectReason.FUNCTION_CONCURRENCY
                    : RejectReason.NONE;
        }
        return unreservedInFlight(tenant) >= unreservedLimit(tenant)
                ? RejectReason.UNRESERVED_CONCURRENCY
                : RejectReason.NONE;
    }

    /**
     * Bookings serve calls whose requests still wait here, so with bookings the queue counts only
     * against a client that reuses such requests for its later calls.
     *
     * @return the limit whose free slots are all wanted by calls that wait for the function, as in
     *     a burst while its sandboxes start; NONE where there is none.
     */
    RejectReason spokenFor(final int function, final boolean holdsCalls) {
        final long left = grantable(function);
        // The calls of bookings that are ending are back in the queue, or about to be.
        final long soon = holdsCalls ? left + ending(function) : left;
        if (!state.level.isAtLeast(2)
                || functions.get(function, FunctionTable.QUEUED) < soon
                || functions.get(function, FunctionTable.BOOKED) > 0 && !holdsCalls) {
            return RejectReason.NONE;
        }
        if (ofTenant(function) == left) {
            return RejectReason.TENANT_CONCURRENCY;
        }
        return isReserved(function)
                ? RejectReason.FUNCTION_CONCURRENCY
                : RejectReason.UNRESERVED_CONCURRENCY;
    }

    /**
     * @return slots that the function could be granted now if no other took any; not below 0.
     */
    long grantable(final int function) {
        final long ofTenant = ofTenant(function);
        final long ofFunction = ofFunction(function);
        final long least = ofTenant < ofFunction ? ofTenant : ofFunction;
        return least > 0 ? least : 0;
    }

    /**
     * @return slots left by the function's own reservation alone, {@link Long#MAX_VALUE} without
     *     one or where versions share it; not below 0. What is less than this is for want of what
     *     other functions of the tenant hold.
     */
    long ownGrantable(final int function) {
        if (!isReserved(function) || functions.sharesLimit(function)) {
            return Long.MAX_VALUE;
        }
        final long left =
                functions.get(function, FunctionTable.RESERVED_CONCURRENCY) - held(function);
        return left > 0 ? left : 0;
    }

    /** Slots held by the function and all its versions. */
    private int held(final int function) {
        final int base = functions.baseOf(function);
        return functions.get(base, FunctionTable.IN_FLIGHT)
                + functions.get(base, FunctionTable.VERSIONS_IN_FLIGHT);
    }

    private int ending(final int function) {
        final int base = functions.baseOf(function);
        return functions.get(base, FunctionTable.ENDING)
                + functions.get(base, FunctionTable.VERSIONS_ENDING);
    }

    private long ofTenant(final int function) {
        final int tenant = functions.get(function, FunctionTable.TENANT);
        return (long) tenants.get(tenant, TenantTable.CONCURRENCY_LIMIT)
                - tenants.get(tenant, TenantTable.IN_FLIGHT);
    }

    private long ofFunction(final int function) {
        if (isReserved(function)) {
            return functions.get(function, FunctionTable.RESERVED_CONCURRENCY) - held(function);
        }
        final int tenant = functions.get(function, FunctionTable.TENANT);
        return unreservedLimit(tenant) - unreservedInFlight(tenant);
    }

    // ---- lowered limits (rule 53)

    /**
     * Whether more slots are held than its reservation allows, or the pool that it shares, even
     * without the bookings that are ending. Reservations and pool add up to the limit of the
     * tenant.
     */
    boolean isExceeded(final int function) {
        return isReserved(function)
                ? ofFunction(function) + ending(function) < 0
                : isPoolExceeded(functions.get(function, FunctionTable.TENANT));
    }

    /** The same of what the tenant has not reserved. */
    boolean isPoolExceeded(final int tenant) {
        return unreservedInFlight(tenant) - tenants.get(tenant, TenantTable.UNRESERVED_ENDING)
                > unreservedLimit(tenant);
    }

    // ---- what is told of a limit

    /**
     * @return whose limit it is: the index of the tenant or the id of the function; 0 where it is
     *     no limit of this class.
     */
    long owner(final int function, final RejectReason limit) {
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

    /**
     * @return slots held that count against the limit.
     */
    long current(final int function, final RejectReason limit) {
        switch (limit) {
            case TENANT_CONCURRENCY:
                return tenants.get(
                        functions.get(function, FunctionTable.TENANT), TenantTable.IN_FLIGHT);
            case UNRESERVED_CONCURRENCY:
                return unreservedInFlight(functions.get(function, FunctionTable.TENANT));
            case FUNCTION_CONCURRENCY:
            case FUNCTION_DISABLED:
                return held(function);
            default:
                return 0;
        }
    }

    /**
     * @return most slots that the limit allows, not below 0.
     */
    long allowed(final int function, final RejectReason limit) {
        switch (limit) {
            case TENANT_CONCURRENCY:
                return tenants.get(
                        functions.get(function, FunctionTable.TENANT),
                        TenantTable.CONCURRENCY_LIMIT);
            case UNRESERVED_CONCURRENCY:
                final long left = unreservedLimit(functions.get(function, FunctionTable.TENANT));
                return left > 0 ? left : 0;
            case FUNCTION_CONCURRENCY:
                return functions.get(function, FunctionTable.RESERVED_CONCURRENCY);
            default:
                return 0;
        }
    }

    // ---- reservations

    /**
     * @return whether the function has slots of its own; a deleted one has none.
     */
    boolean isReserved(final int function) {
        return functions.isReserved(function);
    }

    /**
     * @return whether the function is switched off by a reservation of 0.
     */
    boolean isDisabled(final int function) {
        return functions.get(function, FunctionTable.DELETED) == 0
                && functions.get(function, FunctionTable.RESERVED_CONCURRENCY) == 0;
    }

    private long unreservedInFlight(final int tenant) {
        return (long) tenants.get(tenant, TenantTable.IN_FLIGHT)
                - tenants.get(tenant, TenantTable.RESERVED_IN_FLIGHT);
    }

    /** Below 0 where the tenant's limit is below what its functions reserve. */
    private long unreservedLimit(final int tenant) {
        return tenants.get(tenant, TenantTable.CONCURRENCY_LIMIT)
                - tenants.get(tenant, TenantTable.RESERVED);
    }

    /**
     * @return whether a slot that the function has just given back can be of use to other functions
     *     of its tenant. A slot under a reservation only helps its own function and its versions,
     *     unless the tenant had no more slots left than wait: one that starts as many as the tenant
     *     can grant may start one more.
     */
    boolean freedForOthers(final int function) {
        final int tenant = functions.get(function, FunctionTable.TENANT);
        return !isReserved(function)
                || functions.sharesLimit(function)
                || ofTenant(function) <= tenants.get(tenant, TenantTable.QUEUED);
    }

    // ---- changes

    /** A slot of the function was granted (1) or came free (-1). */
    void changeInFlight(final int function, final int by) {
        final int tenant = functions.get(function, FunctionTable.TENANT);
        final int before = functions.get(function, FunctionTable.IN_FLIGHT);
        functions.set(function, FunctionTable.IN_FLIGHT, before + by);
        if (before == 0 || before + by == 0) {
            state.cpu.functionActive(tenant, by);
        }
        functions.addToBase(function, FunctionTable.VERSIONS_IN_FLIGHT, by);
        tenants.add(tenant, TenantTable.IN_FLIGHT, by);
        if (isReserved(function)) {
            tenants.add(tenant, TenantTable.RESERVED_IN_FLIGHT, by);
        }
        state.cell.add(CellTable.IN_FLIGHT, by);
    }

    /** The reservation of a function that is not deleted changes; what it holds moves with it. */
    void reserve(final int function, final long reservation) {
        countReservation(function, -1);
        functions.set(function, FunctionTable.RESERVED_CONCURRENCY, reservation);
        countReservation(function, 1);
    }

    /** To be called while the function is not marked deleted yet: it reserves nothing any more. */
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
        }
    }

    /**
     * @return slots reserved by the function, 0 without a reservation.
     */
    long reservation(final int function) {
        return isReserved(function)
                ? functions.get(function, FunctionTable.RESERVED_CONCURRENCY)
                : 0;
    }

    /**
     * @return slots that such settings reserve.
     */
    static long slotsOf(final PlacementCommands.FunctionSettings settings) {
        return settings.reservedConcurrency() == NONE_RESERVED ? 0 : settings.reservedConcurrency();
    }

    /**
     * @return whether a sum of reservations may take the place of another: one that is not higher
     *     always may.
     */
    boolean mayReserve(final long limit, final long reservedBefore, final long reserved) {
        return reserved <= reservedBefore || limit - reserved >= state.policy.unreservedFloor();
    }

    /**
     * @return whether the tenant may get this limit: a higher one always, a lower one as long as it
     *     leaves the floor beside what is reserved.
     */
    boolean mayLimit(final int tenant, final int limit) {
        return limit >= tenants.get(tenant, TenantTable.CONCURRENCY_LIMIT)
                || tenants.get(tenant, TenantTable.RESERVED) == 0
                || limit - tenants.get(tenant, TenantTable.RESERVED)
                        >= state.policy.unreservedFloor();
    }
}
