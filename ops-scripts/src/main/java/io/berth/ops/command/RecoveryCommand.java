package io.berth.ops.command;

import io.berth.errors.UserError;
import io.berth.ops.cli.Checks;
import io.berth.ops.cli.ConnectOptions;
import io.berth.ops.cli.ReportingCommand;
import io.berth.ops.cluster.NodeHost;
import io.berth.ops.local.LocalCluster;
import io.berth.ops.local.ResizeFiles;
import java.nio.file.Path;
import java.util.Map;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** A command that acts on the stored data of a whole cluster, or of the node on this host. */
abstract class RecoveryCommand extends ReportingCommand {
    @Mixin ConnectOptions connection;

    @Option(
            names = "--config",
            paramLabel = "FILE",
            description =
                    "Settings file of the stopped node on this host. The command then works only on that node's data.")
    private Path config;

    @Override
    protected void execute() {
        check();
        if (config == null) {
            writeJson(onCell());
            return;
        }
        Checks.check(
                !connection.isGiven(),
                "--config already selects the cluster: omit --ingress, --dir and --cell");
        final NodeHost host = new NodeHost(config, out::println);
        nameCell(host.name());
        writeJson(onHost(host));
    }

    /** Validates the options, and throws {@link UserError} if one is invalid. */
    void check() {}

    /** Runs the command on a whole cluster and returns the report. */
    abstract Map<String, ?> onCell();

    /** Runs the command on this host's node and returns the report. */
    abstract Map<String, ?> onHost(NodeHost host);

    /** Returns the local cluster. Throws if the cluster is remote or is being resized. */
    final LocalCluster localCluster() {
        final LocalCluster cluster = anyLocalCluster();
        ResizeFiles.requireNone(cluster.directory());
        return cluster;
    }

    /** Returns the local cluster, even during a resize. */
    final LocalCluster anyLocalCluster() {
        if (!connection.isLocal()) {
            throw new UserError(
                    ("for the cluster %s this must be done on each host: stop all nodes, then run the command on a node's host "
                                    + "with --config /etc/berth/node.properties")
                            .formatted(connection.name()));
        }
        nameCell(connection.name());
        return connection.localCluster();
    }
}
