package io.berth.placement;

import io.berth.placement.state.ClusterTable;
import io.berth.placement.state.PlacementState;
import io.berth.placement.state.TenantTable;

/**
 * Shares freed memory between tenants by deficit round robin (Shreedhar and Varghese, "Efficient
 * Fair Queuing Using Deficit Round Robin", SIGCOMM 1995). Each round credits a tenant with its
 * weight times the policy's quantum, and unused credit expires. A tenant with any credit (deficit)
 * left may overdraw and repays in later rounds, so a large sandbox need not wait for credit.
 *
 * <p>Rounds are counted cluster-wide and deficits are updated lazily, so no step iterates over all
 * tenants.
 */
public final class DeficitRoundRobin {
    private final PlacementCore core;
    private final PlacementState state;
    private final TenantTable tenants;
    private final ClusterTable cell;

    DeficitRoundRobin(final PlacementCore core) {
        this.core = core;
        this.state = core.state;
        this.tenants = state.tenants;
        this.cell = state.cell;
    }

    boolean hasDeficit(final int tenant) {
        return tenants.get(tenant, TenantTable.NEXT_ROUND) <= cell.get(ClusterTable.ROUND);
    }

    /** Returns the tenant's credit per round, in MB. */
    long quantumMb(final int tenant) {
        return (long) tenants.get(tenant, TenantTable.WEIGHT) * state.policy.quantumMb();
    }

    /** Returns the MB that the tenant may still take in this round; negative if overdrawn. */
    public long deficitMb(final int tenant) {
        final long quantumMb = quantumMb(tenant);
        final long deficitMb = tenants.get(tenant, TenantTable.DEFICIT_MB);
        final long rounds = cell.get(ClusterTable.ROUND) - tenants.get(tenant, TenantTable.ROUND);
        if (rounds <= 0 || deficitMb >= quantumMb) {
            return rounds > 0 ? quantumMb : deficitMb;
        }
        final long roundsToFull = (quantumMb - deficitMb + quantumMb - 1) / quantumMb;
        return rounds >= roundsToFull ? quantumMb : deficitMb + rounds * quantumMb;
    }

    /** Charges the tenant for memory that it has taken. */
    void pay(final int tenant, final long mb) {
        tenants.add(tenant, TenantTable.SERVED_MB, mb);
        set(tenant, deficitMb(tenant) - mb);
    }

    /** Refunds a charge for capacity that the tenant no longer needs. */
    void refund(final int tenant, final long mb) {
        tenants.add(tenant, TenantTable.SERVED_MB, -mb);
        final long deficitMb = deficitMb(tenant) + mb;
        final long quantumMb = quantumMb(tenant);
        set(tenant, deficitMb < quantumMb ? deficitMb : quantumMb);
    }

    private void set(final int tenant, final long deficitMb) {
        final long round = cell.get(ClusterTable.ROUND);
        tenants.set(tenant, TenantTable.DEFICIT_MB, deficitMb);
        tenants.set(tenant, TenantTable.ROUND, round);
        tenants.set(
                tenant,
                TenantTable.NEXT_ROUND,
                deficitMb > 0 ? round : round - deficitMb / quantumMb(tenant) + 1);
        core.capacity.placeChanged(tenant);
    }

    /** Skips rounds until the tenant has deficit. Called when no tenant with deficit can start. */
    void advanceTo(final int tenant) {
        if (!hasDeficit(tenant)) {
            cell.set(ClusterTable.ROUND, tenants.get(tenant, TenantTable.NEXT_ROUND));
        }
    }

    /** Changes the tenant's weight. The tenant keeps its deficit, up to the new quantum. */
    void setWeight(final int tenant, final int weight) {
        final long deficitMb = deficitMb(tenant);
        tenants.set(tenant, TenantTable.WEIGHT, weight);
        state.tenantMemory.recount(tenant);
        final long quantumMb = quantumMb(tenant);
        set(tenant, deficitMb < quantumMb ? deficitMb : quantumMb);
    }

    /** Updates every deficit under the old quantum. A full pass is fine for an operator command. */
    void beforePolicy() {
        for (int i = 0; i < tenants.highWater(); i++) {
            if (tenants.isLive(i)) {
                set(i, deficitMb(i));
            }
        }
    }

    /** Caps every deficit at the new policy's quantum. */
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
