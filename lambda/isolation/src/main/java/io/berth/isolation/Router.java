package io.berth.isolation;

import io.netty.channel.Channel;
import io.netty.channel.EventLoop;
import io.netty.channel.epoll.EpollServerSocketChannel;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * A user and network namespace between the guests and the host. It contains the Runtime API's
 * socket, the {@link Firewall} and the {@link Uplink}. A holder process keeps it alive until the
 * worker's pipe closes.
 */
final class Router implements AutoCloseable {
    static final int RUNTIME_API_PORT = 9001;

    private final String nsenter = Programs.require("nsenter", "util-linux");
    private final String ip = Programs.require("ip", "iproute2");
    private final Process holder;
    private final GuestDialer dialer;
    private List<Family> families = List.of(Family.IPV4);
    private Protection protection;
    private Channel listener;
    private Uplink uplink;
    private List<InetSocketAddress> eventStore = List.of();

    Router(
            final IsolationSettings settings,
            final Path directory,
            final EventLoop loop,
            final Consumer<Channel> connections)
            throws IOException {
        Files.createDirectories(directory);
        try {
            holder =
                    Programs.startUntilReady(
                            List.of(
                                    Programs.require("unshare", "util-linux"),
                                    "--user",
                                    "--map-root-user",
                                    "--net"),
                            "cd %1$s; %2$s link set lo up; %2$s address add %3$s dev lo; echo 1 >/proc/sys/net/ipv4/conf/default/rp_filter; printf '\\0' >&2; read -r _"
                                    .formatted(
                                            Programs.quote(directory),
                                            Programs.quote(ip),
                                            Family.IPV4.router),
                            ProcessBuilder.Redirect.DISCARD);
        } catch (final IOException refused) {
            throw new IOException(
                    "user namespaces are not allowed (" + refused.getMessage() + ")", refused);
        }
        // Reach the directory through /proc, since a Unix socket's path must be short.
        final Path mailbox = Path.of("/proc/" + pid(), "cwd/handover");
        dialer = new GuestDialer(enter(), mailbox, loop);
        try (SocketHandover handover = new SocketHandover(enter(), mailbox)) {
            connect(settings, directory);
            final int socket = handover.listener();
            listener =
                    Network.listening(
                            Network.server(
                                            loop,
                                            () -> new EpollServerSocketChannel(socket),
                                            connections)
                                    .register());
        } catch (final IOException | RuntimeException failed) {
            close();
            throw failed;
        }
    }

    /** Sets up the firewall, then the uplink. If either fails, guests have no network access. */
    private void connect(final IsolationSettings settings, final Path directory)
            throws IOException {
        // Turn forwarding off first, since a new namespace may inherit it from the host.
        forward(List.of(Family.IPV4), 0);
        try {
            final List<NetworkInterface> devices = NetworkInterface.networkInterfaces().toList();
            final Optional<String> withIpv6 =
                    devices.stream()
                            .filter(Router::hasIpv6)
                            .map(NetworkInterface::getName)
                            .findFirst();
            final List<Family> wanted = withIpv6.isPresent() ? List.of(Family.values()) : families;
            run(
                    Firewall.rules(
                            settings,
                            devices.stream().flatMap(NetworkInterface::inetAddresses).toList()),
                    Programs.require("nft", "nftables"),
                    "-f",
                    "-");
            if (!Files.isWritable(Path.of("/dev/net/tun"))) {
                throw new IOException("this user can't open /dev/net/tun");
            }
            run(Uplink.deviceScript(wanted), ip, "-batch", "-");
            forward(wanted, 1);
            uplink = new Uplink(pid(), withIpv6, directory);
            Programs.await(
                    uplink.name(),
                    () -> {
                        uplink.requireRunning();
                        return run("", ip, "link", "show", Uplink.DEVICE).contains("LOWER_UP");
                    });
            uplink.keepRunning();
            families = wanted;
            protection =
                    new Protection(
                            "sandbox network",
                            "private, filtered, through " + uplink.name(),
                            uplink.remedy());
        } catch (final IOException missing) {
            protection =
                    new Protection(
                            "sandbox network",
                            "functions have no network access: " + missing.getMessage(),
                            "install nftables and slirp4netns or passt, and let the worker's user open /dev/net/tun");
        }
    }

    /** Closes these endpoints to guests. Without an uplink, guests reach nothing anyway. */
    void denyEventStore(final List<InetSocketAddress> endpoints) throws IOException {
        if (uplink != null && !endpoints.equals(eventStore)) {
            run(
                    Firewall.eventStoreRules(endpoints),
                    Programs.require("nft", "nftables"),
                    "-f",
                    "-");
            eventStore = endpoints;
        }
    }

    private void forward(final List<Family> which, final int on) throws IOException {
        for (final Family family : which) {
            run(
                    "echo "
                            + on
                            + " >/proc/sys/net/"
                            + family.name().toLowerCase(Locale.ROOT)
                            + "/conf/all/forwarding",
                    Programs.SHELL);
        }
    }

    private static boolean hasIpv6(final NetworkInterface device) {
        return device.inetAddresses()
                .anyMatch(
                        address ->
                                Family.of(address) == Family.IPV6
                                        && !address.isLinkLocalAddress()
                                        && !address.isLoopbackAddress());
    }

    private String run(final String input, final String... command) throws IOException {
        return Programs.run(Programs.with(enter(), command), input);
    }

    private List<String> enter() {
        return Programs.with(enterAsOwner(), "--user", "--preserve-credentials");
    }

    /** Returns the command prefix that grants the right to change this network; empty for root. */
    List<String> asOwner() {
        return GuestUser.WORKER_IS_ROOT ? List.of() : enter();
    }

    /** Returns the command prefix that enters this network, for use after {@link #asOwner}. */
    List<String> enterAsOwner() {
        return List.of(nsenter, "--target", Long.toString(pid()), "--net");
    }

    GuestDialer dialer() {
        return dialer;
    }

    long pid() {
        return holder.pid();
    }

    boolean isAlive() {
        return holder.isAlive();
    }

    long uplinkCpuNs() {
        return uplink == null ? 0 : uplink.cpuNs();
    }

    List<Family> families() {
        return families;
    }

    Protection protection() {
        return protection;
    }

    @Override
    public void close() {
        dialer.close();
        if (listener != null) {
            listener.close().awaitUninterruptibly();
        }
        if (uplink != null) {
            uplink.close();
        }
        holder.destroyForcibly().onExit().join();
    }
}
