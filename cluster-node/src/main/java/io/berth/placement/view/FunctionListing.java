package io.berth.placement.view;

import static io.berth.placement.state.RecordTable.NONE;

import io.berth.placement.state.FunctionOrder;
import io.berth.placement.state.FunctionTable;
import io.berth.placement.state.PlacementState;
import io.berth.placement.state.TenantTable;
import io.berth.schemas.protocol.SandboxKind;
import java.util.ArrayList;
import java.util.List;

/**
 * One page of a tenant's functions, copied between two log entries. Its cost depends on its length,
 * not on the number of functions in the cluster.
 *
 * @param concurrencyLimit the tenant's limit, or -1 if the cluster does not know the tenant.
 * @param reserved the concurrency that the tenant's functions have reserved.
 * @param codeQuotaMb the tenant's code quota, or 0 if it has none.
 */
public record FunctionListing(
        long concurrencyLimit, long reserved, long codeQuotaMb, List<Item> items) {
    /** The longest page; copying it delays no call noticeably. */
    public static final int MAX_ITEMS = 500;

    /**
     * Selects a page. It begins after the given version of the given function.
     *
     * @param afterName empty for the first page.
     */
    public record Query(
            String tenant, String afterName, long afterVersion, boolean withVersions, long limit) {}

    /**
     * A function or one of its published versions.
     *
     * @param version 0 for the function itself.
     * @param functionId the id of the function, also for a version.
     * @param document the digest of what front ends store about the function, or "".
     */
    public record Item(
            String name,
            int version,
            long functionId,
            long changedAtNs,
            String document,
            SandboxKind kind,
            String code,
            long timeoutNs,
            int memoryMb) {}

    public static FunctionListing page(final PlacementState state, final Query query) {
        final int tenant = state.tenantsByName.getValue(query.tenant);
        if (tenant == NONE) {
            return new FunctionListing(-1, 0, 0, List.of());
        }
        final long limit = Math.min(query.limit, MAX_ITEMS);
        final List<Item> items = new ArrayList<>();
        FunctionOrder.Entry entry = state.functionOrder.from(tenant, query.afterName);
        while (entry != null && items.size() < limit) {
            final long after = entry.name().equals(query.afterName) ? query.afterVersion : -1;
            int row = entry.row();
            while (row != NONE && items.size() < limit) {
                if (state.versions.number(row) > after) {
                    items.add(item(state, entry, row));
                }
                row = query.withVersions ? state.versions.nextLive(row) : NONE;
            }
            entry = state.functionOrder.after(entry);
        }
        return new FunctionListing(
                state.tenants.get(tenant, TenantTable.CONCURRENCY_LIMIT),
                state.tenants.get(tenant, TenantTable.RESERVED),
                state.tenants.get(tenant, TenantTable.CODE_QUOTA_MB),
                items);
    }

    private static Item item(
            final PlacementState state, final FunctionOrder.Entry function, final int row) {
        final FunctionTable functions = state.functions;
        return new Item(
                function.name(),
                state.versions.number(row),
                state.functionId(function.row()),
                functions.get(row, FunctionTable.DEPLOYED_AT_NS),
                state.versions.document(function.row()),
                SandboxKind.get((short) functions.get(row, FunctionTable.KIND)),
                functions.get(row, FunctionTable.CODE),
                functions.get(row, FunctionTable.TIMEOUT_NS),
                functions.get(row, FunctionTable.MEMORY_MB));
    }
}
