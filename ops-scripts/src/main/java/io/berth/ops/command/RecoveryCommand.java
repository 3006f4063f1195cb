package io.berth.ops.command;

import io.berth.ops.UserError;
import io.berth.ops.cluster.ClusterResize;
import io.berth.ops.cluster.NodeHost;
import io.berth.ops.local.LocalCluster;
import java.nio.file.Path;
import java.util.Map;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** A command about the data of nodes: of a whole cell, or of the one node on this host. */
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

    /** Throws one line where an option is out of range. */
    void check() {}

    /** Does it for a cell. @return the report. */
    abstract Map<String, ?> onCell();

    /** Does it for one node. @return the report. */
    abstract Map<String, ?> onHost(NodeHost host);

    /** For what needs the files of all nodes. */
    final LocalCluster localCluster() {
        final LocalCluster cluster = anyLocalCluster();
        ClusterResize.requireNone(cluster.directory());
        return cluster;
    }

    /** As {@link #localCluster}, also in the middle of a resize. */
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
