package io.berth.client;

/**
 * A tenant with its limits and counts.
 *
 * @param concurrencyLimit most invocations in flight.
 * @param weight share of freed capacity against other tenants, 1 to 10,000.
 * @param maxQueued bound of what waits over all its functions.
 * @param inFlight slots held.
 * @param queued waiting.
 * @param reserved sum of what its functions reserve.
 * @param unreservedInFlight slots held by functions that reserve nothing.
 * @param quotas none below feature level 3.
 * @param usedMemoryMb memory of all its sandboxes; 0 below feature level 3.
 */
public record TenantInfo(
        String name,
        long concurrencyLimit,
        int weight,
        long maxQueued,
        int inFlight,
        int queued,
        long reserved,
        int unreservedInFlight,
        TenantQuotas quotas,
        long usedMemoryMb) {
    /** A tenant without quotas and sandboxes. */
    public TenantInfo(
            final String name,
            final long concurrencyLimit,
            final int weight,
            final long maxQueued,
            final int inFlight,
            final int queued,
            final long reserved,
            final int unreservedInFlight) {
        this(
                name,
                concurrencyLimit,
                weight,
                maxQueued,
                inFlight,
                queued,
                reserved,
                unreservedInFlight,
                TenantQuotas.NONE,
                0);
    }
}
