package io.berth.node;

import io.berth.metrics.Samples;
import io.berth.node.control.ControlServer;
import io.berth.node.group.GroupContext;
import io.berth.node.member.NodeConfiguration;
import java.util.function.Consumer;

/**
 * A feature that shares a node's process and control port, but is no part of the balancer. Each run
 * of a node gets new instances from the {@link java.util.ServiceLoader}.
 */
public interface NodeExtension extends AutoCloseable {
    /**
     * Is called once the control port is open. A new cluster may still be waiting for its other
     * nodes.
     */
    void open(NodeConfiguration configuration, ControlServer control, Consumer<String> log);

    /** Is called once the node runs, possibly before there is a leader. */
    void serve(GroupContext context, ControlServer control);

    /** Adds its metrics to those of the node. Any thread may call this. */
    default void collect(final Samples samples) {}

    @Override
    void close();
}
