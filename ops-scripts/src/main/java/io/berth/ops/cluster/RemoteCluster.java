package io.berth.ops.cluster;

import io.berth.client.ClusterHandle;
import io.berth.concurrent.Await;
import io.berth.concurrent.BackgroundThread;
import io.berth.config.IngressEndpoints;
import io.berth.control.AnyNode;
import io.berth.control.EventStoreAddress;
import io.berth.errors.Errors;
import io.berth.errors.Failure;
import io.berth.errors.UserError;
import io.berth.node.control.ControlClient;
import io.berth.node.control.NodeControl;
import io.berth.node.control.NodeReport;
import io.berth.node.member.RestartMode;
import io.berth.ops.local.ClusterNodes;
import io.berth.ops.local.CounterFile;
import io.berth.ops.local.NodeView;
import io.berth.placement.view.ClusterOverview;
import io.berth.tls.ClusterTls;
import io.berth.wire.Identity;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * Reaches a cluster's nodes over TCP, through their control services. A node that does not respond
 * counts as down. Not thread safe.
 */
public final class RemoteCluster implements ClusterNodes {
    private static final Duration INTERVAL = Duration.ofMillis(100);

    private final Map<Integer, RemoteNode> nodes = new TreeMap<>();

    private final Path keyFile;

    private RemoteCluster(final Path keyFile) {
        this.keyFile = keyFile;
    }

    /**
     * Discovers all members from any node that responds, so one address is enough.
     *
     * @throws Failure if no node responds in time, or the key is rejected.
     */
    public static RemoteCluster connect(final ClusterHandle handle, final Duration limit) {
        final Identity identity = identityOf(handle);
        final ClusterTls tls = ClusterTls.of(IngressEndpoints.addresses(handle.ingress()));
        final Map<String, RemoteNode> known = new HashMap<>();
        final Function<String, RemoteNode> at =
                address -> known.computeIfAbsent(address, any -> nodeAt(address, identity, tls));
        final List<RemoteNode> given =
                addresses(handle.ingress()).values().stream().map(at).distinct().toList();
        final RemoteCluster cluster = new RemoteCluster(handle.keyFile());
        Await.until(
                limit,
                INTERVAL,
                () -> cluster.learn(given, at) || given.stream().anyMatch(RemoteNode::refuses));
        if (cluster.nodes.isEmpty()) {
            throw new Failure(
                    given.stream()
                            .filter(RemoteNode::refuses)
                            .findFirst()
                            .map(node -> "the cluster " + node.problem())
                            .orElse(
                                    "the cluster "
                                            + given.stream()
                                                    .map(RemoteNode::problem)
                                                    .collect(Collectors.joining("; "))
                                            + ". Check that the nodes are running, and that their ingress ports are open for TCP"));
        }
        return cluster;
    }

    /** Reaches the event store's members, which serve the nodes' routes and accept their keys. */
    static RemoteCluster ofEventStore(final String endpoints, final ClusterHandle cluster) {
        final Identity identity = identityOf(cluster);
        final ClusterTls tls = ClusterTls.of(IngressEndpoints.addresses(cluster.ingress()));
        final RemoteCluster store = new RemoteCluster(cluster.keyFile());
        addresses(endpoints)
                .forEach((id, address) -> store.nodes.put(id, nodeAt(address, identity, tls)));
        return store;
    }

    private static RemoteNode nodeAt(
            final String address, final Identity identity, final ClusterTls tls) {
        tls.extendTo(List.of(address));
        return new RemoteNode(new ControlClient(address, identity));
    }

    private static Identity identityOf(final ClusterHandle handle) {
        try {
            return handle.identity();
        } catch (final IllegalArgumentException ex) {
            throw new UserError(ex.getMessage(), ex);
        }
    }

    private boolean learn(final List<RemoteNode> given, final Function<String, RemoteNode> at) {
        final List<Optional<NodeReport>> reports = atOnce(given, RemoteNode::report);
        Map<Integer, String> first = null;
        for (int i = 0; i < given.size(); i++) {
            if (reports.get(i).isEmpty()) {
                continue;
            }
            final NodeReport report = reports.get(i).get();
            final Map<Integer, String> members = addresses(report.ingress());
            first = first == null ? members : first;
            // Lists need only overlap: while a host is replaced, nodes disagree on its address.
            if (Collections.disjoint(first.values(), members.values())) {
                throw new UserError(
                        "these addresses belong to two different clusters: "
                                + first.values()
                                + " and "
                                + members.values());
            }
            nodes.put(report.node(), given.get(i));
            members.forEach((id, address) -> nodes.putIfAbsent(id, at.apply(address)));
        }
        return first != null;
    }

