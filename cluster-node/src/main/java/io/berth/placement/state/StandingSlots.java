package io.berth.placement.state;

import static io.berth.placement.state.RecordTable.NONE;
import static io.berth.placement.state.StateInvariants.equal;

import io.berth.schemas.protocol.SandboxState;
import org.agrona.collections.Int2IntCounterMap;
import org.agrona.collections.Long2LongHashMap;

/**
 * Counts the slots of standing bookings (rule 66), also on dead workers. Derived from the tables.
 */
public final class StandingSlots {
    private final PlacementState state;
    private final FunctionTable functions;
    private final TenantTable tenants;

    /** The standing slots of each function together with its versions. */
    private final Int2IntCounterMap byBase = new Int2IntCounterMap(0);

    /** When each function last lost a standing slot on a dead worker. No decision depends on it. */
    private final Long2LongHashMap strandedUntilNs = new Long2LongHashMap(0);

    private int size;
    private int resting;
    private int restingSandboxes;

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
                ? byBase.get(functions.baseOf(function))
                : tenants.get(tenantOf(function), TenantTable.UNRESERVED_STANDING);
    }

    /**
     * Estimates how many of those are other functions' lasting bookings, which a recall may free.
     */
    public int recallableFor(final int function) {
        final int tenant = tenantOf(function);
        return Math.min(
                underLimitOf(function)
                        - Math.min(
                                byBase.get(functions.baseOf(function)),
                                functions.get(function, FunctionTable.IN_FLIGHT)),
                tenants.get(tenant, TenantTable.RESTING)
                        + tenants.get(tenant, TenantTable.ACTIVE_FUNCTIONS));
    }

    /** Returns the sandboxes in a state as operators see them: one whose booking rests is idle. */
    public int shown(final SandboxState of) {
        final int unused = Math.min(restingSandboxes, state.fleet.sandboxes(SandboxState.BUSY));
        return state.fleet.sandboxes(of)
                + (of == SandboxState.IDLE ? unused : 0)
                - (of == SandboxState.BUSY ? unused : 0);
    }

    /** Returns how many of the function's busy sandboxes operators see as idle. */
    public int unusedSandboxes(final int function) {
        return Math.max(
                0,
                Math.min(
                        functions.resting.get(function),
                        functions.get(function, FunctionTable.BUSY) - functions.inUse(function)));
    }

    public boolean hasResting() {
        return resting > 0;
    }

    /** Marks a held slot as standing. */
    public void add(final int slot) {
        state.slots.setStanding(slot, true);
        count(functionOf(slot), 1);
    }

    /** Discounts a slot that is about to be freed, if it is standing. */
    public void remove(final int slot) {
        if (size > 0 && state.slots.isStanding(slot)) {
            setResting(state.slots.holder(slot), false);
            state.slots.setStanding(slot, false);
            count(functionOf(slot), -1);
            if (state.sandboxes.get(Slots.sandboxOf(slot), SandboxTable.STATE)
                    == SandboxTable.LOST) {
                strandedUntilNs.put(functions.baseOf(functionOf(slot)), state.nowNs());
            }
        }
    }

    /**
     * Returns when a dead worker's standing slot of the function was last freed, or 0. A snapshot
     * load forgets it.
     */
    public long strandedUntilNs(final int base) {
        return strandedUntilNs.get(base);
    }

    /** Moves a function's slots out of the unreserved pool ({@code sign} is 1), or into it (-1). */
    public void reserved(final int base, final int sign) {
        tenants.add(tenantOf(base), TenantTable.UNRESERVED_STANDING, -sign * byBase.get(base));
    }

    private void count(final int function, final int by) {
        size += by;
        byBase.addAndGet(functions.baseOf(function), by);
        if (!functions.isReserved(function)) {
            tenants.add(tenantOf(function), TenantTable.UNRESERVED_STANDING, by);
        }
    }

    /** Marks a lasting booking as unused or as used. Does nothing for -1. */
    public void setResting(final int booking, final boolean rests) {
        if (size > 0 && booking != NONE && isResting(booking) != rests) {
            state.invocations.set(booking, InvocationTable.RESTING, rests ? 1 : 0);
            countResting(booking, rests ? 1 : -1);
        }
    }

    private boolean isResting(final int invocation) {
        return state.invocations.isLive(invocation)
                && state.invocations.get(invocation, InvocationTable.RESTING) == 1;
    }

    /** A function whose slots all rest takes no share of the CPUs. */
    private void countResting(final int booking, final int by) {
        final int function = state.invocations.get(booking, InvocationTable.FUNCTION);
        final boolean wasActive = functions.inUse(function) > 0;
        resting += by;
        restingSandboxes +=
                state.sandboxes.isShared(state.invocations.get(booking, InvocationTable.SANDBOX))
                        ? 0
                        : by;
        functions.resting.addAndGet(function, by);
        tenants.add(tenantOf(function), TenantTable.RESTING, by);
        if (wasActive != functions.inUse(function) > 0) {
            state.cpu.functionActive(tenantOf(function), -by);
        }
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
        for (int i = 0; i < state.invocations.highWater(); i++) {
            if (isResting(i)) {
                countResting(i, 1);
            }
        }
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
        for (int i = 0; i < state.invocations.highWater(); i++) {
            allResting += isResting(i) ? 1 : 0;
        }
        for (int f = 0; f < ofBase.length; f++) {
            if (functions.isLive(f)) {
                equal(
                        "standing slots",
                        f,
                        functions.isReserved(f)
                                ? ofBase[functions.baseOf(f)]
                                : unreserved[tenantOf(f)],
                        underLimitOf(f));
            }
        }
        equal("resting slots", 0, allResting, resting);
    }
}
