package io.berth.ops.command;

import io.berth.ops.cli.Checks;
import io.berth.ops.cluster.NodeMaintenance;
import io.berth.ops.local.ClusterNodes;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.TypeConversionException;

/** {@code berth cluster step-down} and {@code berth cluster restart}. */
final class NodeCommands {
    private NodeCommands() {}

    @Command(
            name = "step-down",
            description = {
                "Hands the leadership to another node, and prints the gap that this caused.",
                "No call fails. The command exits with 1 and changes nothing unless the followers alone are a healthy majority."
            })
    static final class StepDownCommand extends NodesCommand implements ChangesCluster {
        @Option(
                names = "--to",
                paramLabel = "NODE",
                converter = NodeId.class,
                description =
                        "The new leader, such as 1 or node-1. Nothing happens if it leads already (default: the next healthy follower).")
        private Integer successor;

        @Option(
                names = "--from",
                paramLabel = "NODE",
                converter = NodeId.class,
                description =
                        "Step down only if this node leads. In any case, fail unless the cluster can do without it.")
        private Integer spared;

        @Override
        Map<String, ?> handle(final ClusterNodes cluster) {
            final NodeMaintenance nodes = new NodeMaintenance(cluster, out::println);
            Checks.check(
                    spared == null || !spared.equals(successor),
                    "--from and --to name the same node");
            return nodes.withGap(
                    () ->
                            spared == null
                                    ? nodes.stepDown(successor)
                                    : nodes.spare(spared, successor));
        }
    }

    @Command(
            name = "restart",
            description = {
                "Restarts one node, and prints the gap that this caused.",
                "A leader steps down first. The command returns when the node has caught up and has the same state as the others."
                        + " It exits with 1 and changes nothing unless the other nodes are a healthy majority."
            })
    static final class RestartCommand extends NodesCommand implements ChangesCluster {
        @Parameters(
                paramLabel = "NODE",
                converter = NodeId.class,
                description = "The node, such as 1 or node-1.")
        private int node;

        @Mixin private RestartOptions restart;

        @Override
        Map<String, ?> handle(final ClusterNodes cluster) {
            final NodeMaintenance nodes = new NodeMaintenance(cluster, out::println);
            return nodes.withGap(() -> nodes.restart(node, restart.limits()));
        }
    }

    /** Reads a node's ID in any of the forms that Berth prints. */
    static final class NodeId implements ITypeConverter<Integer> {
        @Override
        public Integer convert(final String text) {
            final String id = text.strip().replaceFirst("(?i)^node[- ]?", "");
            if (!id.matches("\\d{1,4}")) {
                throw new TypeConversionException(
                        "'" + text + "' is not a node's ID, such as 1 or node-1");
            }
            return Integer.valueOf(id);
        }
    }
}
