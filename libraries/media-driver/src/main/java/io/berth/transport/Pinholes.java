package io.berth.transport;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.channels.DatagramChannel;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/**
 * Lets a cluster's responses through a stateful firewall on which no port is open. The socket of
 * each session sends a small datagram to the {@link SessionPort} of every node that its driver has
 * contacted, so that whichever node leads appears to be responding to it. Thread-safe.
 */
final class Pinholes {
    /** Linux forgets a datagram without a response after 30 s. */
    static final long RENEW_NS = TimeUnit.SECONDS.toNanos(5);

    private static final int MAX_NODES = 16;

    private final Set<InetSocketAddress> nodes = new LinkedHashSet<>();
    private final Set<DatagramChannel> sockets = new HashSet<>();
    private final BooleanSupplier isNeeded;

    Pinholes(final BooleanSupplier isNeeded) {
        this.isNeeded = isNeeded;
    }

    /** Is called before the first request to a node, when the session's socket is already open. */
    synchronized void onIngress(final InetSocketAddress ingress) {
        final InetSocketAddress port = SessionPort.of(ingress);
        if (port == null || port.getAddress().isLoopbackAddress()) {
            return;
        }
        nodes.remove(port);
        nodes.add(port);
        if (nodes.size() > MAX_NODES) {
            nodes.remove(nodes.iterator().next());
        }
        sockets.forEach(socket -> send(socket, port));
    }

    /** Opens or renews the pinholes of a session's socket. */
    synchronized void open(final DatagramChannel socket) {
        sockets.add(socket);
        if (!nodes.isEmpty()) {
            nodes.forEach(port -> send(socket, port));
        }
    }

    synchronized void forget(final DatagramChannel socket) {
        sockets.remove(socket);
    }

    private void send(final DatagramChannel socket, final InetSocketAddress port) {
        try {
            if (isNeeded.getAsBoolean()) {
                socket.send(PathProbe.response(PathProbe.SMALL), port);
            }
        } catch (final IOException | IllegalArgumentException unreachable) {
            // The session reports a node that it cannot reach.
        }
    }
}
