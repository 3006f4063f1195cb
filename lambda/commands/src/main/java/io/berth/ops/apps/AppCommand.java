package io.berth.ops.apps;

import io.berth.deploy.AppCluster;
import io.berth.ops.admin.AdminSession;
import io.berth.ops.cli.ConnectOptions;
import io.berth.ops.cli.FunctionOptions;
import io.berth.ops.cli.ReportingCommand;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** A command that works with the applications of one tenant. */
abstract class AppCommand extends ReportingCommand {
    @Option(
            names = "--tenant",
            paramLabel = "TENANT",
            order = 0,
            description = "Tenant that owns the application (default: default).")
    private String tenant;

    @Mixin ConnectOptions connection;

    final String tenant() {
        return new FunctionOptions(tenant, "").tenant();
    }

    final AppCluster clusterOf(final AdminSession session) {
        return new AppCluster(session.catalog(output::warn), tenant(), output::tell);
    }
}
