package io.berth.ops.command;

import io.berth.client.TenantInfo;
import io.berth.client.TenantQuotas;
import io.berth.ops.admin.AdminSession;
import io.berth.ops.admin.Reports;
import io.berth.ops.cli.Checks;
import io.berth.ops.cli.HelpCommand;
import io.berth.ops.cli.MegabytesConverter;
import io.berth.ops.cli.Names;
import io.berth.ops.cli.Subcommands;
import io.berth.ops.output.TextTable;
import io.berth.schemas.protocol.WorkerState;
import io.berth.wire.MicroVms;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code berth tenants …}. */
@Command(
        name = "tenants",
        description = "Lists tenants and sets their limits.",
        synopsisSubcommandLabel = "COMMAND")
@Subcommands({TenantsCommand.ListCommand.class, TenantsCommand.SetCommand.class, HelpCommand.class})
public final class TenantsCommand {
    private static String quotaText(final long megabytes) {
        return megabytes == 0 ? "none" : megabytes + " MB";
    }

    @Command(
            name = "list",
            description = "Lists tenants with their limits, weights and invocations in flight.")
    static final class ListCommand extends AdminCommand {
        @Override
        Map<String, ?> ask(final AdminSession cell) {
            final List<TenantInfo> tenants = cell.listTenants();
            if (tenants.isEmpty()) {
                out.println("no tenants");
            } else {
                print(tenants);
            }
            return Map.of("tenants", tenants.stream().map(Reports::of).toList());
        }

        private void print(final List<TenantInfo> tenants) {
            final TextTable<TenantInfo> table =
                    TextTable.of(tenants)
                            .column("TENANT", TenantInfo::name)
                            .column("CONCURRENCY", TenantInfo::concurrencyLimit)
                            .column("IN FLIGHT", TenantInfo::inFlight)
                            .column("RESERVED", TenantInfo::reserved)
                            .column("UNRESERVED IN FLIGHT", TenantInfo::unreservedInFlight)
                            .column("WEIGHT", TenantInfo::weight)
                            .column("QUEUED", TenantInfo::queued)
                            .column("MAX QUEUED", TenantInfo::maxQueued);
            if (tenants.stream().anyMatch(tenant -> !tenant.quotas().equals(TenantQuotas.NONE))) {
                table.column("MEMORY", tenant -> tenant.usedMemoryMb() + " MB")
                        .column("MEMORY QUOTA", tenant -> quotaText(tenant.quotas().memoryMb()))
                        .column("CODE QUOTA", tenant -> quotaText(tenant.quotas().codeMb()));
            }
            if (tenants.stream().anyMatch(TenantInfo::requiresMicroVms)) {
                table.column("ISOLATION", Reports::isolation);
            }
            table.print(out);
            tenants.forEach(tenant -> Names.warnOfTenant(output, tenant.name()));
        }
    }

    @Command(
            name = "set",
            description = "Creates a tenant, or changes the given limits and keeps the others.")
    static final class SetCommand extends AdminCommand implements ChangesCluster {
        @Parameters(index = "0", paramLabel = "TENANT", description = "Name of the tenant.")
        private String name;

        @Option(
                names = "--concurrency",
                paramLabel = "N",
                description =
                        "Maximum number of concurrent invocations; 0 stops all calls (new tenants: 1000).")
        private Long concurrency;

        @Option(
                names = "--weight",
                paramLabel = "N",
                description =
                        "Share of freed capacity relative to other tenants, 1 to 10000 (new tenants: 1).")
        private Integer weight;

        @Option(
                names = "--max-queued",
                paramLabel = "N",
                description =
                        "Maximum number of queued invocations across the tenant's functions (new tenants: 100000).")
        private Long maxQueued;

        @Option(
                names = "--memory-quota",
                paramLabel = "MB",
                converter = MegabytesConverter.OfLong.class,
                description =
                        "Maximum total memory of the tenant's sandboxes; 0 removes the quota (new tenants: none).")
        private Long memoryQuotaMb;

