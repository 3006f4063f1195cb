package io.berth.node.control;

import com.sun.net.httpserver.HttpServer;
import io.berth.cluster.ServiceWindow;
import io.berth.control.ControlRoute;
import io.berth.control.Fields;
import io.berth.control.RouteTable;
import io.berth.control.RouteTable.Login;
import io.berth.metrics.HttpServers;
import io.berth.node.MemberEndpoints;
import io.berth.node.NodeConfiguration;
import io.berth.node.NodeLocks;
import io.berth.node.access.NodeAccess;
import io.berth.node.repair.MajoritySync;
import io.berth.node.storage.CodeKeeper;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.FileSystemException;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Does what only this node can: HTTP on the address and port number of its ingress. It reads
 * counters and files on threads of its own, so it is off the path of calls and needs no majority.
 * {@link ControlClient} is the other side.
 */
public final class ControlServer implements AutoCloseable {

    private static final long IDLE_THREAD_S = 30;
    private static final long CATCH_UP_MS = 2_000;

    private final NodeConfiguration configuration;
    private final OperatorRoutes operator;
    private final ThreadPoolExecutor threads =
            new ThreadPoolExecutor(
                    0,
                    HttpServers.MAX_CONNECTIONS,
                    IDLE_THREAD_S,
                    TimeUnit.SECONDS,
                    new SynchronousQueue<>(),
                    ControlServer::newThread);
    private final RouteTable routes;
    private volatile NodeAccess access;
    private HttpServer server;

    /** What runs the node. */
    public interface Restarts {
        /**
         * Throws one line where the node would not start again with its settings as they are now.
         */
        void check();

        /** Returns at once. */
        void restart();
    }

    /** Starts to serve. A node whose port can't be had runs without. */
    public ControlServer(
            final NodeConfiguration configuration,
            final Consumer<String> log,
            final Restarts restarts) {
        this.configuration = configuration;
        access = new NodeAccess(configuration, log);
        routes = new RouteTable(() -> access.known(), this::hasCurrentKeys, ControlServer::reason);
        operator = new OperatorRoutes(configuration, log, restarts);
        operator.addTo(routes);
        // A refusal would make the leader take this node for one that never syncs.
        openRoute(MajoritySync.PATH, request -> request.answer(new Fields().with("position", 0)));

        final String address = configuration.self().ingress();
        try {
            server =
                    HttpServers.bind(
                            new InetSocketAddress(
                                    MemberEndpoints.host(address), MemberEndpoints.port(address)));
            HttpServers.serve(server, routes);
            server.setExecutor(threads);
            server.start();
        } catch (final IOException e) {
            log.accept(
                    "warning: TCP port "
                            + address
                            + " can't be bound ("
                            + e.getMessage()
                            + "): 'berth cluster' does not reach this node by address");
        }
    }

    /** Serves a further path, once the node has caught up. To be called before {@link #admitBy}. */
    public void route(final String path, final ControlRoute route) {
        routes.add(path, Login.CURRENT_KEY, route);
    }

    /**
     * Serves a path to anybody at any time. It must reveal nothing of the state and change nothing.
     */
    public void openRoute(final String path, final ControlRoute route) {
        routes.add(path, Login.NONE, route);
    }

    /** Serves the code of the node that now runs. */
    public void serveCode(final CodeKeeper keeper) {
        new CodeRoutes(configuration, keeper.store(), keeper::quotaMb).addTo(this);
        operator.beforeBackup(keeper::look);
    }

    /** Takes the keys from the node that now runs. */
    public void admitBy(final NodeAccess running) {
        access = running;
    }

    /** Tells of the cell by the service that now runs. */
    public void watch(final ServiceWindow running) {
        operator.watch(running);
    }

    private static Thread newThread(final Runnable work) {
        final Thread thread = new Thread(work, "berth-control");
        thread.setDaemon(true);
        return thread;
    }

    private static String reason(final Exception failure) {
        return failure instanceof FileSystemException file
                ? file.getFile() + ": " + NodeLocks.reason(file)
                : String.valueOf(failure.getMessage());
    }

    /** A node that has just joined its cell has them in a moment. */
    private boolean hasCurrentKeys() {
        return access.isCurrentWithin(0) || isSettled() && access.isCurrentWithin(CATCH_UP_MS);
    }

    /** Whether the node leads or follows now. */
    public boolean isSettled() {
        return operator.isSettled();
    }

    @Override
    public void close() {
        if (server != null) {
            server.stop(0);
        }
        threads.shutdownNow();
    }
}
