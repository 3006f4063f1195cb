package io.berth.link;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.berth.concurrent.BackgroundThread;
import io.berth.config.AddressList;
import io.berth.tls.LinkSettings;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.agrona.DirectBuffer;

/** This process's links to all nodes of a group, so that an election needs no handshake. */
final class DialedNodes {
    static final int ID_LENGTH = 16;

    /** A link stays open this long after the last list has named its node. */
    private static final long UNWANTED_NS = TimeUnit.SECONDS.toNanos(30);

    private static final long REPORT_AFTER_NS = TimeUnit.SECONDS.toNanos(5);
    private static final long LOOK_UP_NS = TimeUnit.SECONDS.toNanos(1);
    private static final int LAST_INGRESS_PORT = 65_535 - LinkSettings.PORT_OFFSET;

    private final DatagramLinks links;
    private final LinkLoop loop;
    private final LinkTls tls;
    private final Supplier<List<List<String>>> members;
    private final Consumer<String> log;
    private final byte[] processId = new byte[ID_LENGTH];
    private final Set<Claim> claims = new LinkedHashSet<>();
    private final Map<InetSocketAddress, DialedNode> routes = new HashMap<>();
    private final List<DialedNode> nodes = new ArrayList<>();
    private final Executor resolver = BackgroundThread.onDemand("berth-link-names");
    private List<List<String>> given = List.of();
    private List<String> announced = List.of();
    private List<DialedNode> listed = List.of();
    private boolean hasNames;
    private boolean isLookingUp;
    private long lookedUpNs;
    private volatile String problem = "";

    /**
     * {@code members} supplies each node's endpoints, its ingress first, and a new list after a
     * change.
     */
    DialedNodes(
            final DatagramLinks links,
            final LinkLoop loop,
            final LinkTls tls,
            final Supplier<List<List<String>>> members,
            final Consumer<String> log) {
        this.links = links;
        this.loop = loop;
        this.tls = tls;
        this.members = members;
        this.log = log;
        new SecureRandom().nextBytes(processId);
        loop.onTick(this::tick);
        follow();
    }

    /** Returns the node that has this endpoint, or null. */
    DialedNode at(final InetSocketAddress endpoint) {
        return routes.get(endpoint);
    }

    /**
     * Returns the node with this ingress, and dials it if it is new. Null if it can have no link.
     */
    DialedNode want(final InetSocketAddress ingress) {
        DialedNode node = routes.get(ingress);
        if (node == null && !ingress.isUnresolved() && ingress.getPort() <= LAST_INGRESS_PORT) {
            node = new DialedNode(this, loop, ingress, tls);
            nodes.add(node);
            routes.put(ingress, node);
        }
        if (node != null) {
            node.wantedNs = loop.runningNs();
        }
        return node;
    }

    /** Returns why a node cannot be reached, or an empty string. Thread-safe. */
    String problem() {
        return problem;
    }

    void claim(final Claim claim) {
        claims.add(claim);
        tell(claim, FrameType.CLAIM);
    }

    void release(final Claim claim) {
        claims.remove(claim);
        tell(claim, FrameType.RELEASE);
    }

    private void tell(final Claim claim, final int type) {
        for (final DialedNode node : nodes) {
            if (node.dialer.link() != null) {
                claim.send(node.dialer.link(), type);
            }
        }
    }

    /** Returns the open link that the node with this ingress has opened to this one, or null. */
    Link linkFrom(final String ingress) {
        return links.linkFrom(ingress);
    }

    boolean precedes(final String ingress) {
        return links.ownIngress().compareTo(ingress) < 0;
    }

    void hurry() {
        nodes.forEach(node -> node.dialer.hurry());
    }

    void introduce(final Link link) {
        final byte[] own = links.ownIngress().getBytes(UTF_8);
        link.begin(FrameType.HELLO, 1 + ID_LENGTH + own.length)
                .put((byte) FrameType.VERSION)
                .put(processId)
                .put(own);
        claims.forEach(claim -> claim.send(link, FrameType.CLAIM));
    }

    void onFrame(
            final DialedNode node,
            final int type,
            final DirectBuffer buffer,
            final int offset,
            final int length) {
        if (type == FrameType.DATAGRAM) {
            links.onDatagram(node, buffer, offset, length);
        } else if (type == FrameType.HELLO) {
            node.problem = null;
            describe();
            final Announcement hello = Announcement.read(buffer, offset, length);
            if (hello != null && links.isOfNode()) {
                node.self = hello.self();
            } else if (hello != null) {
                links.udp().onAnnounced(hello.isRequired(), hello.except());
                announced = hello.nodes();
                merge(node, hello.self());
                follow();
            }
        }
    }

