package io.berth.placement.view;

/** Visits the tenants, for inspection. */
@FunctionalInterface
public interface TenantVisitor {
    /**
     * Visits a tenant.
     *
     * @param servedMb total memory charged to the tenant while capacity was contended.
     * @param backlogged whether any of its functions waits for capacity.
     * @param round the cluster's current round of deficit round robin.
     * @param deficitMb the tenant's remaining credit in this round; negative if overdrawn.
     */
    void onTenant(
            int index,
            String name,
            int weight,
            long servedMb,
            boolean backlogged,
            long round,
            long deficitMb,
            int queued,
            int inFlight);
}
