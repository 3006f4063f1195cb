package io.berth.deploy;

import io.berth.client.AdminClient;
import io.berth.client.FunctionInfo;
import io.berth.client.FunctionSettings;
import io.berth.client.TenantInfo;
import io.berth.errors.Failure;
import io.berth.templates.FunctionSpec;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/** Tells a dry run which limits the cluster would enforce while the plan is carried out. */
public final class Forecast {
    private Forecast() {}

    /** Returns a line with the cause and the remedy for each refusal that is certain. */
    public static List<String> refusals(final Plan plan, final AppRecord record) {
        final List<String> refusals = new ArrayList<>();
        Step.failureOf(() -> Transition.requireFree(plan.application, record))
                .ifPresent(refusals::add);
        Step.failureOf(() -> ReleaseFile.bytesOf(plan.wanted)).ifPresent(refusals::add);
        final AppCluster cluster = plan.cluster;
        final TenantInfo tenant =
                cluster == null
                        ? null
                        : cluster.catalog.admin.ask(it -> it.describeTenant(cluster.tenant));
        for (final FunctionSpec function : plan.wanted.functions()) {
            checkProvisioned(function, tenant, refusals);
        }
        if (tenant != null) {
            checkReserved(plan, tenant, refusals);
            checkCode(plan.wanted, tenant, refusals);
        }
        return refusals;
    }

    private static void checkProvisioned(
            final FunctionSpec function, final TenantInfo tenant, final List<String> refusals) {
        final long provisioned =
                function.aliases().stream()
                        .mapToLong(FunctionSpec.Alias::provisionedConcurrency)
                        .sum();
        final Integer reserved = function.reservedConcurrency();
        final long limit = tenant == null ? Long.MAX_VALUE : tenant.concurrencyLimit();
        if (provisioned > (reserved == null ? limit : reserved)) {
            refusals.add(
                    "%s: function %s: its provisioned concurrency of %s exceeds %s: lower it"
                            .formatted(
                                    function.position(),
                                    function.name(),
                                    provisioned,
                                    reserved == null
                                            ? "the tenant's limit of " + limit
                                            : "its reserved concurrency of " + reserved));
        }
    }

    private static void checkReserved(
            final Plan plan, final TenantInfo tenant, final List<String> refusals) {
        final List<FunctionSpec> functions = plan.wanted.functions();
        if (functions.stream().map(FunctionSpec::reservedConcurrency).allMatch(Objects::isNull)) {
            return;
        }
        long more = 0;
        for (final FunctionSpec function : functions) {
            final FunctionInfo live =
                    plan.cluster.catalog.find(plan.cluster.nameOf(function.name()));
            final long had = live == null ? 0 : live.settings().reservedConcurrency();
            more += Objects.requireNonNullElse(function.reservedConcurrency(), 0);
            more -= had == FunctionSettings.NONE_RESERVED ? 0 : had;
        }
        final long left =
                Math.max(0, tenant.concurrencyLimit() - tenant.reserved() - floorOf(plan.cluster));
        if (more > left) {
            refusals.add(
                    "the functions reserve %s more concurrency, but the tenant has %s left: lower it, or raise the tenant's limit with 'berth tenants set'"
                            .formatted(more, left));
        }
    }

    /** Returns 0 if this key may not read the policy. */
    private static long floorOf(final AppCluster cluster) {
        try {
            return cluster.catalog.admin.ask(AdminClient::policy).settings().unreservedFloor();
        } catch (final Failure ex) {
            return 0;
        }
    }

    private static void checkCode(
            final Release release, final TenantInfo tenant, final List<String> refusals) {
        final long bytes =
                Stream.of(release.functionCode(), release.layerCode())
                        .flatMap(code -> code.values().stream())
                        // Images share layers, so their sum proves nothing.
                        .filter(code -> !code.isImage())
                        .distinct()
                        .mapToLong(Release.Code::bytes)
                        .sum();
        final long quotaMb = tenant.quotas().codeMb();
        if (quotaMb > 0 && bytes > quotaMb << 20) {
            refusals.add(
                    "the code is larger than the tenant's code quota of %s MB: raise that with 'berth tenants set'"
                            .formatted(quotaMb));
        }
    }
}
