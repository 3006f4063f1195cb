package io.berth.placement.state;

import static io.berth.placement.state.StateInvariants.equal;

/** Recounts {@link TenantMemory}: part of {@link StateInvariants}. */
final class TenantInvariants {
    private TenantInvariants() {}

    static void check(final PlacementState state) {
        final TenantTable tenants = state.tenants;
        final SandboxTable sandboxes = state.sandboxes;
        final long[] heldMb = new long[tenants.highWater()];
        for (int sandbox = 0; sandbox < sandboxes.highWater(); sandbox++) {
            if (sandboxes.isLive(sandbox)
                    && TenantMemory.isHeld(sandboxes.get(sandbox, SandboxTable.STATE))) {
                heldMb[state.tenantOfSandbox(sandbox)] +=
                        sandboxes.get(sandbox, SandboxTable.MEMORY_MB);
            }
        }
        final long[] weights = new long[heldMb.length];
        long activeWeight = 0;
        for (int tenant = 0; tenant < heldMb.length; tenant++) {
            if (tenants.isLive(tenant)
                    && heldMb[tenant] + tenants.get(tenant, TenantTable.QUEUED) > 0) {
                weights[tenant] = tenants.get(tenant, TenantTable.WEIGHT);
                activeWeight += weights[tenant];
            }
        }
        for (int tenant = 0; tenant < heldMb.length; tenant++) {
            if (tenants.isLive(tenant)) {
                equal(
                        "held memory",
                        tenant,
                        heldMb[tenant],
                        tenants.get(tenant, TenantTable.HELD_MB));
                equal(
                        "weight of other tenants",
                        tenant,
                        activeWeight - weights[tenant],
                        state.tenantMemory.weightOfOthers(tenant));
            }
        }
    }
}
