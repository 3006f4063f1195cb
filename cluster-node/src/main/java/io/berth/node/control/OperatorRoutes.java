package io.berth.node.control;

import io.berth.cluster.ServiceCounters;
import io.berth.cluster.ServiceWindow;
import io.berth.control.ControlRequest;
import io.berth.control.ControlRoute;
import io.berth.control.Fields;
import io.berth.control.RouteTable;
import io.berth.control.RouteTable.Login;
import io.berth.node.member.NodeConfiguration;
import io.berth.node.member.NodeOperations;
import io.berth.node.repair.NodeRepair;
import io.berth.node.storage.NodeLog;
import io.berth.node.storage.SnapshotBackup;
import io.berth.placement.view.ClusterOverview;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Consumer;
import java.util.zip.Deflater;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;

/** The routes with which an operator's {@link ControlClient} inspects and maintains a node. */
final class OperatorRoutes {
    private final NodeConfiguration configuration;
    private final Consumer<String> log;
    private final ControlServer.Restarts restarts;
    private final LocalControl node;

    /** Changes at each start, so that a retried restart request restarts the node only once. */
    private final long run = ThreadLocalRandom.current().nextLong();

    private volatile Runnable beforeBackup = () -> {};
    private volatile ServiceWindow service;

    OperatorRoutes(
            final NodeConfiguration configuration,
            final Consumer<String> log,
            final ControlServer.Restarts restarts) {
        this.configuration = configuration;
        this.log = log;
        this.restarts = restarts;
        node =
                new LocalControl(
                        configuration.ingress(),
                        configuration.nodeId(),
                        configuration.nodeDir(),
                        configuration.aeronDir());
    }

    void addTo(final RouteTable routes) {
        add(routes, "/report", Login.STORED_KEY, request -> request.answer(report().toFields()));
        add(routes, "/disk", Login.STORED_KEY, request -> request.answer(node.disk().toFields()));
        add(routes, "/snapshots", Login.STORED_KEY, this::listSnapshots);
        add(routes, "/overview", Login.CURRENT_KEY, this::overview);
        add(routes, "/snapshot", Login.CURRENT_KEY, this::takeSnapshot);
        add(routes, "/purge", Login.CURRENT_KEY, this::purge);
        add(routes, "/backup", Login.CURRENT_KEY, this::backup);
        add(routes, "/restart", Login.CURRENT_KEY, this::restart);
    }

    private static void add(
            final RouteTable routes,
            final String path,
            final Login login,
            final ControlRoute route) {
        routes.add(
                path,
                login,
                request -> {
                    request.requireOperator();
                    route.serve(request);
                });
    }

    void beforeBackup(final Runnable step) {
        beforeBackup = step;
    }

    void watch(final ServiceWindow running) {
        service = running;
    }

    boolean isSettled() {
        try {
            return NodeOperations.readStatus(configuration.aeronDir()).isSettled();
        } catch (final IllegalStateException starting) {
            return false;
        }
    }

    private NodeReport report() {
        final Map<String, Long> byLabel = new TreeMap<>();
        final Map<Integer, Long> byType = new TreeMap<>();
        try (NodeOperations operations = NodeOperations.open(configuration.aeronDir())) {
            operations.collect(byLabel, byType);
        } catch (final IllegalStateException starting) {
            // A starting node has no counters yet, and the empty report shows that.
        }
        if (NodeRepair.reason(configuration.nodeDir()) != null) {
            byLabel.put(ServiceCounters.Kind.DAMAGED.label(), 1L);
        }
        return new NodeReport(
                configuration.nodeId(), configuration.ingress(), run, byLabel, byType);
    }

    private void listSnapshots(final ControlRequest request) throws IOException {
        final List<String> positions = node.snapshots().stream().map(String::valueOf).toList();
        request.answer(new Fields().with("positions", String.join(",", positions)));
    }

    private void overview(final ControlRequest request) throws IOException {
        final ClusterOverview overview = service == null ? null : service.overview();
        if (overview == null) {
            throw new IOException("its state machine is too busy to respond");
        }
        request.answerJson(overview);
    }

    private void takeSnapshot(final ControlRequest request) throws IOException {
        request.answer(new Fields().with("accepted", node.requestSnapshot() ? 1 : 0));
    }

    private void purge(final ControlRequest request) throws IOException {
        begin("a purge", request);
        final NodeLog.Purged purged = node.purge(Fields.parse(request.query()));
        request.answer(
                new Fields()
                        .with("segments", purged.segments())
                        .with("snapshots", purged.snapshots()));
    }

    private void backup(final ControlRequest request) throws IOException {
        begin("a backup", request);
        beforeBackup.run();
        final SnapshotBackup backup = new SnapshotBackup(configuration.nodeDir());
        try (ZipOutputStream zip = new ZipOutputStream(request.stream())) {
            // The zip format only supplies checksums. Compression would take CPU from a leader.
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

    private void restart(final ControlRequest request) throws IOException {
        if (Fields.parse(request.query()) != run) {
            throw new IOException("it was restarted meanwhile");
        }
        begin("a restart", request);
        restarts.check();
        request.answer(new Fields().with("mode", configuration.restart()));
        restarts.restart();
    }

    /**
     * Logs the request. A node outside the cluster refuses it, as the key may have been revoked.
     */
    private void begin(final String what, final ControlRequest request) throws IOException {
        if (!isSettled()) {
            throw new IOException("it is neither leader nor follower");
        }
        log.accept(request.remoteHost() + " asks for " + what);
    }
}
