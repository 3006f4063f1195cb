package io.berth.ops.network;

import io.berth.client.ClusterHandle;
import io.berth.concurrent.BackgroundThread;
import io.berth.config.ConfigurationException;
import io.berth.config.IngressEndpoints;
import io.berth.config.ProcessProperties;
import io.berth.config.ResponsePorts;
import io.berth.control.AnyNode;
import io.berth.control.ControlChannel;
import io.berth.control.ControlException;
import io.berth.control.ControlJson;
import io.berth.control.EventStoreAddress;
import io.berth.node.member.MemberEndpoints;
import io.berth.node.network.NetworkRoutes;
import io.berth.node.network.PathTests;
import io.berth.node.network.PortList;
import io.berth.ops.install.HostAddress;
import io.berth.ops.install.MemberSettings;
import io.berth.ops.install.ServiceUser;
import io.berth.registry.network.WorkerPaths;
import io.berth.text.PlainText;
import io.berth.tls.ClusterTls;
import io.berth.tls.LinkSettings;
import io.berth.transport.DriverSetup;
import io.berth.transport.PathProbe;
import io.berth.transport.SessionPort;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.nio.channels.DatagramChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Tests the network paths of a cluster on the ports that it really uses. It needs no leader, except
 * to find the workers.
 */
public final class NetworkPaths {
    private static final int LIMIT_MS = 30_000;
    private static final int THREADS = 8;
    private static final String HERE = "this host";
    private static final String NODE = "node";

    private final ClusterHandle cluster;
    private final ClusterTls tls;
    private final LinkSettings links;
    private final Collection<String> hosts;
    private final boolean includesOthers;
    private final Consumer<String> notes;
    private final Set<String> broken = new ConcurrentSkipListSet<>();
    private final List<Runnable> tests = new ArrayList<>();

    /** A node or event store member that has responded. */
    private record Peer(String group, ControlChannel control, PortList ports) {
        String name() {
            return PathTests.name(group + ' ' + ports.id(), control.address());
        }
    }

    private interface Test {
        List<String> broken() throws IOException;
    }

    private NetworkPaths(
            final ClusterHandle cluster,
            final Collection<String> hosts,
            final boolean includesOthers,
            final Consumer<String> notes) {
        this.cluster = cluster;
        final List<String> addresses = IngressEndpoints.addresses(cluster.ingress());
        tls = ClusterTls.of(addresses);
        links = tls.links(addresses);
        this.hosts = hosts;
        this.includesOthers = includesOthers;
        this.notes = notes;
    }

    /**
     * Returns a line for each broken path between this host and the nodes, event store members and
     * workers.
     *
     * @param hosts the hosts whose nodes should be running, without ports, or none for all.
     * @param notes receives a line, on any thread, for each part that could not be tested.
     */
    public static List<String> check(
            final ClusterHandle cluster,
            final Collection<String> hosts,
            final Consumer<String> notes) {
        return new NetworkPaths(cluster, hosts, false, notes).run();
    }

    /** Like {@link #check}, and includes the paths from every node to the other hosts. */
    public static List<String> checkAll(final ClusterHandle cluster, final Consumer<String> notes) {
        return new NetworkPaths(cluster, List.of(), true, notes).run();
    }

    private List<String> run() {
        final List<Peer> nodes = find(NODE, cluster.ingress());
        if (nodes.isEmpty() && broken.isEmpty()) {
            broken.add("no path was tested, because every node refused the check");
        } else if (!nodes.isEmpty()) {
            final AnyNode anyNode =
                    new AnyNode(
                            nodes.stream()
                                    .map(node -> node.control().address())
                                    .collect(Collectors.joining(",")),
                            cluster::identity);
            nodes.forEach(this::planSessions);
            planGroup(nodes);
            eventStore(anyNode, nodes.get(0))
                    .ifPresent(ingress -> planGroup(find("member", ingress)));
            planWorkers(anyNode, nodes);
        }
        final ExecutorService threads =
                Executors.newFixedThreadPool(THREADS, BackgroundThread.daemons("berth-paths"));
        try {
            tests.stream()
                    .map(test -> CompletableFuture.runAsync(test, threads))
                    .toList()
                    .forEach(CompletableFuture::join);
        } finally {
            threads.shutdownNow();
        }
        return List.copyOf(broken);
    }

    /**
     * Returns the members of a group that respond. The first one names the others, since the given
     * list may be partial or outdated.
     */
    private List<Peer> find(final String group, final String ingress) {
        final Map<String, IOException> failures = new HashMap<>();
        List<String> addresses = IngressEndpoints.addresses(ingress);
        final Optional<Peer> first = ask(group, addresses, failures).findFirst();
        if (first.isPresent()) {
            addresses =
                    MemberEndpoints.parse(first.get().ports().members()).stream()
                            .map(MemberEndpoints::ingress)
                            .toList();
        }
        final List<Peer> found = ask(group, addresses, failures).toList();
        failures.keySet().retainAll(addresses);
        failures.forEach(
                (address, failure) -> {
                    final String name = PathTests.name("a " + group, address);
                    if (failure instanceof ControlException) {
                        notes.accept("not tested: " + name + ": " + failure.getMessage());
                    } else {
                        broken.addAll(
                                new PathTests(HERE, name).tcpFailed(address, failure).broken());
                    }
                });
        return found;
    }

