package io.berth.node.network;

import io.berth.config.ResponsePorts;
import io.berth.control.ControlChannel;
import io.berth.control.ControlException;
import io.berth.control.ControlRequest;
import io.berth.control.Fields;
import io.berth.node.control.ControlServer;
import io.berth.node.disk.ArchiveCatalog;
import io.berth.node.member.MemberEndpoints;
import io.berth.node.member.NodeConfiguration;
import io.berth.tls.ClusterTls;
import io.berth.tls.LinkSettings;
import io.berth.transport.DriverPorts;
import io.berth.transport.DriverSetup;
import io.berth.transport.PathProbe;
import io.berth.transport.SessionPort;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.channels.DatagramChannel;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Semaphore;

/**
 * The routes with which a node or event store member takes part in a check of the network. They
 * need no key, because a cluster has none before its first leader. They therefore send only to the
 * configured members and to the host that asks.
 */
public final class NetworkRoutes {
    /**
     * Tests the paths to the member with the ID {@code to}. The response has a line for each broken
     * one.
     */
    public static final String PEER = "/network/peer";

    /**
     * Sends a small and a large datagram to a {@code port} of the host that asks, as to a session.
     */
    public static final String SESSION = "/network/session";

    /** The bytes that {@link #SESSION} sends. Its request's body must be as long. */
    public static final int SESSION_BYTES = DriverSetup.DATAGRAM_LENGTH + PathProbe.SMALL;

    private static final int CHECKS_AT_ONCE = 16;

    private final NodeConfiguration configuration;
    private final Semaphore turns = new Semaphore(CHECKS_AT_ONCE);
    private InetSocketAddress responsePort;

    public NetworkRoutes(final NodeConfiguration configuration) {
        this.configuration = configuration;
    }

    /** Returns the port from which a node sends to sessions, or null if it uses ephemeral ones. */
    public static InetSocketAddress sessionPort(final NodeConfiguration node) {
        final String ingress = node.self().ingress();
        final String port =
                MemberEndpoints.host(ingress)
                        + ':'
                        + (MemberEndpoints.port(ingress) + SessionPort.OFFSET);
        return node.responsePorts().isEphemeral()
                        || node.members().stream()
                                .anyMatch(member -> endpoints(member).contains(port))
                ? null
                : SessionPort.of(PathTests.address(ingress));
    }

    public void addTo(final ControlServer control) {
        control.openRoute(
                PortList.PATH, request -> request.answer(listen(request.remoteHost()).toFields()));
        control.openRoute(PEER, this::servePeer);
        control.openRoute(SESSION, this::serveSession);
    }

    private static List<String> endpoints(final MemberEndpoints member) {
        return Arrays.stream(member.endpoints()).map(endpoint -> endpoint[1]).toList();
    }

    private LinkSettings links() {
        return configuration.access().tls().links();
    }

    private synchronized PortList listen(final String caller) throws IOException {
        if (!links().isRequired()) {
            endpoints(configuration.self())
                    .forEach(
                            endpoint ->
                                    DriverPorts.OF_PROCESS.standIn(PathTests.address(endpoint)));
            if (responsePort == null || !DriverPorts.OF_PROCESS.standIn(responsePort)) {
                responsePort = standInForResponses();
            }
        }
        return new PortList(
                configuration.nodeId(),
                MemberEndpoints.format(configuration.members()),
                responsePort == null ? 0 : responsePort.getPort(),
                configuration.responsePorts().toString(),
                frameLength(),
                links(),
                caller);
    }

    private InetSocketAddress standInForResponses() throws IOException {
        final InetSocketAddress address;
        try (DatagramChannel free =
                bindAny(
                        PathTests.address(configuration.self().archive()).getAddress(),
                        configuration.responsePorts())) {
            address = free == null ? null : (InetSocketAddress) free.getLocalAddress();
        }
        return address != null && DriverPorts.OF_PROCESS.standIn(address) ? address : null;
    }

