package io.berth.placement;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.berth.placement.message.OperatorRequests.SetTenant;
import io.berth.placement.state.TenantTable;
import java.util.HashMap;
import java.util.Map;
import java.util.Random;

/** Gives tenants memory quotas around what they use, and checks that none grows above its quota. */
final class RandomQuotas {
    private final Random random = new Random(61);
    private final Map<Integer, Long> usedMb = new HashMap<>();

    /** Commands after which a tenant with waiting calls had less than 128 MB of its quota left. */
    int reached;

    /** Checks the entry before, and now and then changes a quota in both copies. */
    void between(
            final PlacementStateMachine first,
            final PlacementStateMachine second,
            final long nowNs) {
        final TenantTable tenants = first.state().tenants;
        for (int tenant = 0; tenant < tenants.highWater(); tenant++) {
            final long used = tenants.get(tenant, TenantTable.USED_MB);
            final int quotaMb = tenants.get(tenant, TenantTable.MEMORY_QUOTA_MB);
            assertTrue(
                    quotaMb == 0 || used <= Math.max(quotaMb, usedMb.getOrDefault(tenant, 0L)),
                    used + " MB of " + quotaMb);
            usedMb.put(tenant, used);
            reached +=
                    quotaMb > 0
                                    && used + 128 > quotaMb
                                    && tenants.get(tenant, TenantTable.QUEUED) > 0
                            ? 1
                            : 0;
        }
        if (tenants.highWater() > 0 && random.nextInt(40) == 0) {
            final int tenant = random.nextInt(tenants.highWater());
            final SetTenant change =
                    new SetTenant(
                            Cell.ADMIN,
                            1,
                            tenants.get(tenant, TenantTable.NAME),
                            tenants.get(tenant, TenantTable.CONCURRENCY_LIMIT),
                            tenants.get(tenant, TenantTable.WEIGHT),
                            tenants.get(tenant, TenantTable.MAX_QUEUED),
                            128 * random.nextInt(5),
                            -1);
            first.receive(nowNs, change);
            second.receive(nowNs, change);
            usedMb.put(tenant, tenants.get(tenant, TenantTable.USED_MB));
        }
    }
}