    private Stream<Peer> ask(
            final String group,
            final List<String> addresses,
            final Map<String, IOException> failures) {
        return addresses.stream()
                .filter(address -> isExpected(address) && !failures.containsKey(address))
                .flatMap(
                        address -> {
                            try {
                                final ControlChannel control = channelTo(address);
                                return Stream.of(new Peer(group, control, PortList.ask(control)));
                            } catch (final IOException failure) {
                                failures.put(address, failure);
                                return Stream.empty();
                            }
                        });
    }

    /** The cluster's CA also holds for the addresses that its nodes name. */
    private ControlChannel channelTo(final String address) {
        tls.extendTo(List.of(address));
        return new ControlChannel(address, cluster::identity);
    }

    private boolean isExpected(final String endpoint) {
        final InetSocketAddress address = PathTests.address(endpoint);
        return hosts.isEmpty()
                || hosts.stream()
                        .anyMatch(
                                host ->
                                        address.equals(
                                                new InetSocketAddress(host, address.getPort())));
    }

    /**
     * The nodes learn of a store only once it has formed. Until then, this host's member knows it.
     */
    private Optional<String> eventStore(final AnyNode nodes, final Peer node) {
        try {
            final Optional<EventStoreAddress> known = EventStoreAddress.ask(nodes);
            if (known.isPresent()) {
                return known.map(EventStoreAddress::ingress);
            }
            for (final MemberEndpoints member :
                    MemberSettings.members(
                            MemberEndpoints.parse(node.ports().members()), List.of())) {
                if (isHere(member.ingress()) && !isLoopback(member.ingress())) {
                    PortList.ask(channelTo(member.ingress()));
                    return Optional.of(member.ingress());
                }
            }
        } catch (final IOException absent) {
            // A cluster need not have a store.
        }
        notes.accept("not tested: the event store, because the nodes know of none");
        return Optional.empty();
    }

    private void planSessions(final Peer node) {
        final LinkSettings ofNode = node.ports().links();
        final boolean isLinked = links.isOn() && ofNode.isOn();
        if (isLinked) {
            plan(
                    node.name(),
                    () ->
                            new PathTests(HERE, node.name())
                                    .linkToNode(node.control().address(), tls)
                                    .broken());
        } else if (links.isRequired()) {
            broken.add(
                    "%s has links off, but the CA's file or BERTH_LINKS on this host requires them: set %s there, or BERTH_LINKS=optional here"
                            .formatted(node.name(), LinkSettings.KEY));
        } else if (ofNode.isRequired() && PathTests.isExcepted(node.ports().caller(), ofNode)) {
            notes.accept("not tested: UDP to " + node.name() + ", which allows it as an exception");
        } else if (ofNode.isRequired()) {
            broken.add(
                    node.name()
                            + " requires links, but this command has them off: name the cluster's ca.crt in BERTH_CA, and unset BERTH_LINKS");
        }
        if (links.isRequired() || ofNode.isRequired()) {
            return;
        }
        if (!isTranslated(node)) {
            planUdp(node);
        } else if (isLinked) {
            notes.accept(
                    "not tested: UDP to "
                            + node.name()
                            + ", because this host is behind NAT and uses only links");
        } else {
            broken.add(
                    "%s sees this host as %s, and UDP does not work through NAT: turn on links (docs/operate/encryption.md), or use a host in its network"
                            .formatted(node.name(), node.ports().caller()));
        }
    }

    /**
     * A session's responses go to the address that its client names, which is useless behind NAT.
     */
    private static boolean isTranslated(final Peer node) {
        return !node.ports().caller().isEmpty()
                && !new HostAddress(node.ports().caller().replaceFirst("%.*", ""), 0).isHere();
    }

    /**
     * Returns how this host's calls reach workers. A client with links obeys the strictest node.
     */
    private LinkSettings linksToWorkers(final List<Peer> nodes) {
        final LinkSettings strictest =
                nodes.stream()
                        .map(node -> node.ports().links())
                        .max(Comparator.comparing(LinkSettings::mode))
                        .orElseThrow();
        if (strictest.isRequired()) {
            return strictest;
        }
        if (links.isRequired() || !links.isOn()) {
            return links;
        }
        return strictest.isOn() && nodes.stream().anyMatch(NetworkPaths::isTranslated)
                ? LinkSettings.REQUIRED
                : strictest;
    }

