package io.berth.proof.harness;

import io.berth.client.FunctionInfo;
import io.berth.client.FunctionSettings;
import io.berth.client.TenantInfo;
import io.berth.ops.admin.AdminSession;
import io.berth.worker.history.History;
import io.berth.worker.history.LimitKind;
import io.berth.worker.history.LimitPhase;
import io.berth.worker.history.ProcessKey;

/** Records concurrency limits in a history, so that the checker can verify they were respected. */
public final class RecordedLimits {
    private RecordedLimits() {}

    /** Records all current limits of the cluster. No limit may be changing meanwhile. */
    public static void inForce(final History history, final AdminSession cell) {
        if (history == History.NONE) {
            return;
        }
        for (final FunctionInfo function : cell.listFunctions()) {
            final long tenant = ProcessKey.of(function.settings().tenant());
            history.function(function.functionId(), tenant);
            if (function.settings().reservedConcurrency() != FunctionSettings.NONE_RESERVED) {
                history.limit(
                        LimitKind.FUNCTION,
                        function.functionId(),
                        tenant,
                        function.settings().reservedConcurrency(),
                        LimitPhase.IN_FORCE);
            }
        }
        for (final TenantInfo tenant : cell.listTenants()) {
            final long key = ProcessKey.of(tenant.name());
            history.limit(
                    LimitKind.TENANT, key, key, tenant.concurrencyLimit(), LimitPhase.IN_FORCE);
        }
    }

    /** Changes a tenant's limit, and records the interval in which the change took effect. */
    public static void setTenant(
            final History history, final AdminSession cell, final String tenant, final int limit) {
        final long key = ProcessKey.of(tenant);
        history.limit(LimitKind.TENANT, key, key, limit, LimitPhase.ASKED);
        cell.setTenant(tenant, limit);
        history.limit(LimitKind.TENANT, key, key, limit, LimitPhase.IN_FORCE);
    }

    /** Creates or updates a function, and records when its reserved concurrency took effect. */
    public static void createFunction(
            final History history, final AdminSession cell, final FunctionSettings settings) {
        if (history == History.NONE) {
            cell.createFunction(settings);
            return;
        }
        final long tenant = ProcessKey.of(settings.tenant());
        final long limit =
                settings.reservedConcurrency() == FunctionSettings.NONE_RESERVED
                        ? -1
                        : settings.reservedConcurrency();
        final long before = idOf(cell, settings);
        if (before != 0) {
            history.limit(LimitKind.FUNCTION, before, tenant, limit, LimitPhase.ASKED);
        }
        cell.createFunction(settings);
        final long id = idOf(cell, settings);
        history.function(id, tenant);
        history.limit(LimitKind.FUNCTION, id, tenant, limit, LimitPhase.IN_FORCE);
    }

    private static long idOf(final AdminSession cell, final FunctionSettings settings) {
        return cell.listFunctions().stream()
                .filter(
                        function ->
                                function.settings().tenant().equals(settings.tenant())
                                        && function.settings().name().equals(settings.name()))
                .mapToLong(FunctionInfo::functionId)
                .findFirst()
                .orElse(0);
    }
}
