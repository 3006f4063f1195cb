package io.berth.placement.state;

/**
 * The memory that each tenant holds, and the weights of the active tenants, which have a sandbox or
 * a waiting call. All of it follows from the tables, and is counted again after a load.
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

    /**
     * A sandbox of the tenant enters the state, or leaves it if its memory is given as negative.
     */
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

    /** The memory, the queue or the weight of the tenant has changed. */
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
