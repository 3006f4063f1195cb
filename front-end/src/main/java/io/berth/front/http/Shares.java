package io.berth.front.http;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Divides a bounded resource among tenants. Safe from any thread.
 *
 * <p>Any tenant may take what is free below the limit, so a lone tenant gets all of it. What it
 * holds can't be taken back, so a reserve of a quarter lies above the limit. A tenant may use the
 * reserve while it holds less than the others together, and no more than it leaves free. Thus no
 * tenant can empty the reserve. All requests without a known tenant share a sixteenth of the limit.
 */
public final class Shares {
    /** Stands for the tenant of a request whose tenant is not known. */
    public static final String NO_TENANT = "";

    /** Keeps the reserve and the share without a tenant usable under a small limit. */
    private static final int SMALLEST_PART = 4;

    private final long limit;
    private final long limitWithReserve;
    private final long limitWithoutTenant;
    private final AtomicLong total = new AtomicLong();
    private final Map<String, Share> byTenant = new ConcurrentHashMap<>();

    public Shares(final long limit) {
        this.limit = limit;
        limitWithReserve = limit + Math.max(SMALLEST_PART, limit / 4);
        limitWithoutTenant = Math.min(limit, Math.max(SMALLEST_PART, limit / 16));
    }

    /**
     * @param tenant one that exists, or {@link #NO_TENANT}. Shares are never removed, so a name
     *     that a request merely claims must not be passed.
     */
    public Share of(final String tenant) {
        return byTenant.computeIfAbsent(tenant, name -> new Share(!name.equals(NO_TENANT)));
    }

    /** Returns what all tenants hold together. */
    public long total() {
        return total.get();
    }

    /** What one tenant holds. */
    public final class Share {
        private final AtomicLong held = new AtomicLong();
        private final boolean hasTenant;

        private Share(final boolean hasTenant) {
            this.hasTenant = hasTenant;
        }

        /** Takes the amount if the tenant may have it, and returns whether it did. */
        public boolean tryTake(final long amount) {
            return tryTake(amount, limit);
        }

        /**
         * @param threshold once all tenants together hold this much, the rule of the reserve
         *     applies.
         */
        boolean tryTake(final long amount, final long threshold) {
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

        public void release(final long amount) {
            if (amount != 0) {
                held.addAndGet(-amount);
                total.addAndGet(-amount);
            }
        }
    }
}
