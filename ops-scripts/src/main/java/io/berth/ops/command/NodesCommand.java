package io.berth.ops.command;

import io.berth.ops.cli.ConnectOptions;
import io.berth.ops.cli.ReportingCommand;
import io.berth.ops.local.ClusterNodes;
import java.util.Map;
import picocli.CommandLine.Mixin;

/** A command that acts on the running nodes of a local or remote cluster. */
abstract class NodesCommand extends ReportingCommand {
    @Mixin private ConnectOptions connection;

    @Override
    protected boolean jsonReplacesText() {
        return true;
    }

    @Override
    protected final void execute() {
        if (this instanceof ChangesCluster) {
            nameCell(connection.name());
        }
        writeJson(handle(connection.nodes()));
    }

    /** Runs the command, prints the result and returns it as a JSON report. */
    abstract Map<String, ?> handle(ClusterNodes cluster);
}