    /**
     * Keeps one link to a node that is reached at two addresses, because each link would replace
     * the other.
     */
    private void merge(final DialedNode kept, final String self) {
        kept.self = self;
        for (final DialedNode other : List.copyOf(nodes)) {
            if (other != kept && self.equals(other.self)) {
                drop(other, kept);
            }
        }
    }

    private void drop(final DialedNode node, final DialedNode successor) {
        nodes.remove(node);
        node.dialer.close();
        routes.replaceAll((address, one) -> one == node ? successor : one);
        routes.values().removeIf(Objects::isNull);
        describe();
    }

    void onFailed(final DialedNode node, final String reason) {

        node.problem = "the link to " + node.describe() + " has failed: " + reason;
        // Its other addresses may still lead to it.
        if (node.self != null
                && !links.isOfNode()
                && routes.entrySet()
                        .removeIf(
                                route ->
                                        route.getValue() == node
                                                && !route.getKey().equals(node.ingress))) {
            node.self = null;
            follow();
        }
        describe();
    }

    /** Leaves out the short gaps of a node's restart. */
    private void report(final DialedNode node) {
        if (node.problem == null) {
            node.openNs = loop.runningNs();
            if (node.reported != null) {
                log.accept("the link to " + node.describe() + " is open");
            }
            node.reported = null;
        } else if (loop.runningNs() - node.openNs >= REPORT_AFTER_NS
                && !node.problem.equals(node.reported)) {
            node.reported = node.problem;
            node.openNs = loop.runningNs();
            log.accept(node.problem);
        }
    }

    private void describe() {
        problem =
                nodes.stream()
                        .map(node -> node.problem)
                        .filter(line -> line != null)
                        .findFirst()
                        .orElse("");
    }

    private void tick() {
        if (members.get() != given || hasNames && loop.runningNs() - lookedUpNs >= LOOK_UP_NS) {
            follow();
        }
        for (int i = nodes.size() - 1; i >= 0; i--) {
            final DialedNode node = nodes.get(i);
            node.tick();
            report(node);
            if (listed.contains(node)) {
                node.wantedNs = loop.runningNs();
            } else if (loop.runningNs() - node.wantedNs > UNWANTED_NS) {
                drop(node, null);
            }
        }
    }

    /** Applies the current lists. Names are looked up on another thread, because DNS may block. */
    void follow() {
        given = members.get();
        final List<List<String>> all = new ArrayList<>(given);
        for (final String ingress : announced) {
            // The address at which a node was first reached stands for it, as with a forwarded
            // port.
            all.add(
                    nodes.stream()
                            .filter(node -> node.link() != null && ingress.equals(node.self))
                            .findFirst()
                            .map(node -> List.of(node.literal(), ingress))
                            .orElse(List.of(ingress)));
        }
        hasNames =
                all.stream()
                        .flatMap(List::stream)
                        .anyMatch(one -> AddressList.literal(hostOf(one)) == null);
        if (!hasNames) {
            apply(resolve(all));
        } else if (!isLookingUp) {
            isLookingUp = true;
            resolver.execute(
                    () -> {
                        final List<List<InetSocketAddress>> resolved = resolve(all);
                        loop.execute(() -> onResolved(resolved));
                    });
        }
    }

    private void onResolved(final List<List<InetSocketAddress>> resolved) {
        isLookingUp = false;
        lookedUpNs = loop.runningNs();
        if (!loop.isClosed()) {
            apply(resolved);
        }
    }

    private void apply(final List<List<InetSocketAddress>> resolved) {
        final List<DialedNode> named = new ArrayList<>();
        for (final List<InetSocketAddress> endpoints : resolved) {
            final DialedNode node = want(endpoints.get(0));
            if (node != null) {
                named.add(node);
                endpoints.forEach(endpoint -> routes.put(endpoint, node));
            }
        }
        // A failed look-up must not end a link that works.
        if (named.size() < resolved.size()) {
            listed.stream().filter(node -> !named.contains(node)).forEach(named::add);
        }
        listed = named;
    }

    private static List<List<InetSocketAddress>> resolve(final List<List<String>> members) {
        return members.stream()
                .map(one -> one.stream().map(DialedNodes::resolve).toList())
                .toList();
    }

    static InetSocketAddress resolve(final String endpoint) {
        final int port = Integer.parseInt(endpoint.substring(endpoint.lastIndexOf(':') + 1));
        final InetAddress literal = AddressList.literal(hostOf(endpoint));
        return literal == null
                ? new InetSocketAddress(hostOf(endpoint), port)
                : new InetSocketAddress(literal, port);
    }

    private static String hostOf(final String endpoint) {
        return endpoint.substring(0, endpoint.lastIndexOf(':'));
    }

    void close() {
        nodes.forEach(node -> node.dialer.close());
    }
}
