package io.berth.node;

import io.berth.node.group.NodeLauncher;
import io.berth.node.member.NodeConfiguration;
import java.io.PrintStream;
import java.util.function.Consumer;

/** A balancer node. See {@link NodeLauncher} for the exit codes. */
public final class BerthNode {
    private BerthNode() {}

    /** Runs the node whose properties file is {@code args[0]}. */
    public static void main(final String[] args) {
        System.exit(launcher(System.out, System.err, context -> {}).runUntilSignalled(args));
    }

    /** The customiser modifies the node's context before each launch, for fault injection. */
    public static NodeLauncher launcher(
            final PrintStream out,
            final PrintStream err,
            final Consumer<PlacementContext> customiser) {
        return new NodeLauncher(
                out,
                err,
                "berth node",
                (file, log) -> new PlacementMember(NodeConfiguration.load(file, log), customiser));
    }
}