        @Option(
                names = "--code-quota",
                paramLabel = "MB",
                converter = MegabytesConverter.OfLong.class,
                description =
                        "Maximum size of the code that the nodes store for the tenant; 0 removes the quota (new tenants: none).")
        private Long codeQuotaMb;

        @Option(
                names = "--isolation",
                paramLabel = "KIND",
                description =
                        "microvm runs the tenant's code only in micro-VMs; any allows every sandbox (new tenants: any).")
        private String isolation;

        private boolean setsLimit() {
            return concurrency != null || weight != null || maxQueued != null || setsQuota();
        }

        private boolean setsQuota() {
            return memoryQuotaMb != null || codeQuotaMb != null;
        }

        @Override
        void check() {
            Names.check("TENANT", name);
            Checks.check(
                    setsLimit() || isolation != null,
                    "nothing to set: give --concurrency, --weight, --max-queued or a quota, or --isolation");
            Checks.check(
                    isolation == null || List.of("microvm", "any").contains(isolation),
                    "--isolation must be microvm or any");
            // These are separate commands to the cluster, of which it might accept only one.
            Checks.check(
                    isolation == null || !setsLimit(),
                    "--isolation cannot be combined with limits: run the command once for each");
            Checks.range("--concurrency", concurrency, 0, Integer.MAX_VALUE);
            Checks.range("--weight", weight, 1, 10_000);
            Checks.range("--max-queued", maxQueued, 0, 1 << 20);
            Checks.range("--memory-quota", memoryQuotaMb, 0, Integer.MAX_VALUE);
            Checks.range("--code-quota", codeQuotaMb, 0, Integer.MAX_VALUE);
        }

        @Override
        Map<String, ?> ask(final AdminSession cell) {
            final TenantInfo known = find(cell);
            final TenantInfo base =
                    known == null ? new TenantInfo(name, 1_000, 1, 100_000, 0, 0, 0, 0) : known;
            change(cell, base);
            final TenantInfo tenant = find(cell);
            out.printf(
                    "tenant %s: concurrency %d, weight %d, at most %d waiting%n",
                    name, tenant.concurrencyLimit(), tenant.weight(), tenant.maxQueued());
            if (!tenant.quotas().equals(TenantQuotas.NONE)) {
                out.printf(
                        "quotas: memory %s, code %s%n",
                        quotaText(tenant.quotas().memoryMb()), quotaText(tenant.quotas().codeMb()));
            }
            if (tenant.requiresMicroVms()) {
                out.println("its code runs only in micro-VMs");
                warnOfMissingWorkers(cell);
            }
            if (known != null) {
                SettingChanges.between(Reports.of(known), Reports.of(tenant), SettingChanges.TENANT)
                        .forEach(out::println);
            }
            return Reports.of(tenant);
        }

        private void warnOfMissingWorkers(final AdminSession cell) {
            if (cell.listWorkers().stream()
                    .noneMatch(
                            worker ->
                                    worker.state() == WorkerState.ACTIVE
                                            && worker.labels().contains(MicroVms.LABEL))) {
                output.tell(
                        "warning: no active worker has berth.worker.isolation=microvm, so the tenant's calls fail");
            }
        }

        private void change(final AdminSession cell, final TenantInfo base) {
            final long newLimit = concurrency == null ? base.concurrencyLimit() : concurrency;
            final int newWeight = weight == null ? base.weight() : weight;
            final long newQueue = maxQueued == null ? base.maxQueued() : maxQueued;
            if (isolation != null) {
                cell.requireMicroVms(name, isolation.equals("microvm"));
            } else if (setsQuota()) {
                cell.setTenant(
                        name,
                        newLimit,
                        newWeight,
                        newQueue,
                        new TenantQuotas(
                                memoryQuotaMb == null ? base.quotas().memoryMb() : memoryQuotaMb,
                                codeQuotaMb == null ? base.quotas().codeMb() : codeQuotaMb));
            } else {
                cell.setTenant(name, newLimit, newWeight, newQueue);
            }
        }

        private TenantInfo find(final AdminSession cell) {
            return cell.listTenants().stream()
                    .filter(tenant -> tenant.name().equals(name))
                    .findFirst()
                    .orElse(null);
        }
    }
}
