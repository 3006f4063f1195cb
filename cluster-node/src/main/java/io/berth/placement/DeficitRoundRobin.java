package io.berth.placement;

import io.berth.placement.state.CellTable;
import io.berth.placement.state.PlacementState;
import io.berth.placement.state.TenantTable;

/**
 * What each tenant may still take of freed capacity: deficit round robin (Shreedhar and Varghese,
 * "Efficient Fair Queuing Using Deficit Round Robin", SIGCOMM 1995) over memory. A round gives each
 * tenant its weight times the policy's quantum; it may take as long as it has any of it left, and
 * what the last one cost above that is taken off its next rounds, so that a sandbox larger than the
 * quantum needs no waiting for rounds to add up. What a tenant did not use in a round it loses.
 *
 * <p>Rounds are counted for the whole cell; a tenant's deficit is brought up to date when it is
 * needed. So no step ever walks over the tenants, however many rounds a large sandbox takes.
 */
public final class DeficitRoundRobin {
    private final PlacementCore core;
    private final PlacementState state;
    private final TenantTable tenants;
    private final CellTable cell;

    DeficitRoundRobin(final PlacementCore core) {
        this.core = core;
        this.state = core.state;
        this.tenants = state.tenants;
        this.cell = state.cell;
    }

    /**
     * @return whether the tenant has deficit left in this round.
     */
    boolean hasDeficit(final int tenant) {
        return tenants.get(tenant, TenantTable.NEXT_ROUND) <= cell.get(CellTable.ROUND);
    }

    /**
     * @return what a round gives the tenant, in MB.
     */
    long quantumMb(final int tenant) {
        return (long) tenants.get(tenant, TenantTable.WEIGHT) * state.policy.quantumMb();
    }

    /**
     * @return what the tenant may still take in this round, in MB; 0 or less: nothing.
     */
    public long deficitMb(final int tenant) {
        final long quantumMb = quantumMb(tenant);
        final long deficitMb = tenants.get(tenant, TenantTable.DEFICIT_MB);
        final long rounds = cell.get(CellTable.ROUND) - tenants.get(tenant, TenantTable.ROUND);
        if (rounds <= 0 || deficitMb >= quantumMb) {
            return rounds > 0 ? quantumMb : deficitMb;
        }
        final long roundsToFull = (quantumMb - deficitMb + quantumMb - 1) / quantumMb;
        return rounds >= roundsToFull ? quantumMb : deficitMb + rounds * quantumMb;
    }

    /** The tenant has taken so much. */
    void pay(final int tenant, final long mb) {
        tenants.add(tenant, TenantTable.SERVED_MB, mb);
        set(tenant, deficitMb(tenant) - mb);
    }

    /** The tenant gets back what it had paid for capacity that it does not need any more. */
    void refund(final int tenant, final long mb) {
        tenants.add(tenant, TenantTable.SERVED_MB, -mb);
        final long deficitMb = deficitMb(tenant) + mb;
        final long quantumMb = quantumMb(tenant);
        set(tenant, deficitMb < quantumMb ? deficitMb : quantumMb);
    }

    private void set(final int tenant, final long deficitMb) {
        final long round = cell.get(CellTable.ROUND);
        tenants.set(tenant, TenantTable.DEFICIT_MB, deficitMb);
        tenants.set(tenant, TenantTable.ROUND, round);
        tenants.set(
                tenant,
                TenantTable.NEXT_ROUND,
                deficitMb > 0 ? round : round - deficitMb / quantumMb(tenant) + 1);
        core.capacity.placeChanged(tenant);
    }

    /**
     * Rounds pass until the tenant has deficit left; nobody who has some now can use what is free.
     */
    void advanceTo(final int tenant) {
        if (!hasDeficit(tenant)) {
            cell.set(CellTable.ROUND, tenants.get(tenant, TenantTable.NEXT_ROUND));
        }
    }

    /** The tenant's weight changes: what it has by the old one it keeps. */
    void setWeight(final int tenant, final int weight) {
        final long deficitMb = deficitMb(tenant);
        tenants.set(tenant, TenantTable.WEIGHT, weight);
        state.tenantMemory.recount(tenant);
        final long quantumMb = quantumMb(tenant);
        set(tenant, deficitMb < quantumMb ? deficitMb : quantumMb);
    }

    /**
     * The quantum changes with the policy, which is not in force yet: every tenant's deficit is
     * brought up to date by the old one. One pass over the tenants, as it is one operator's
     * command.
     */
    void beforePolicy() {
        for (int i = 0; i < tenants.highWater(); i++) {
            if (tenants.isLive(i)) {
                set(i, deficitMb(i));
            }
        }
    }

    /** The policy is in force. */
    void afterPolicy() {
        for (int i = 0; i < tenants.highWater(); i++) {
            if (tenants.isLive(i)) {
                final long quantumMb = quantumMb(i);
                set(
                        i,
                        tenants.get(i, TenantTable.DEFICIT_MB) < quantumMb
                                ? tenants.get(i, TenantTable.DEFICIT_MB)
                                : quantumMb);
            }
        }
    }
}
