package io.berth.placement.state;

/**
 * Tracks each tenant's memory, and the total weight of active tenants: those with a sandbox or a
 * queued call. Derived from the tables.
 */
public final class TenantMemory {
    private final TenantTable tenants;
    private long activeWeight;

    TenantMemory(final TenantTable tenants) {
        this.tenants = tenants;
    }

    /** Whether a sandbox in this state counts against the fair share of its tenant. */
    public static boolean isHeld(final int sandboxState) {
        return sandboxState != SandboxTable.STOPPING && sandboxState != SandboxTable.LOST;
    }

    /** Counts a sandbox that enters a state or, with negative {@code memoryMb}, leaves it. */
    public void count(final int tenant, final int sandboxState, final int memoryMb) {
        tenants.add(tenant, TenantTable.USED_MB, memoryMb);
        if (sandboxState == SandboxTable.IDLE) {
            tenants.add(tenant, TenantTable.IDLE_MB, memoryMb);
        } else if (sandboxState == SandboxTable.STOPPING) {
            tenants.add(tenant, TenantTable.STOPPING_MB, memoryMb);
        }
        if (isHeld(sandboxState)) {
            tenants.add(tenant, TenantTable.HELD_MB, memoryMb);
            recount(tenant);
        }
    }

    /** Updates the tenant's active weight after its memory, queue or weight has changed. */
    public void recount(final int tenant) {
        final boolean isActive =
                tenants.get(tenant, TenantTable.HELD_MB) > 0
                        || tenants.get(tenant, TenantTable.QUEUED) > 0;
        final int weight = isActive ? tenants.get(tenant, TenantTable.WEIGHT) : 0;
        activeWeight += weight - tenants.get(tenant, TenantTable.ACTIVE_WEIGHT);
        tenants.set(tenant, TenantTable.ACTIVE_WEIGHT, weight);
    }

    /** The sum of the weights of all active tenants except this one. */
    public long weightOfOthers(final int tenant) {
        return activeWeight - tenants.get(tenant, TenantTable.ACTIVE_WEIGHT);
    }
}
