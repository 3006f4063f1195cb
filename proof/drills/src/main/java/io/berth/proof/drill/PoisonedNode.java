package io.berth.proof.drill;

import io.berth.node.BerthNode;
import io.berth.placement.PlacementOutput;
import io.berth.placement.PlacementStateMachine;
import io.berth.placement.StateMachine;
import io.berth.placement.message.ClientMessages.Placed;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;

/**
 * A node with an injected bug: it throws midway through the log entry that places a payload of
 * {@link #POISON_LENGTH} bytes. Like a real bug, this recurs on every node and on every replay.
 */
public final class PoisonedNode {
    /** Length in bytes of the payload that cannot be placed. */
    static final int POISON_LENGTH = 4_093;

    private PoisonedNode() {}

    /** Starts the node of a properties file, as {@link io.berth.node.BerthNode} does. */
    public static void main(final String[] args) {
        System.exit(
                BerthNode.launcher(
                                System.out,
                                System.err,
                                context -> context.heartFactory(PoisonedNode::heart))
                        .runUntilSignalled(args));
    }

    private static StateMachine heart(final PlacementOutput output) {
        return new PlacementStateMachine(
                (PlacementOutput)
                        Proxy.newProxyInstance(
                                PlacementOutput.class.getClassLoader(),
                                new Class<?>[] {PlacementOutput.class},
                                (proxy, method, arguments) -> {
                                    if (arguments[0] instanceof Placed placed
                                            && placed.payloadLength == POISON_LENGTH) {
                                        throw new IllegalStateException(
                                                "a payload of this length cannot be placed");
                                    }
                                    try {
                                        return method.invoke(output, arguments);
                                    } catch (final InvocationTargetException ex) {
                                        throw ex.getCause();
                                    }
                                }));
    }
}
