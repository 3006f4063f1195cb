package io.berth.node.control;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.berth.cluster.ServiceCounters;
import io.berth.cluster.ServiceWindow;
import io.berth.control.ControlException;
import io.berth.control.ControlGate;
import io.berth.control.ControlJson;
import io.berth.control.Fields;
import io.berth.metrics.HttpServers;
import io.berth.node.MemberEndpoints;
import io.berth.node.NodeConfiguration;
import io.berth.node.NodeLocks;
import io.berth.node.NodeOperations;
import io.berth.node.access.NodeAccess;
import io.berth.node.repair.MajoritySync;
import io.berth.node.repair.NodeRepair;
import io.berth.node.storage.CodeKeeper;
import io.berth.node.storage.NodeLog;
import io.berth.node.storage.SnapshotBackup;
import io.berth.placement.view.CellOverview;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.InetSocketAddress;
import java.nio.file.FileSystemException;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.zip.Deflater;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;

/**
 * Does what only this node can: HTTP on the address and port number of its ingress. It reads
 * counters and files on threads of its own, so it is off the path of calls and needs no majority.
 * {@link ControlClient} is the other side.
 */
public final class ControlServer implements AutoCloseable {

    private static final long IDLE_THREAD_S = 30;
    private static final long CATCH_UP_MS = 2_000;

    /** All else is not for keys that may have been withdrawn while the node was away. */
    private static final Set<String> OF_ITSELF = Set.of("/report", "/disk", "/snapshots");

    private final NodeConfiguration configuration;
    private final Consumer<String> log;
    private final Restarts restarts;
    private final LocalControl node;
    private final ControlGate gate = new ControlGate();
    private final long run = ThreadLocalRandom.current().nextLong();
    private final ThreadPoolExecutor threads =
            new ThreadPoolExecutor(
                    0,
                    HttpServers.MAX_CONNECTIONS,
                    IDLE_THREAD_S,
                    TimeUnit.SECONDS,
                    new SynchronousQueue<>(),
                    ControlServer::newThread);
    private final Map<String, ControlRoute> routes = new ConcurrentHashMap<>();
    private final Map<String, ControlRoute> openRoutes = new ConcurrentHashMap<>();

    private volatile Runnable beforeBackup = () -> {};

    private volatile NodeAccess access;
    private volatile ServiceWindow service;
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
        this.log = log;
        this.restarts = restarts;
        node =
                new LocalControl(
                        configuration.ingress(),
                        configuration.nodeId(),
                        configuration.nodeDir(),
                        configuration.aeronDir());
        access = new NodeAccess(configuration, log);
        // A refusal would make the leader take this node for one that never syncs.
        openRoute(MajoritySync.PATH, request -> request.answer(new Fields().with("position", 0)));

        final String address = configuration.self().ingress();
        try {
            server =
                    HttpServers.bind(
                            new InetSocketAddress(
                                    MemberEndpoints.host(address), MemberEndpoints.port(address)));
            HttpServers.serve(server, this::handle);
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
        routes.put(path, route);
    }

    /**
     * Serves a path to anybody at any time. It must reveal nothing of the state and change nothing.
     */
    public void openRoute(final String path, final ControlRoute route) {
        openRoutes.put(path, route);
    }

    /** Serves the code of the node that now runs. */
    public void serveCode(final CodeKeeper keeper) {
        new CodeRoutes(configuration, keeper.store(), keeper::quotaMb).addTo(this);
        beforeBackup = keeper::look;
    }

    /** Takes the keys from the node that now runs. */
    public void admitBy(final NodeAccess running) {
        access = running;
    }

    /** Tells of the cell by the service that now runs. */
    public void watch(final ServiceWindow running) {
        service = running;
    }

    private static Thread newThread(final Runnable work) {
        final Thread thread = new Thread(work, "berth-control");
        thread.setDaemon(true);
        return thread;
    }

    private void handle(final HttpExchange exchange) throws IOException {
        try (exchange) {
            try {
                final String path = exchange.getRequestURI().getPath();
                if (openRoutes.containsKey(path)) {
                    openRoutes.get(path).serve(new ControlRequest(exchange, null));
                    return;
                }
                // Before the gate, as the node may catch up in between.
                final boolean isEarly = !OF_ITSELF.contains(path) && !hasCurrentKeys();
                final ControlRequest request =
                        new ControlRequest(exchange, gate.admit(exchange, access.known()));
                if (isEarly) {
                    throw new ControlException(
                            ControlException.BUSY, "it has not caught up with the cluster yet");
                }
                if (routes.containsKey(path)) {
                    routes.get(path).serve(request);
                } else {
                    request.requireOperator();
                    serve(exchange);
                }
            } catch (final ControlException e) {
                refuse(exchange, e.status(), e.getMessage());
            } catch (final FileSystemException e) {
                refuse(
                        exchange,
                        HttpURLConnection.HTTP_CONFLICT,
                        e.getFile() + ": " + NodeLocks.reason(e));
            } catch (final IOException | RuntimeException e) {
                refuse(exchange, HttpURLConnection.HTTP_CONFLICT, String.valueOf(e.getMessage()));
            }
        }
    }

