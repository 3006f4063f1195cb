package io.berth.requests;

/**
 * The limits within which a function runs, as the leader serves them outside the Raft log.
 *
 * @param exists whether the function and the requested version or alias exist.
 * @param reserved the function's reserved concurrency, or a negative number for none.
 * @param unreserved the concurrency that the tenant's functions without a reservation share.
 * @param memoryMb the memory of a sandbox; the largest of all versions.
 * @param tenantMb the tenant's memory quota, or 0 for none.
 * @param fleetMb the memory of all active workers.
 * @param timeoutMs the longest timeout of the requested versions.
 * @param isolatesTenantIds whether each call needs a tenant ID.
 */
public record FunctionCapacity(
        boolean exists,
        long reserved,
        long unreserved,
        int memoryMb,
        int perSandbox,
        long tenantMb,
        long fleetMb,
        long timeoutMs,
        boolean isolatesTenantIds) {
    public static final String PATH = "/capacity";

    /** Serves the digest of a function's manifest, which is empty if it has none. */
    public static final String MANIFEST_PATH = "/manifest";

    /**
     * Serves the digests of a function's notes and of a version's manifest. Either may be empty.
     */
    public static final String DOCUMENTS_PATH = "/documents";

    public static final FunctionCapacity MISSING = new FunctionCapacity(false, 0, 0, 0, 1, 0, 0);

    /** Creates the limits of a target whose timeout is unknown. */
    public FunctionCapacity(
            final boolean exists,
            final long reserved,
            final long unreserved,
            final int memoryMb,
            final int perSandbox,
            final long tenantMb,
            final long fleetMb) {
        this(exists, reserved, unreserved, memoryMb, perSandbox, tenantMb, fleetMb, 0, false);
    }
}
