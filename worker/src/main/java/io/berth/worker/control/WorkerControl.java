package io.berth.worker.control;

import io.berth.config.BackgroundThread;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import org.agrona.CloseHelper;

/**
 * Serves nodes by HTTP. Until the first one asks, it is a thread that waits for a connection: the
 * library is not even loaded.
 */
public final class WorkerControl implements AutoCloseable {
    private static final int BACKLOG = 1_024;
    private static final long RETRY_MS = 100;
    private static final long END_MS = 1_000;

    private final LongFunction<byte[]> keys;
    private final Map<String, WorkerRoute> routes;
    private final BackgroundThread acceptor =
            new BackgroundThread("berth-control-accept", END_MS, this::accept);
    private ServerSocketChannel server;

    /**
     * Starts to serve. A worker whose port can't be had runs without.
     *
     * @param keys that certify placements, by id; null for an unknown one. Asked from any thread.
     * @param routes by path.
     */
    public WorkerControl(
            final InetSocketAddress address,
            final LongFunction<byte[]> keys,
            final Map<String, WorkerRoute> routes,
            final Consumer<String> log) {
        this.keys = keys;
        this.routes = Map.copyOf(routes);
        try {
            server = ServerSocketChannel.open();
            server.bind(address, BACKLOG);
            acceptor.start();
        } catch (final IOException problem) {
            log.accept(
                    "warning: TCP port "
                            + address.getHostString()
                            + ":"
                            + address.getPort()
                            + " can't be bound ("
                            + problem.getMessage()
                            + "): nodes can't query this worker, for example for 'berth logs'");
        }
    }

    private void accept() {
        ControlConnections connections = null;
        while (server.isOpen()) {
            SocketChannel socket = null;
            try {
                socket = server.accept();
                if (connections == null) {
                    connections = new ControlConnections(keys, routes);
                }
                connections.serve(socket);
            } catch (final IOException | RuntimeException | OutOfMemoryError closedOrShort) {
                CloseHelper.quietClose(socket);
                acceptor.pause(RETRY_MS); // a handler may have taken all memory or descriptors
            }
        }
        if (connections != null) {
            connections.close();
        }
    }

    @Override
    public void close() {
        CloseHelper.quietClose(server);
        acceptor.close();
    }
}