    private void planUdp(final Peer node) {
        plan(
                node.name(),
                () ->
                        new PathTests(HERE, node.name())
                                .udp(
                                        PathTests.byPort(List.of(node.control().address())),
                                        DriverSetup.DATAGRAM_LENGTH,
                                        () -> PortList.ask(node.control()))
                                .broken());
        plan("responses of " + node.name(), () -> testResponses(node, ResponsePorts.EPHEMERAL));
        for (final String service : List.of("worker", "front-end")) {
            final Path file = ServiceUser.SETTINGS.resolve(service + ".properties");
            if (Files.isReadable(file)) {
                plan(
                        "responses of " + node.name(),
                        () ->
                                testResponses(
                                        node, ResponsePorts.read(ProcessProperties.load(file))));
            }
        }
    }

    /** A fixed range must be open. An ephemeral port gets a pinhole, as that of a session does. */
    private static List<String> testResponses(final Peer node, final ResponsePorts range)
            throws IOException {
        final InetSocketAddress ingress = PathTests.address(node.control().address());
        final InetSocketAddress source = SessionPort.of(ingress);
        final DatagramChannel socket = NetworkRoutes.bindAny(null, range);
        if (socket == null) {
            throw new IOException("UDP ports " + range + " are all in use");
        }
        try (PathProbe probe = new PathProbe(socket, DriverSetup.DATAGRAM_LENGTH)) {
            return new PathTests(node.name(), HERE)
                    .await(
                            Map.of(range.toString(), probe),
                            DriverSetup.DATAGRAM_LENGTH,
                            () -> {
                                if (range.isEphemeral()
                                        && source != null
                                        && !ResponsePorts.parse(node.ports().responsePorts())
                                                .isEphemeral()) {
                                    socket.send(PathProbe.response(PathProbe.SMALL), source);
                                }
                                node.control()
                                        .ask(
                                                ControlChannel.request(
                                                        NetworkRoutes.SESSION,
                                                        "port",
                                                        socket.socket().getLocalPort()),
                                                new byte[NetworkRoutes.SESSION_BYTES],
                                                LIMIT_MS);
                            })
                    .broken();
        }
    }

    private void planGroup(final List<Peer> group) {
        for (final Peer from : group) {
            for (final Peer to : group) {
                if (from != to) {
                    planRemote(
                            from,
                            to.control().address(),
                            ControlChannel.request(
                                    NetworkRoutes.PEER,
                                    "to",
                                    to.ports().id(),
                                    "group",
                                    to.group()));
                }
            }
        }
        final int longest =
                group.stream().mapToInt(peer -> peer.ports().frameLength()).max().orElse(0);
        if (group.size() > 1
                && !group.get(0).ports().links().isRequired()
                && longest > DriverSetup.DATAGRAM_LENGTH) {
            notes.accept(
                    "the %ss exchange datagrams of %s bytes, because an older release wrote their data: see docs/operate/network.md"
                            .formatted(group.get(0).group(), longest));
        }
    }

    private void planWorkers(final AnyNode anyNode, final List<Peer> nodes) {
        final LinkSettings toWorkers = linksToWorkers(nodes);
        try {
            for (final WorkerPaths.Target worker :
                    ControlJson.read(
                            anyNode.ask(WorkerPaths.LIST, null, LIMIT_MS),
                            WorkerPaths.Target[].class)) {
                final String name = PathTests.name("worker " + worker.name(), worker.endpoint());
                if (links.isOn() || !toWorkers.isOn()) {
                    plan(
                            name,
                            () ->
                                    new PathTests(HERE, name)
                                            .worker(
                                                    worker.name(),
                                                    worker.endpoint(),
                                                    toWorkers,
                                                    tls,
                                                    notes)
                                            .broken());
                }
                nodes.forEach(
                        node ->
                                planRemote(
                                        node,
                                        worker.endpoint(),
                                        ControlChannel.request(
                                                WorkerPaths.TEST, "name", worker.name())));
            }
        } catch (final IOException failure) {
            notes.accept(
                    "not tested: the workers, whose list needs a leader and a key: "
                            + failure.getMessage());
        }
    }

    private void planRemote(final Peer from, final String to, final String request) {
        if (includesOthers || isHere(from.control().address()) || isHere(to)) {
            plan(
                    "from " + from.name() + " to " + to,
                    () -> {
                        try (InputStream in = from.control().open(request, null, LIMIT_MS)) {
                            return List.of(
                                    ControlJson.read(
                                            in.readNBytes(ControlJson.MAX_BYTES), String[].class));
                        }
                    });
        }
    }

    private void plan(final String subject, final Test test) {
        tests.add(
                () -> {
                    try {
                        test.broken().forEach(line -> broken.add(PlainText.printable(line)));
                    } catch (final IOException | ConfigurationException failure) {
                        final String line = "not tested: " + subject + ": " + failure.getMessage();
                        if (ControlException.is(failure, ControlException.BUSY)) {
                            notes.accept(line);
                        } else {
                            broken.add(line);
                        }
                    }
                });
    }

    private static boolean isHere(final String endpoint) {
        return new HostAddress(MemberEndpoints.host(endpoint), 0).isHere();
    }

    private static boolean isLoopback(final String endpoint) {
        return PathTests.address(endpoint).getAddress().isLoopbackAddress();
    }
}