    /** A node that has just joined its cell has them in a moment. */
    private boolean hasCurrentKeys() {
        return access.isCurrentWithin(0) || isSettled() && access.isCurrentWithin(CATCH_UP_MS);
    }

    /** Whether the node leads or follows now. */
    public boolean isSettled() {
        try {
            return NodeOperations.readStatus(configuration.aeronDir()).isSettled();
        } catch (final IllegalStateException starting) {
            return false;
        }
    }

    private void serve(final HttpExchange exchange) throws IOException {
        final String argument = exchange.getRequestURI().getQuery();
        switch (exchange.getRequestURI().getPath()) {
            case "/report" -> answer(exchange, report().toFields());
            case "/overview" -> overview(exchange);
            case "/disk" -> answer(exchange, node.disk().toFields());
            case "/snapshots" ->
                    answer(
                            exchange,
                            new Fields()
                                    .with(
                                            "positions",
                                            node.snapshots().stream()
                                                    .map(String::valueOf)
                                                    .collect(Collectors.joining(","))));
            case "/snapshot" ->
                    answer(exchange, new Fields().with("accepted", node.requestSnapshot() ? 1 : 0));
            case "/purge" -> {
                begin("a purge", exchange);
                final NodeLog.Purged purged = node.purge(Fields.parse(argument));
                answer(
                        exchange,
                        new Fields()
                                .with("segments", purged.segments())
                                .with("snapshots", purged.snapshots()));
            }
            case "/backup" -> backup(exchange);
            case "/restart" -> restart(exchange, Fields.parse(argument));
            default ->
                    refuse(
                            exchange,
                            HttpURLConnection.HTTP_NOT_FOUND,
                            "its version does not know this request");
        }
    }

    private void overview(final HttpExchange exchange) throws IOException {
        final CellOverview overview = service == null ? null : service.overview();
        if (overview == null) {
            throw new IOException("its state machine is too busy to respond");
        }
        final byte[] json = ControlJson.write(overview);
        exchange.getResponseHeaders().set("Content-Type", "application/json");
        exchange.sendResponseHeaders(HttpURLConnection.HTTP_OK, json.length);
        exchange.getResponseBody().write(json);
    }

    private NodeReport report() {
        final Map<String, Long> byLabel = new TreeMap<>();
        final Map<Integer, Long> byType = new TreeMap<>();
        try (NodeOperations operations = NodeOperations.open(configuration.aeronDir())) {
            operations.collect(byLabel, byType);
        } catch (final IllegalStateException starting) {
            // It has no counters yet, which says just that.
        }
        if (NodeRepair.reason(configuration.nodeDir()) != null) {
            byLabel.put(ServiceCounters.Kind.DAMAGED.label(), 1L);
        }
        return new NodeReport(
                configuration.nodeId(), configuration.ingress(), run, byLabel, byType);
    }

    /** A node that has not joined its cell may not know yet who is kept out. */
    private void begin(final String what, final HttpExchange exchange) throws IOException {
        if (!isSettled()) {
            throw new IOException("it is neither leader nor follower");
        }
        log.accept(exchange.getRemoteAddress().getAddress().getHostAddress() + " asks for " + what);
    }

    private void backup(final HttpExchange exchange) throws IOException {
        begin("a backup", exchange);
        beforeBackup.run();
        final SnapshotBackup backup = new SnapshotBackup(configuration.nodeDir());
        exchange.sendResponseHeaders(HttpURLConnection.HTTP_OK, 0);
        try (ZipOutputStream zip = new ZipOutputStream(exchange.getResponseBody())) {
            // For its checksums alone: the processors of a leader have better to do.
            zip.setLevel(Deflater.NO_COMPRESSION);
            backup.writeTo(
                    (name, content) -> {
                        zip.putNextEntry(new ZipEntry(name));
                        content.writeTo(zip);
                    },
                    node.cell(),
                    node.node());
        }
    }

    /** Only the run that was meant: a request that comes twice restarts once. */
    private void restart(final HttpExchange exchange, final long meant) throws IOException {
        if (meant != run) {
            throw new IOException("it was restarted meanwhile");
        }
        begin("a restart", exchange);
        restarts.check();
        answer(exchange, new Fields().with("mode", configuration.restart()));
        restarts.restart();
    }

    private static void answer(final HttpExchange exchange, final Fields fields)
            throws IOException {
        ControlRequest.send(exchange, HttpURLConnection.HTTP_OK, fields.toBytes());
    }

    private static void refuse(final HttpExchange exchange, final int status, final String reason)
            throws IOException {
        ControlRequest.send(exchange, status, new Fields().with("error", reason).toBytes());
    }

    @Override
    public void close() {
        if (server != null) {
            server.stop(0);
        }
        threads.shutdownNow();
    }
}
