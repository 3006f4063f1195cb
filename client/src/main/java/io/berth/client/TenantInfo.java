package io.berth.client;

/**
 * A tenant with its limits and counts.
 *
 * @param concurrencyLimit the maximum number of invocations in flight.
 * @param weight its share of freed capacity relative to other tenants, 1 to 10,000.
 * @param maxQueued the maximum number of queued calls across all its functions.
 * @param inFlight the concurrency slots in use.
 * @param queued the number of queued calls.
 * @param reserved the total reserved concurrency of its functions.
 * @param unreservedInFlight the slots used by functions without reserved concurrency.
 * @param quotas its quotas of memory and code.
 * @param usedMemoryMb the memory of all its sandboxes.
 * @param requiresMicroVms whether its code runs only in micro-VMs.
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
        long usedMemoryMb,
        boolean requiresMicroVms) {
    /** Creates a value for a tenant that does not require micro-VMs. */
    public TenantInfo(
            final String name,
            final long concurrencyLimit,
            final int weight,
            final long maxQueued,
            final int inFlight,
            final int queued,
            final long reserved,
            final int unreservedInFlight,
            final TenantQuotas quotas,
            final long usedMemoryMb) {
        this(
                name,
                concurrencyLimit,
                weight,
                maxQueued,
                inFlight,
                queued,
                reserved,
                unreservedInFlight,
                quotas,
                usedMemoryMb,
                false);
    }

    /** Creates a value for a tenant without quotas and sandboxes. */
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
