package io.berth.node.control;

import io.berth.cluster.ServiceWindow;
import io.berth.code.FileTrees;
import io.berth.control.ControlRoute;
import io.berth.control.EventStoreAddress;
import io.berth.control.Fields;
import io.berth.control.RouteTable;
import io.berth.control.RouteTable.Login;
import io.berth.node.member.AccessSettings;
import io.berth.node.member.MemberEndpoints;
import io.berth.node.member.NodeAccess;
import io.berth.node.member.NodeCertificate;
import io.berth.node.member.NodeConfiguration;
import io.berth.node.repair.MajoritySync;
import io.berth.node.storage.CodeKeeper;
import io.berth.port.PortServer;
import io.berth.tls.CertificateKeeper;
import io.berth.wire.AccessList;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.FileSystemException;
import java.util.function.Consumer;
import org.agrona.CloseHelper;

/**
 * A node's HTTP control service, on the TCP port with its ingress address and number. It reads
 * counters and files on dedicated threads, so it does not delay calls and needs no majority. {@link
 * ControlClient} is its client.
 */
public final class ControlServer implements AutoCloseable {

    private static final long CATCH_UP_MS = 2_000;

    private final NodeConfiguration configuration;
    private final OperatorRoutes operator;
    private final Restarts restarts;

    private final RouteTable routes;
    private volatile NodeAccess access;
    private volatile Runnable beforeLogin = () -> {};
    private AutoCloseable server;
    private volatile CertificateKeeper certificate;

    /** Restarts the node; implemented by the process that hosts it. */
    public interface Restarts {
        /** Throws with a one-line message if the node could not start with its current settings. */
        void check();

        /** Triggers the restart and returns immediately. */
        void restart();
    }

    /** Starts the server. If the port cannot be bound, logs a warning and serves nothing. */
    public ControlServer(
            final NodeConfiguration configuration,
            final NodeAccess keys,
            final Consumer<String> log,
            final Restarts restarts) {
        this.configuration = configuration;
        this.restarts = restarts;
        access = keys;
        routes = new RouteTable(this::keys, this::hasCurrentKeys, ControlServer::reason);
        operator = new OperatorRoutes(configuration, log, restarts);
        operator.addTo(routes);
        if (configuration.memberList().node().isPresent()) {
            // An event store member on a new host knows no keys yet, and its refusal would fail an
            // event.
            routes.refuseOnlyByCurrentKeys();
        }
        routes.announce(
                () ->
                        configuration.memberList().roster().isEmpty()
                                ? null
                                : configuration.ingress());
        // Until it has a log, this node is reachable but has synced nothing.
        openRoute(MajoritySync.PATH, request -> request.answer(new Fields().with("position", 0)));

        openRoute(EventStoreAddress.PATH, EventStoreAddress.route(configuration.nodeDir()));
        final String address = configuration.self().ingress();
        try {
            server =
                    listen(
                            new InetSocketAddress(
                                    MemberEndpoints.host(address), MemberEndpoints.port(address)),
                            log);
        } catch (final IOException e) {
            log.accept(
                    "warning: TCP port "
                            + address
                            + " can't be bound ("
                            + e.getMessage()
                            + "): 'berth cluster' does not reach this node by address");
        }
    }

    private AutoCloseable listen(final InetSocketAddress address, final Consumer<String> log)
            throws IOException {
        final AccessSettings settings = configuration.access();
        final NodeCertificate source = new NodeCertificate(configuration, () -> access);
        openRoute(
                NodeCertificate.VERSION_PATH,
                request ->
                        request.answer(
                                new Fields()
                                        .with(
                                                "version",
                                                source.versionOf(
                                                        certificate == null
                                                                ? null
                                                                : certificate.current()))));
        if (settings.tls().isOn()) {
            certificate = new CertificateKeeper(source.first(), source, log);
            return new PortServer(
                    address, settings.tls().isRequired(), certificate::current, routes);
        }
        return new PortServer(address, false, () -> null, routes);
    }

    /** Adds a route that is served once the node has caught up. Call before {@link #admitBy}. */
    public void route(final String path, final ControlRoute route) {
        routes.add(path, Login.CURRENT_KEY, route);
    }

    /** Adds a route that needs no key and is always served. It must not reveal or change state. */
    public void openRoute(final String path, final ControlRoute route) {
        routes.add(path, Login.NONE, route);
    }

    /** Serves the running node's code store. */
    public void serveCode(final CodeKeeper keeper) {
        new CodeRoutes(configuration, keeper.store(), keeper::quotaMb).addTo(this);
        operator.beforeBackup(keeper::look);
    }

    /** Authenticates requests with the running node's access list from now on. */
    public void admitBy(final NodeAccess running) {
        access = running;
    }

    /** Sets the tasks that bring the keys up to date, if they come from another group. */
    public void refreshKeys(final Runnable beforeEachLogin, final Runnable onUnknownKey) {
        beforeLogin = beforeEachLogin;
        routes.onUnknownKey(onUnknownKey);
    }

    /** Serves cluster overviews from the running node's state machine. */
    public void watch(final ServiceWindow running) {
        operator.watch(running);
    }

    private static String reason(final Exception failure) {
        return failure instanceof FileSystemException file
                ? file.getFile() + ": " + FileTrees.reason(file)
                : String.valueOf(failure.getMessage());
    }

    private AccessList keys() {
        beforeLogin.run();
        return access.known();
    }

    /** Waits briefly if the node has joined the cluster but not caught up with the keys yet. */
    private boolean hasCurrentKeys() {
        beforeLogin.run();
        return access.isCurrentWithin(0) || isSettled() && access.isCurrentWithin(CATCH_UP_MS);
    }

    /** Returns whether the node is currently the leader or a follower. */
    public boolean isSettled() {
        return operator.isSettled();
    }

    @Override
    public void close() {
        CloseHelper.quietCloseAll(server, certificate);
    }

    /** Restarts the node, and returns immediately. */
    public void restartNode() {
        restarts.restart();
    }
}
