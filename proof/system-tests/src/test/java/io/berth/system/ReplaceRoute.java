package io.berth.system;

import io.berth.control.Fields;
import io.berth.node.NodeExtension;
import io.berth.node.control.ControlServer;
import io.berth.node.group.GroupContext;
import io.berth.node.member.NodeConfiguration;
import io.berth.registry.moves.NodeMoves;
import io.berth.registry.node.OwnNode;
import io.berth.wire.PublicKey;
import java.util.function.Consumer;

/** Lets a test call {@link NodeMoves} in a node's process, without a token. */
public final class ReplaceRoute implements NodeExtension {
    static final String PATH = "/test-replace";

    private OwnNode node;

    @Override
    public void open(
            final NodeConfiguration configuration,
            final ControlServer control,
            final Consumer<String> log) {
        node = new OwnNode(configuration, log);
    }

    @Override
    public void serve(final GroupContext context, final ControlServer control) {
        node.onStart(context);
        control.route(
                PATH,
                request ->
                        request.answer(
                                new Fields()
                                        .with(
                                                "text",
                                                new NodeMoves(node)
                                                        .replace(
                                                                (int) request.number("node"),
                                                                request.parameter("host"),
                                                                PublicKey.parse(
                                                                        request.parameter(
                                                                                "key"))))));
    }

    @Override
    public void close() {}
}
