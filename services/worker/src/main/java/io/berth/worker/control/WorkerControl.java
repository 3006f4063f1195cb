package io.berth.worker.control;

import io.berth.concurrent.BackgroundThread;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import org.agrona.CloseHelper;

/** Serves the nodes' queries over HTTP. Netty is not loaded until the first node connects. */
public final class WorkerControl implements AutoCloseable {
    private static final int BACKLOG = 1_024;
    private static final long RETRY_MS = 100;
    private static final long END_MS = 1_000;

    private final LongFunction<byte[]> keys;
    private final Map<String, WorkerRoute> routes;
    private final BackgroundThread acceptor =
            new BackgroundThread("berth-control-accept", END_MS, this::accept);
    private final ControlTls tls;
    private ServerSocketChannel server;

    /**
     * Starts the service. If the port cannot be bound, the worker runs without the service.
     *
     * @param keys returns the placement-signing key for an ID, or null; called from any thread.
     * @param routes the routes by URL path.
     */
    public WorkerControl(
            final InetSocketAddress address,
            final LongFunction<byte[]> keys,
            final Map<String, WorkerRoute> routes,
            final Consumer<String> log) {
        this(address, keys, routes, null, log);
    }

    /**
     * Starts the service with {@code tls}, which it closes in the end, or without TLS if that is
     * null.
     */
    public WorkerControl(
            final InetSocketAddress address,
            final LongFunction<byte[]> keys,
            final Map<String, WorkerRoute> routes,
            final ControlTls tls,
            final Consumer<String> log) {
        this.tls = tls;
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
                    connections = new ControlConnections(keys, routes, tls);
                }
                connections.serve(socket);
            } catch (final IOException | RuntimeException | OutOfMemoryError closedOrShort) {
                CloseHelper.quietClose(socket);
                acceptor.pause(RETRY_MS); // a function may have exhausted memory or descriptors
            }
        }
        if (connections != null) {
            connections.close();
        }
    }

    @Override
    public void close() {
        CloseHelper.quietCloseAll(server, tls);
        acceptor.close();
    }
}
