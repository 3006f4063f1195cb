package io.berth.events.state;

import io.berth.events.Outcome;
import java.util.List;

/** The limits on what tenants and the whole store keep. Only additions are ever refused. */
final class Quotas {
    private final Rows rows;
    private final EventTable events;

    Quotas(final Rows rows, final EventTable events) {
        this.rows = rows;
        this.events = events;
    }

    Outcome check(final String tenant, final long moreBytes) {
        if (moreBytes <= 0) {
            return Outcome.OK;
        }
        if (events.tenant(tenant).bytes() + moreBytes > rows.limits.tenantBytes()) {
            return Outcome.TENANT_FULL;
        }
        return storeBytes() + moreBytes > rows.limits.storeBytes()
                ? Outcome.STORE_FULL
                : Outcome.OK;
    }

    /** Returns whether records, which are never refused, have taken a tenant to twice its quota. */
    boolean isFarAbove(final String tenant) {
        return events.tenant(tenant).bytes() / 2 > rows.limits.tenantBytes();
    }

    /** Counts a change in the size of a tenant's settings, unless it does not fit. */
    Outcome charge(final String tenant, final long moreBytes) {
        final Outcome outcome = check(tenant, moreBytes);
        if (outcome == Outcome.OK) {
            for (final String name : List.of(tenant, TenantRow.ALL)) {
                final TenantRow row = events.tenant(name);
                rows.put(
                        Keys.tenant(name),
                        new TenantRow(row.counts(), row.settingsBytes() + moreBytes));
            }
        }
        return outcome;
    }

    long storeBytes() {
        final TenantRow all = events.tenant(TenantRow.ALL);
        return all.bytes() + (all.counts().done() + all.counts().cancelled()) * Event.ROW_BYTES;
    }
}
