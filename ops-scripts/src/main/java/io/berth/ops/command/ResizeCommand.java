package io.berth.ops.command;

import io.berth.ops.cli.Checks;
import io.berth.ops.cluster.ClusterResize;
import io.berth.ops.cluster.NodeHost;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
        name = "resize",
        description = {
            "Changes the number of nodes. The nodes are stopped meanwhile, and nothing that was committed is lost.",
            "A local cluster is stopped, resized and started. If the command is interrupted, run it again.",
            "For other clusters, stop all nodes and run it with --config and --transfer on each host; it prints the "
                    + "next step."
        })
final class ResizeCommand extends RecoveryCommand {
    @Option(
            names = "--nodes",
            paramLabel = "N",
            required = true,
            description = "The number of nodes afterwards: 1, 3, 5 or 7.")
    private int nodes;

    @Option(
            names = "--transfer",
            paramLabel = "DIR",
            description = "With --config: the directory that carries the state from host to host.")
    private Path transfer;

    @Option(
            names = "--event-members",
            paramLabel = "N",
            description =
                    "For a local cluster: the number of event store members afterwards (default: as before, but at most --nodes).")
    private Integer eventMembers;

    @Override
    void check() {
        Checks.check(
                List.of(1, 3, 5, 7).contains(nodes), "--nodes must be 1, 3, 5 or 7, not " + nodes);
        Checks.range("--event-members", eventMembers, 1, nodes);
    }

    @Override
    Map<String, ?> onHost(final NodeHost host) {
        Checks.check(
                transfer != null,
                "--transfer is missing: name a directory that you copy from host to host");
        Checks.check(
                eventMembers == null,
                "--event-members applies only to a local cluster; on servers each node has a member");
        return host.resize(nodes, transfer);
    }

    @Override
    Map<String, ?> onCell() {
        Checks.check(transfer == null, "--transfer requires --config");
        return new ClusterResize(anyLocalCluster(), nodes, eventMembers, out::println).run();
    }
}
