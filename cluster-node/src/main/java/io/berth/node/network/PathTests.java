package io.berth.node.network;

import io.berth.concurrent.Await;
import io.berth.node.member.MemberEndpoints;
import io.berth.tls.ClusterTls;
import io.berth.tls.LinkSettings;
import io.berth.tls.ServerRole;
import io.berth.transport.DriverSetup;
import io.berth.transport.PathProbe;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.Socket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.agrona.CloseHelper;

/** Tests paths from this host to one other, and describes each broken one in a line. */
public final class PathTests {
    private static final int ATTEMPTS = 8;
    private static final Duration ATTEMPT = Duration.ofMillis(300);
    private static final Duration POLL = Duration.ofMillis(5);
    static final int CONNECT_MS = 2_000;

    private final String from;
    private final String to;
    private final List<String> broken = new ArrayList<>();

    /** Sends probes, or has them sent. */
    public interface Attempt {
        void run() throws IOException;
    }

    /** The arguments name the two ends, such as "node 0 (10.0.0.1)". */
    public PathTests(final String from, final String to) {
        this.from = from;
        this.to = to;
    }

    /** Returns the name of a process with the host of its endpoint. */
    public static String name(final String process, final String endpoint) {
        return process + " (" + MemberEndpoints.host(endpoint) + ")";
    }

    public static InetSocketAddress address(final String endpoint) {
        return new InetSocketAddress(
                MemberEndpoints.host(endpoint), MemberEndpoints.port(endpoint));
    }

    public List<String> broken() {
        return broken;
    }

    /** Tests whether a TCP port accepts a connection. */
    public PathTests tcp(final String endpoint) {
        try (Socket socket = new Socket(Proxy.NO_PROXY)) {
            socket.connect(address(endpoint), CONNECT_MS);
        } catch (final IOException failure) {
            tcpFailed(endpoint, failure);
        }
        return this;
    }

    public PathTests tcpFailed(final String endpoint, final IOException failure) {
        broken.add(
                "TCP %s from %s to %s fails (%s): start that process, or open the port"
                        .formatted(MemberEndpoints.port(endpoint), from, to, failure.getMessage()));
        return this;
    }

    /** Returns whether a process that requires links still allows UDP with this host. */
    public static boolean isExcepted(final String host, final LinkSettings links) {
        final InetAddress address = new InetSocketAddress(host, 0).getAddress();
        return address != null && links.except().contains(address);
    }

    /** Reports that the first process requires links, which the second does not have. */
    PathTests lacksLinks() {
        broken.add(
                "%s requires links, but %s has them off or is older than 0.5: set %s there"
                        .formatted(from, to, LinkSettings.KEY));
        return this;
    }

    /** Tests the port for links of the node or member with this ingress. */
    public PathTests linkToNode(final String ingress, final ClusterTls tls) {
        try {
            LinkPort.of(ingress).handshake(tls, ServerRole.NODE);
        } catch (final IOException failure) {
            linkFailed(ingress, failure);
        }
        return this;
    }

    private void linkFailed(final String endpoint, final IOException failure) {
        broken.add(
                "TCP %s from %s to %s carries no link (%s): open the port, and check that %s is set there"
                        .formatted(
                                LinkPort.of(endpoint).port(),
                                from,
                                to,
                                failure.getMessage(),
                                LinkSettings.KEY));
    }

    /**
     * Tests the ways by which a caller with these settings reaches a worker.
     *
     * @param notes receives a line if the worker may do without links, and seems to.
     */
    public PathTests worker(
            final String name,
            final String endpoint,
            final LinkSettings links,
            final ClusterTls tls,
            final Consumer<String> notes)
            throws IOException {
        final LinkPort port = LinkPort.of(endpoint);
        try {
            if (links.isOn()) {
                port.requireWorker(name, tls);
            }
        } catch (final IOException failure) {
            if (links.isRequired()
                    ? isExcepted(port.host(), links)
                    : failure instanceof ConnectException) {
                notes.accept(
                        "%s accepts no link on TCP %s (%s), so its calls use UDP"
                                .formatted(to, port.port(), failure.getMessage()));
            } else {
                linkFailed(endpoint, failure);
            }
        }
        return links.isRequired() ? this : udpToWorker(endpoint);
    }

    /** Tests a worker's port for payloads, and the next one, from which it responds. */
    private PathTests udpToWorker(final String endpoint) throws IOException {
        return udp(
                byPort(
                        List.of(
                                endpoint,
                                MemberEndpoints.host(endpoint)
                                        + ':'
                                        + (MemberEndpoints.port(endpoint) + 1))),
                DriverSetup.DATAGRAM_LENGTH,
                () -> {});
    }

    /** Returns the endpoints by the numbers of their ports. */
    public static Map<String, String> byPort(final List<String> endpoints) {
        final Map<String, String> named = new LinkedHashMap<>();
        endpoints.forEach(endpoint -> named.put("" + MemberEndpoints.port(endpoint), endpoint));
        return named;
    }

    /**
     * Probes UDP ports with a small datagram and one of {@code length} bytes, which must both
     * return.
     *
     * @param endpoints the endpoints by the text that names their ports.
     * @param prepare runs before each attempt.
     */
    public PathTests udp(
            final Map<String, String> endpoints, final int length, final Attempt prepare)
            throws IOException {
        final Map<String, PathProbe> probes = new LinkedHashMap<>();
        try {
            endpoints.forEach(
                    (ports, endpoint) -> {
                        try {
                            probes.put(ports, PathProbe.towards(address(endpoint), length));
                        } catch (final IOException failure) {
                            broken.add(
                                    "UDP %s from %s to %s fails (%s): check the address and the routes"
                                            .formatted(ports, from, to, failure.getMessage()));
                        }
                    });
            return await(
                    probes,
                    length,
                    () -> {
                        prepare.run();
                        probes.values().forEach(PathProbe::send);
                    });
        } finally {
            CloseHelper.quietCloseAll(probes.values());
        }
    }

    /**
     * Repeats the attempt until every probe has received a large datagram, so that an occasional
     * loss is not reported.
     */
    public PathTests await(
            final Map<String, PathProbe> probes, final int length, final Attempt attempt)
            throws IOException {
        final BooleanSupplier allPassed =
                () -> {
                    probes.values().forEach(PathProbe::poll);
                    return probes.values().stream().allMatch(PathProbe::hasLarge);
                };
        for (int i = 0; i < ATTEMPTS && !allPassed.getAsBoolean(); i++) {
            attempt.run();
            Await.until(ATTEMPT, POLL, allPassed);
        }
        probes.forEach(
                (ports, probe) -> {
                    if (!probe.hasLarge()) {
                        broken.add(
                                "UDP %s from %s to %s ".formatted(ports, from, to)
                                        + (probe.hasSmall()
                                                ? "drops datagrams of %s bytes: raise the path's MTU to %s, or let IP fragments pass"
                                                        .formatted(
                                                                length,
                                                                Math.max(1_280, length + 48))
                                                : "does not get through: open it in the firewalls, which must also admit responses"));
                    }
                });
        return this;
    }
}
