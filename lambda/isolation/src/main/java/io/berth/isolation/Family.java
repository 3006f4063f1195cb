package io.berth.isolation;

import java.net.Inet4Address;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;

/** The IPv4 and IPv6 addresses of the sandboxes' private network, invisible to the host. */
enum Family {
    IPV4("ip", "169.254.100.1", "169.254.100.2", "169.254.100.100"),
    /** slirp4netns supports only this IPv6 prefix. */
    IPV6("ip6", "fd00::1", "fd00::2", "fd00::100");

    /** The address at which guests reach a DNS server on the host's loopback interface. */
    static final String NAME_SERVER = "169.254.100.3";

    private static final boolean KERNEL_HAS_IPV6 = Files.exists(Path.of("/proc/sys/net/ipv6"));

    /** The address family's name in nftables. */
    final String protocol;

    /** The router's address on the guests' side. */
    final String router;

    /** The router's gateway, which also maps to the host's loopback interface. */
    final String host;

    /** The router's address on the uplink's side. */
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

    /** Returns ip(8) commands that bring a device up, silent as it has no link-local address. */
    static String linkUp(final String device) {
        return (KERNEL_HAS_IPV6 ? "link set " + device + " addrgenmode none\n" : "")
                + "link set "
                + device
                + " up\n";
    }

    String addAddress(final String address, final String device) {
        return "address add " + address + " dev " + device + (this == IPV6 ? " nodad\n" : "\n");
    }

    String guest(final int index) {
        return this == IPV4
                ? "169.254." + (64 + index / 256) + "." + index % 256
                : "fd00::1:" + Integer.toHexString(index);
    }
}
