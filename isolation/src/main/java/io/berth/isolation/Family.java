package io.berth.isolation;

import java.net.Inet4Address;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;

/** The addresses of a worker's private network. None of them shows on the host. */
enum Family {
    IPV4("ip", "169.254.100.1", "169.254.100.2", "169.254.100.100"),
    /** slirp4netns has no other prefix. */
    IPV6("ip6", "fd00::1", "fd00::2", "fd00::100");

    /** Stands for a name server on the host's loopback. */
    static final String NAME_SERVER = "169.254.100.3";

    private static final boolean KERNEL_HAS_IPV6 = Files.exists(Path.of("/proc/sys/net/ipv6"));

    /** Its name in nftables. */
    final String protocol;

    /** The router, as guests see it. */
    final String router;

    /** Stands for the host's loopback, and is the router's gateway. */
    final String host;

    /** The router, as the uplink sees it. */
    final String outer;

    Family(final String protocol, final String router, final String host, final String outer) {
        this.protocol = protocol;
        this.router = router;
        this.host = host;
        this.outer = outer;
    }

    static Family of(final InetAddress address) {
        return address instanceof Inet4Address ? IPV4 : IPV6;
    }

    static boolean isHostOnly(final InetAddress address) {
        return address.isLoopbackAddress() || address.isAnyLocalAddress();
    }

    /** Lines for ip(8). Without a link-local address a device sends nothing by itself. */
    static String linkUp(final String device) {
        return (KERNEL_HAS_IPV6 ? "link set " + device + " addrgenmode none\n" : "")
                + "link set "
                + device
                + " up\n";
    }

    /** A line for ip(8). */
    String addAddress(final String address, final String device) {
        return "address add " + address + " dev " + device + (this == IPV6 ? " nodad\n" : "\n");
    }

    String guest(final int index) {
        return this == IPV4
                ? "169.254." + (64 + index / 256) + "." + index % 256
                : "fd00::1:" + Integer.toHexString(index);
    }
}
