package io.berth.client;

/**
 * The quotas of a tenant, in MB. A value of 0 means no quota.
 *
 * @param memoryMb the most memory that all its sandboxes may have together.
 * @param codeMb the most code that the nodes store for it.
 */
public record TenantQuotas(long memoryMb, long codeMb) {
    /** No quotas, which is the default for a new tenant. */
    public static final TenantQuotas NONE = new TenantQuotas(0, 0);

    /**
     * @throws IllegalArgumentException if a value is not from 0 to {@link Integer#MAX_VALUE}.
     */
    public TenantQuotas {
        if (Math.min(memoryMb, codeMb) < 0 || Math.max(memoryMb, codeMb) > Integer.MAX_VALUE) {
            throw new IllegalArgumentException("a quota is 0 to " + Integer.MAX_VALUE + " MB");
        }
    }
}