    private static Map<Integer, String> addresses(final String ingress) {
        final Map<Integer, String> addresses = new TreeMap<>();
        for (final String endpoint : IngressEndpoints.parse(ingress).split(",")) {
            final String[] parts = endpoint.split("=", 2);
            addresses.put(Integer.valueOf(parts[0]), parts[1]);
        }
        return addresses;
    }

    /** Runs the queries in parallel, so that unreachable hosts cost only one timeout in total. */
    private static <T, R> List<R> atOnce(final List<T> all, final Function<T, R> ask) {
        final List<CompletableFuture<R>> answers =
                all.stream()
                        .map(
                                one ->
                                        CompletableFuture.supplyAsync(
                                                () -> ask.apply(one),
                                                work ->
                                                        new BackgroundThread("berth-ask", 0, work)
                                                                .start()))
                        .toList();
        return answers.stream().map(CompletableFuture::join).toList();
    }

    @Override
    public String ingress() {
        return ids().stream()
                .map(id -> id + "=" + nodes.get(id).client().address())
                .collect(Collectors.joining(","));
    }

    @Override
    public ClusterHandle handle() {
        return new ClusterHandle(ingress(), keyFile);
    }

    @Override
    public Optional<String> eventStore() {
        try {
            return EventStoreAddress.ask(new AnyNode(ingress(), handle()::identity))
                    .map(EventStoreAddress::ingress);
        } catch (final IOException ex) {
            throw new Failure(
                    "no node says whether there is an event store: " + Errors.reason(ex), ex);
        }
    }

    @Override
    public List<Integer> ids() {
        return List.copyOf(nodes.keySet());
    }

    @Override
    public CounterFile counters(final int node) {
        return nodes.get(node).report().map(CounterFile::of).orElse(CounterFile.NONE);
    }

    @Override
    public NodeView view(final int node) {
        final CounterFile counters = counters(node);
        return NodeView.of(node, counters != CounterFile.NONE, counters);
    }

    @Override
    public List<NodeView> views() {
        return atOnce(ids(), this::view);
    }

    @Override
    public NodeControl control(final int node) {
        return nodes.get(node).client();
    }

    @Override
    public void restart(final int node, final Duration grace, final Consumer<String> lines) {
        final RemoteNode remote = nodes.get(node);
        try {
            lines.accept(
                    "node-"
                            + node
                            + (remote.restart() == RestartMode.EXIT
                                    ? " exits, and its service manager starts it again"
                                    : " restarts within its process: it loads new settings, but not a new version (berth.restart)"));
        } catch (final IOException ex) {
            throw new Failure(
                    "stopped: node %d does not restart: %s".formatted(node, Errors.reason(ex)), ex);
        }
        if (!await(grace, remote::hasEnded)) {
            throw new Failure(
                    "stopped: node %d has not exited after %d ms; no other node will be restarted"
                            .formatted(node, grace.toMillis()));
        }
    }

    @Override
    public int awaitLeader(final Duration limit) {
        final OptionalInt[] seen = new OptionalInt[1];
        await(
                limit,
                () -> {
                    seen[0] = leader();
                    return seen[0].isPresent();
                });
        return seen[0].orElseThrow(
                () ->
                        new Failure(
                                "no leader after "
                                        + limit.toMillis()
                                        + " ms; 'berth cluster status' shows the nodes"));
    }

    @Override
    public String whyDown(final int node) {
        return "node " + node + " " + nodes.get(node).problem();
    }

    @Override
    public boolean await(final Duration limit, final BooleanSupplier condition) {
        return Await.until(limit, INTERVAL, condition);
    }

    /** Returns every node's counters, by node ID. */
    Map<Integer, CounterFile> counters() {
        final Map<Integer, CounterFile> all = new TreeMap<>();
        atOnce(ids(), id -> Map.of(id, counters(id))).forEach(all::putAll);
        return all;
    }

    ClusterOverview overview(final int node) throws IOException {
        return nodes.get(node).client().overview();
    }

    RemoteNode node(final int id) {
        return nodes.get(id);
    }
}