    /**
     * Binds the highest free port of the range, which a firewall is the most likely to omit.
     * Returns null if there is none.
     */
    public static DatagramChannel bindAny(final InetAddress host, final ResponsePorts range) {
        DatagramChannel socket = null;
        for (int port = range.last(); socket == null && port >= range.first(); port--) {
            socket = DriverPorts.tryBind(new InetSocketAddress(host, port));
        }
        return socket;
    }

    /** A log keeps the frame length of the release that created it. */
    private int frameLength() {
        try {
            return Math.max(
                    DriverSetup.DATAGRAM_LENGTH,
                    ArchiveCatalog.frameLength(configuration.nodeDir().resolve("archive")));
        } catch (final IOException noLogYet) {
            return DriverSetup.DATAGRAM_LENGTH;
        }
    }

    private void servePeer(final ControlRequest request) throws IOException {
        final long id = request.number("to");
        final MemberEndpoints peer =
                configuration.members().stream()
                        .filter(member -> member.id() == id)
                        .findFirst()
                        .orElseThrow(() -> new IOException("it knows no member " + id));
        if (!turns.tryAcquire()) {
            throw new ControlException(
                    ControlException.BUSY, "too many concurrent checks: try again");
        }
        try {
            request.answerJson(test(peer, !request.parameter("group").equals("member")));
        } finally {
            turns.release();
        }
    }

    private List<String> test(final MemberEndpoints peer, final boolean isNode) {
        final String kind = isNode ? "node " : "member ";
        final PathTests paths =
                new PathTests(
                        PathTests.name(
                                kind + configuration.nodeId(), configuration.self().ingress()),
                        PathTests.name(kind + peer.id(), peer.ingress()));
        final ControlChannel control = new ControlChannel(peer.ingress(), () -> null);
        try {
            final PortList ports = PortList.ask(control);
            if (links().isOn() && ports.links().isOn()) {
                paths.linkToNode(peer.ingress(), ClusterTls.of(List.of(peer.ingress())));
            } else if (links().isRequired()) {
                paths.lacksLinks();
            }
            if (links().isRequired() || ports.links().isRequired()) {
                return paths.broken();
            }
            // The event store has no sessions, and so does not use its ingress over UDP.
            final Map<String, String> targets =
                    PathTests.byPort(endpoints(peer).stream().skip(isNode ? 0 : 1).toList());
            if (ports.responsePort() > 0) {
                targets.put(
                        ports.responsePorts(),
                        MemberEndpoints.host(peer.archive()) + ':' + ports.responsePort());
            }
            // An election closes ports, which then need a stand-in.
            paths.udp(targets, frameLength(), () -> PortList.ask(control));
        } catch (final IOException failure) {
            paths.tcpFailed(peer.ingress(), failure);
        }
        return paths.broken();
    }

    private void serveSession(final ControlRequest request) throws IOException {
        if (links().isRequired()) {

            throw new ControlException(
                    ControlException.REFUSED, "it requires links and sends no UDP");
        }
        final long port = request.number("port");
        if (port < 1_024 || port > 65_535 || request.body(SESSION_BYTES).length < SESSION_BYTES) {
            throw new IOException(
                    "this needs a port from 1024 and a body of " + SESSION_BYTES + " bytes");
        }
        final InetSocketAddress peer = new InetSocketAddress(request.remoteHost(), (int) port);
        final InetSocketAddress source = sessionPort(configuration);
        try (DatagramChannel socket =
                source == null ? DatagramChannel.open() : SessionPort.connect(source, peer)) {
            for (final int length : new int[] {PathProbe.SMALL, DriverSetup.DATAGRAM_LENGTH}) {
                try {
                    socket.send(PathProbe.response(length), peer);
                } catch (final IOException refused) {
                    // The host that asks notices what is missing.
                }
            }
        }
        request.answer(new Fields());
    }
}
