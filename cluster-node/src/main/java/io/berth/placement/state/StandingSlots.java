package io.berth.placement.state;

import static io.berth.placement.state.RecordTable.NONE;
import static io.berth.placement.state.StateInvariants.equal;

/**
 * Counts the slots of standing bookings (rule 66), also on dead workers. Derived from the tables.
 */
public final class StandingSlots {
    private final PlacementState state;
    private final FunctionTable functions;
    private final TenantTable tenants;
    private int size;
    private int resting;

    StandingSlots(final PlacementState state) {
        this.state = state;
        functions = state.functions;
        tenants = state.tenants;
    }

    public boolean isEmpty() {
        return size == 0;
    }

    /** Returns the cluster's held slots, without the standing ones that hold no call. */
    public int inUse() {
        return state.cell.get(ClusterTable.IN_FLIGHT) - resting;
    }

    /**
     * Returns the standing slots in the function's reservation, or else in its tenant's unreserved
     * pool.
     */
    public int underLimitOf(final int function) {
        return functions.isReserved(function)
                ? withVersions(functions.baseOf(function))
                : tenants.get(tenantOf(function), TenantTable.UNRESERVED_STANDING);
    }

    /**
     * Estimates how many of those belong to other functions and hold no call, so that a recall
     * would free them.
     */
    public int recallableFor(final int function) {
        return Math.min(
                underLimitOf(function) - functions.get(function, FunctionTable.STANDING_SLOTS),
                tenants.get(tenantOf(function), TenantTable.RESTING)
                        - functions.get(function, FunctionTable.RESTING));
    }

    /** Marks a held slot as standing. */
    public void add(final int slot) {
        state.slots.setStanding(slot, true);
        count(functionOf(slot), 1);
    }

    /** Discounts a slot that is about to be freed, if it is standing. */
    public void remove(final int slot) {
        if (size > 0 && state.slots.isStanding(slot)) {
            state.slots.setStanding(slot, false);
            count(functionOf(slot), -1);
        }
    }

    /** Moves a function's slots out of the unreserved pool ({@code sign} is 1), or into it (-1). */
    public void reserved(final int base, final int sign) {
        tenants.add(tenantOf(base), TenantTable.UNRESERVED_STANDING, -sign * withVersions(base));
    }

    private void count(final int function, final int by) {
        size += by;
        functions.add(function, FunctionTable.STANDING_SLOTS, by);
        functions.addToBase(function, FunctionTable.VERSIONS_STANDING_SLOTS, by);
        if (!functions.isReserved(function)) {
            tenants.add(tenantOf(function), TenantTable.UNRESERVED_STANDING, by);
        }
        recountResting(function);
    }

    /** A function whose slots all rest takes no share of the CPUs. */
    void recountResting(final int function) {
        final int more = restingOf(function) - functions.get(function, FunctionTable.RESTING);
        final boolean wasActive = functions.inUse(function) > 0;
        resting += more;
        functions.add(function, FunctionTable.RESTING, more);
        tenants.add(tenantOf(function), TenantTable.RESTING, more);
        if (wasActive != functions.inUse(function) > 0) {
            state.cpu.functionActive(tenantOf(function), wasActive ? -1 : 1);
        }
    }

    private int restingOf(final int function) {
        return Math.max(
                0,
                functions.get(function, FunctionTable.STANDING_SLOTS)
                        - functions.get(function, FunctionTable.BOOKED_RUNNING));
    }

    private int withVersions(final int base) {
        return functions.get(base, FunctionTable.STANDING_SLOTS)
                + functions.get(base, FunctionTable.VERSIONS_STANDING_SLOTS);
    }

    private int functionOf(final int slot) {
        return state.sandboxes.get(Slots.sandboxOf(slot), SandboxTable.FUNCTION);
    }

    private int tenantOf(final int function) {
        return functions.get(function, FunctionTable.TENANT);
    }

    /** Returns the number of standing slots in a sandbox. */
    public int in(final int sandbox) {
        int count = 0;
        for (int slot = state.slots.first(sandbox); slot != NONE; slot = state.slots.next(slot)) {
            count += state.slots.isStanding(slot) ? 1 : 0;
        }
        return count;
    }

    /** Rebuilds the counts after a snapshot load, once the active functions have been counted. */
    void rebuild() {
        for (int sandbox = 0; sandbox < state.sandboxes.highWater(); sandbox++) {
            if (state.sandboxes.isLive(sandbox) && in(sandbox) > 0) {
                count(state.sandboxes.get(sandbox, SandboxTable.FUNCTION), in(sandbox));
            }
        }
    }

    /** Recounts the slots: part of {@link StateInvariants}. */
    void check() {
        final int[] ofBase = new int[functions.highWater()];
        final int[] unreserved = new int[tenants.highWater()];
        for (int sandbox = 0; sandbox < state.sandboxes.highWater(); sandbox++) {
            if (state.sandboxes.isLive(sandbox)) {
                final int function = state.sandboxes.get(sandbox, SandboxTable.FUNCTION);
                ofBase[functions.baseOf(function)] += in(sandbox);
                unreserved[tenantOf(function)] += functions.isReserved(function) ? 0 : in(sandbox);
            }
        }
        int allResting = 0;
        for (int f = 0; f < ofBase.length; f++) {
            if (functions.isLive(f)) {
                equal(
                        "standing slots",
                        f,
                        functions.isReserved(f)
                                ? ofBase[functions.baseOf(f)]
                                : unreserved[tenantOf(f)],
                        underLimitOf(f));
                allResting += restingOf(f);
            }
        }
        equal("resting slots", 0, allResting, resting);
    }
}
