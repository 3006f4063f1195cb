package io.berth.concurrent;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Divides a bounded resource among tenants. Thread-safe.
 *
 * <p>Any tenant may take what is free below the limit, so a lone tenant can get all of it. Since
 * nothing can be revoked, there is an extra reserve of a quarter of the limit. A tenant may use the
 * reserve if it holds less than all others together, and no more than remains free, so no tenant
 * can exhaust it. Requests without a known tenant share a sixteenth of the limit.
 */
public final class TenantShares {
    /** The tenant name for requests whose tenant is unknown. */
    public static final String NO_TENANT = "";

    /** The minimum size of the reserve and of the {@link #NO_TENANT} share, for small limits. */
    private static final int SMALLEST_PART = 4;

    private final long limit;
    private final long limitWithReserve;
    private final long limitWithoutTenant;
    private final AtomicLong total = new AtomicLong();
    private final Map<String, Share> byTenant = new ConcurrentHashMap<>();

    public TenantShares(final long limit) {
        this.limit = limit;
        limitWithReserve = limit + Math.max(SMALLEST_PART, limit / 4);
        limitWithoutTenant = Math.min(limit, Math.max(SMALLEST_PART, limit / 16));
    }

    /**
     * Returns the share of an existing tenant or of {@link #NO_TENANT}. Shares are never removed,
     * so never pass an unchecked name from a request.
     */
    public Share of(final String tenant) {
        return byTenant.computeIfAbsent(tenant, name -> new Share(!name.equals(NO_TENANT)));
    }

    /** Returns the amount that all tenants hold together. */
    public long total() {
        return total.get();
    }

    /** One tenant's share of the resource. */
    public final class Share {
        private final AtomicLong held = new AtomicLong();
        private final boolean hasTenant;

        private Share(final boolean hasTenant) {
            this.hasTenant = hasTenant;
        }

        /** Takes the amount if the tenant's share allows it, and returns whether it did. */
        public boolean tryTake(final long amount) {
            return tryTake(amount, limit);
        }

        /** Takes the amount; the rule for the reserve applies once the total is at threshold. */
        public boolean tryTake(final long amount, final long threshold) {
            if (amount == 0) {
                return true;
            }
            final long all = total.addAndGet(amount);
            final long own = held.addAndGet(amount);
            final long free = limitWithReserve - all;
            final boolean isAllowed =
                    hasTenant
                            ? all <= limit && all - amount < threshold
                                    || own - amount < all - own && own <= free
                            : own <= limitWithoutTenant && free >= 0;
            if (!isAllowed) {
                release(amount);
            }
            return isAllowed;
        }

        public long held() {
            return held.get();
        }

        public void release(final long amount) {
            if (amount != 0) {
                held.addAndGet(-amount);
                total.addAndGet(-amount);
            }
        }
    }
}
