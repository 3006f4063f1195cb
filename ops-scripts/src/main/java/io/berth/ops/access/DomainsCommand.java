package io.berth.ops.access;

import io.berth.front.host.HostAssignments;
import io.berth.ops.cli.Checks;
import io.berth.ops.cli.HelpCommand;
import io.berth.ops.cli.Subcommands;
import io.berth.ops.output.TextTable;
import io.berth.registry.access.AccessCatalog;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code berth domains …}. */
@Command(
        name = "domains",
        description = "Assigns custom hosts to tenants, on all front ends.",
        synopsisSubcommandLabel = "COMMAND")
@Subcommands({
    DomainsCommand.AssignCommand.class,
    DomainsCommand.ListCommand.class,
    DomainsCommand.RemoveCommand.class,
    HelpCommand.class
})
public final class DomainsCommand {
    /** A command about one host. */
    abstract static class HostCommand extends SharedAccessCommand {
        @Parameters(
                index = "0",
                paramLabel = "HOST",
                description =
                        "A host such as shop.example.com, or a wildcard such as '*.example.com'.")
        String host;

        @Override
        void check() {
            host = Checks.valid(() -> HostAssignments.normalized(host.strip()));
            report.put("host", host);
        }
    }

    @Command(
            name = "assign",
            description = {
                "Assigns a host to a tenant.",
                "The tenant then chooses the site with 'berth routes hosts', or in its template."
            })
    static final class AssignCommand extends HostCommand {
        @Parameters(
                index = "1",
                paramLabel = "TENANT",
                description = "Tenant whose sites may use the host.")
        private String tenant;

        @Override
        void check() {
            super.check();
            checkTenant(tenant);
        }

        @Override
        void handle() throws IOException {
            nameCell(connection.name());
            final long revision = catalog.assign(host, tenant);
            out.println(host + " belongs to tenant " + tenant);
            report.put("tenant", tenant);
            confirmFor(tenant, revision);
        }
    }

    @Command(
            name = "list",
            description =
                    "Lists the cluster's custom hosts, and names the front ends that lack a change.")
    static final class ListCommand extends SharedAccessCommand {
        @Override
        void handle() throws IOException {
            final AccessCatalog.Stored stored = catalog.read();
            final Map<String, String> hosts = new TreeMap<>(stored.access().hosts());
            report.put("hosts", hosts);
            TextTable.of(List.copyOf(hosts.keySet()))
                    .column("HOST", host -> host)
                    .column("TENANT", hosts::get)
                    .print(out);
            confirm(stored.revision());
        }
    }

    @Command(name = "remove", description = "Takes a host away from its tenant.")
    static final class RemoveCommand extends HostCommand {
        @Override
        void handle() throws IOException {
            nameCell(connection.name());
            final long revision = catalog.remove(host);
            out.println(host + " is no longer assigned");
            confirmRevocation(revision, false, "berth domains list");
        }
    }
}
