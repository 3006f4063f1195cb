package io.berth.isolation;

import io.netty.channel.Channel;
import io.netty.channel.EventLoop;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.regex.Pattern;

/**
 * Gives each guest a network namespace with one link to the worker's {@link Router}. A guest is
 * identified by its address, which it cannot change. Namespace and link disappear with the guest's
 * last process.
 */
final class PrivateNetwork implements Network {
    static final String GUEST_MAC = "02:00:00:00:00:02";
    static final int MTU = 65_520;

    /** Sets up a guest's link. Permanent neighbours do not fill the host-wide ARP table. */
    private static final String LINK =
            """
            %1$s -batch - <<END
            link set lo up
            link add eth0 address %7$s mtu %8$s type veth peer name %3$s address 02:00:00:00:00:01 mtu %8$s netns %4$s
            %5$sEND
            %2$s %1$s -batch - <<END
            %6$sEND
            """;

    private final Map<InetAddress, Consumer<Channel>> guests = new ConcurrentHashMap<>();
    private final IsolationSettings settings;
    private final Path directory;
    private final EventLoop loop;
    private final String ip = Programs.require("ip", "iproute2");
    private final String unshare = Programs.require("unshare", "util-linux");
    private volatile Router router;
    private List<InetSocketAddress> eventStore = List.of();

    PrivateNetwork(final IsolationSettings settings, final Path directory, final EventLoop loop)
            throws IOException {
        this.settings = settings;
        this.directory = directory;
        this.loop = loop;
        router();
    }

    private synchronized Router router() throws IOException {
        if (router == null || !router.isAlive()) {
            close();
            router = new Router(settings, directory, loop, this::accept);
            router.denyEventStore(eventStore);
        }
        return router;
    }

    @Override
    public synchronized void denyEventStore(final List<InetSocketAddress> endpoints)
            throws IOException {
        eventStore = endpoints;
        if (router.isAlive()) {
            router.denyEventStore(endpoints);
        }
    }

    private void accept(final Channel channel) {
        guests.getOrDefault(
                        ((InetSocketAddress) channel.remoteAddress()).getAddress(), Channel::close)
                .accept(channel);
    }

    @Override
    public Port attach(final long serial, final Consumer<Channel> connections) throws IOException {
        final Router current = router();
        final int index = (int) (serial % MAX_GUESTS);
        final String device = "g" + serial;
        final StringBuilder inside = new StringBuilder(Family.linkUp("eth0"));
        final StringBuilder outside = new StringBuilder(Family.linkUp(device));
        for (final Family family : current.families()) {
            inside.append(family.addAddress(family.guest(index), "eth0"))
                    .append(neighbour(family.router, "02:00:00:00:00:01", "eth0"))
                    .append("route add default via " + family.router + "\n");
            outside.append(neighbour(family.guest(index), GUEST_MAC, device));
        }
        final InetAddress address = InetAddress.getByName(Family.IPV4.guest(index));
        guests.put(address, connections);
        return new Port(
                Programs.with(current.asOwner(), unshare, "--net"),
                LINK.formatted(
                        Programs.quote(ip),
                        Programs.line(current.enterAsOwner()),
                        device,
                        current.pid(),
                        inside,
                        outside,
                        GUEST_MAC,
                        MTU),
                Family.IPV4.router + ":" + Router.RUNTIME_API_PORT,
                current::isAlive,
                () -> guests.remove(address),
                (port, handler) ->
                        current.dialer().connect(new InetSocketAddress(address, port), handler),
                inside.toString());
    }

    private static String neighbour(final String address, final String mac, final String device) {
        return "route replace %1$s dev %3$s\nneighbour replace %1$s lladdr %2$s dev %3$s nud permanent\n"
                .formatted(address, mac, device);
    }

    @Override
    public String translate(final URI url) {
        return Destination.parse(url.getHost())
                .map(Destination::address)
                .filter(Family::isHostOnly)
                .map(
                        address ->
                                Family.of(address) == Family.IPV4
                                        ? Family.IPV4.host
                                        : "[" + Family.IPV6.host + "]")
                .map(host -> url.toString().replaceFirst(Pattern.quote(url.getHost()), host))
                .orElse(url.toString());
    }

    @Override
    public long cpuNs() {
        return router.uplinkCpuNs();
    }

    @Override
    public synchronized Protection protection() {
        return router.protection();
    }

    @Override
    public synchronized void close() {
        if (router != null) {
            router.close();
        }
    }
}
