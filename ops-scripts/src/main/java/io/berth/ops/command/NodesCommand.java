package io.berth.ops.command;

import io.berth.ops.cluster.ClusterNodes;
import java.util.Map;
import picocli.CommandLine.Mixin;

/** A command about the running nodes of a cell, local or by address. */
abstract class NodesCommand extends ReportingCommand {
    @Mixin private ConnectOptions connection;

    @Override
    protected boolean jsonReplacesText() {
        return true;
    }

    @Override
    protected final void execute() {
        if (this instanceof ChangesCell) {
            nameCell(connection.name());
        }
        writeJson(handle(connection.nodes()));
    }

    /** Does it, and says what came of it. @return the same as a report. */
    abstract Map<String, ?> handle(ClusterNodes cluster);
}
