package io.berth.bench.latency;

import io.berth.node.BerthNode;

/** A node with Berth's driver, archive and consensus module that runs an {@link EchoService}. */
public final class EchoNode {
    private EchoNode() {}

    /** Starts the node from a properties file, as {@link io.berth.node.BerthNode} does. */
    public static void main(final String[] args) {
        System.exit(
                BerthNode.launcher(
                                System.out,
                                System.err,
                                context -> context.service(EchoService::new))
                        .runUntilSignalled(args));
    }
}
