package io.berth.node;

import io.berth.node.group.NodeLauncher;
import io.berth.node.member.NodeConfiguration;
import io.berth.node.member.NodeStartException;
import java.io.PrintStream;
import java.nio.file.Path;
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
                (file, log) -> new PlacementMember(load(file, log), customiser));
    }

    /** Commands read the same settings without this check, because they help to encrypt a node. */
    private static NodeConfiguration load(final Path file, final Consumer<String> log) {
        final NodeConfiguration configuration = NodeConfiguration.load(file, log);
        if (configuration.lacksChoiceOfLinks()) {
            throw NodeStartException.badConfiguration(
                    "calls and the Raft log would cross the network in clear text: turn on links as docs/operate/encryption.md describes, or allow that on a private network with berth.links=off in "
                            + file);
        }
        return configuration;
    }
}
