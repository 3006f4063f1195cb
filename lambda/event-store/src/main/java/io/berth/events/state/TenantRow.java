package io.berth.events.state;

import io.berth.events.Counts;

/**
 * What a tenant keeps in the store.
 *
 * @param settingsBytes the size of its schedules and configurations.
 */
public record TenantRow(Counts counts, long settingsBytes) {
    /** The name under which the sum of all tenants is kept. */
    public static final String ALL = "";

    static final TenantRow EMPTY = new TenantRow(Counts.ZERO, 0);

    long bytes() {
        return counts.bytes() + settingsBytes;
    }
}
