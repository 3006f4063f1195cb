package io.berth.placement.state;

import static io.berth.placement.state.RecordTable.NONE;
import static io.berth.placement.state.StateInvariants.equal;

import java.util.function.IntPredicate;

/**
 * Recounts {@link TenantMemory} and the lists of idle functions: part of {@link StateInvariants}.
 */
final class TenantInvariants {
    private TenantInvariants() {}

    static void check(final PlacementState state) {
        checkMemory(state, "held memory", TenantTable.HELD_MB, TenantMemory::isHeld);
        checkMemory(state, "used memory", TenantTable.USED_MB, any -> true);
        checkMemory(state, "idle memory", TenantTable.IDLE_MB, one -> one == SandboxTable.IDLE);
        checkMemory(
                state,
                "stopping memory",
                TenantTable.STOPPING_MB,
                one -> one == SandboxTable.STOPPING);
        checkWeights(state);
        checkIdleFunctions(state);
    }

    private static void checkMemory(
            final PlacementState state,
            final String what,
            final LongColumn column,
            final IntPredicate counts) {
        final SandboxTable sandboxes = state.sandboxes;
        final long[] memoryMb = new long[state.tenants.highWater()];
        for (int sandbox = 0; sandbox < sandboxes.highWater(); sandbox++) {
            if (sandboxes.isLive(sandbox)
                    && counts.test(sandboxes.get(sandbox, SandboxTable.STATE))) {
                memoryMb[state.tenantOfSandbox(sandbox)] +=
                        sandboxes.get(sandbox, SandboxTable.MEMORY_MB);
            }
        }
        for (int tenant = 0; tenant < memoryMb.length; tenant++) {
            if (state.tenants.isLive(tenant)) {
                equal(what, tenant, memoryMb[tenant], state.tenants.get(tenant, column));
            }
        }
    }

    private static void checkWeights(final PlacementState state) {
        final TenantTable tenants = state.tenants;
        final long[] weights = new long[tenants.highWater()];
        long activeWeight = 0;
        for (int tenant = 0; tenant < weights.length; tenant++) {
            if (tenants.isLive(tenant)
                    && tenants.get(tenant, TenantTable.HELD_MB)
                                    + tenants.get(tenant, TenantTable.QUEUED)
                            > 0) {
                weights[tenant] = tenants.get(tenant, TenantTable.WEIGHT);
                activeWeight += weights[tenant];
            }
        }
        for (int tenant = 0; tenant < weights.length; tenant++) {
            if (tenants.isLive(tenant)) {
                equal(
                        "weight of other tenants",
                        tenant,
                        activeWeight - weights[tenant],
                        state.tenantMemory.weightOfOthers(tenant));
            }
        }
    }

    private static void checkIdleFunctions(final PlacementState state) {
        final FunctionTable functions = state.functions;
        final int[] listed = new int[functions.highWater()];
        for (int tenant = 0; tenant < state.tenants.highWater(); tenant++) {
            int function = state.tenants.isLive(tenant) ? state.idleFunctions.first(tenant) : NONE;
            while (function != NONE) {
                equal(
                        "tenant of an idle function",
                        function,
                        tenant,
                        functions.isLive(function)
                                ? functions.get(function, FunctionTable.TENANT)
                                : NONE);
                equal("list entries of an idle function", function, 1, ++listed[function]);
                function = state.idleFunctions.next(function);
            }
        }
        for (int function = 0; function < listed.length; function++) {
            final boolean belongs =
                    functions.isLive(function)
                            && functions.get(function, FunctionTable.IDLE) > 0
                            && state.tenants.get(
                                            functions.get(function, FunctionTable.TENANT),
                                            TenantTable.MEMORY_QUOTA_MB)
                                    > 0;
            equal("list entries of an idle function", function, belongs ? 1 : 0, listed[function]);
        }
    }
}
