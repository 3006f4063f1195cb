package io.berth.isolation;

import io.berth.config.AddressText;
import io.berth.tls.LinkSettings;
import io.netty.util.NetUtil;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * The nftables rules of the sandboxes' router. docs/lambda/operate/isolation.md lists them in a
 * table.
 */
final class Firewall {
    private static final int MAX_PORT = 65_535;

    /** Instance metadata and host agents outside the link-local range: Alibaba, Azure, Oracle. */
    private static final List<String> CLOUD_IPV4 =
            List.of("100.100.100.200", "168.63.129.16", "192.0.0.192");

    /** IPv6 addresses of instance metadata services: Google, Oracle, Scaleway, Akamai. */
    private static final List<String> CLOUD_IPV6 =
            List.of("fd20:ce::254", "fd00:c1::a9fe:a9fe", "fd00:42::42", "fd00:a9fe:a9fe::1");

    /**
     * The rule template. A worker does not know the addresses of clients and other workers, so the
     * rules block Berth's default ports everywhere, and also Aeron's SETUP frame (length 40,
     * version 0), which starts every stream. The router's own address never reaches the uplink,
     * where a connection to a guest that has just ended would otherwise go.
     */
    private static final String RULES =
            """
            table inet berth {
              chain refuse {
                meta l4proto tcp reject with tcp reset
                reject
              }
              chain event_store {
              }
              chain untracked_in {
                type filter hook prerouting priority raw
                ip daddr %1$s notrack
              }
              chain untracked_out {
                type filter hook output priority raw
                ip saddr %1$s oifname "%2$s" drop
                ip saddr %1$s notrack
              }
              chain forward {
                type filter hook forward priority filter; policy drop
                iifname "%2$s" ct state established,related accept
                iifname "%2$s" drop
                oifname != "%2$s" goto refuse
                ct state invalid drop
            %3$s
                meta l4proto { tcp, udp } th dport 53 accept
                ip daddr { 0.0.0.0/8, 127.0.0.0/8, 169.254.0.0/16, 224.0.0.0/3 } goto refuse
                ip6 daddr { ::/80, fd00::/64, fd00:ec2::/32, fe80::/10, ff00::/8 } goto refuse
                ip daddr { %5$s } goto refuse
                ip6 daddr { %6$s } goto refuse
                meta l4proto { tcp, udp } th dport { 20110-20115, 20150-20155, 20210-20211, 20215 } goto refuse
                meta l4proto udp @th,64,40 0x2800000000 @th,112,16 0x0500 goto refuse
            %4$s
                jump event_store
                accept
              }
              chain leave {
                type nat hook postrouting priority srcnat
                oifname "%2$s" masquerade
              }
            }
            """;

    private Firewall() {}

    /**
     * @param ofHost all addresses of the worker's host.
     */
    static String rules(final IsolationSettings settings, final List<InetAddress> ofHost) {
        final List<String> open = new ArrayList<>();
        settings.allowed().forEach(destination -> open.add(to(destination, "{ tcp, udp }")));
        for (final URI url : settings.endpoints().urls()) {
            final int usual = url.getScheme().equalsIgnoreCase("https") ? 443 : 80;
            final int port = url.getPort() < 0 ? usual : url.getPort();
            resolve(url.getHost())
                    .forEach(address -> open.add(to(Destination.of(address, port, port), "tcp")));
        }
        return RULES.formatted(
                Family.IPV4.router,
                Uplink.DEVICE,
                lines(open, "accept"),
                lines(closed(settings, ofHost), "goto refuse"),
                String.join(", ", CLOUD_IPV4),
                String.join(", ", CLOUD_IPV6));
    }

    private static List<String> closed(
            final IsolationSettings settings, final List<InetAddress> ofHost) {
        final List<String> closed = new ArrayList<>();
        settings.denied().forEach(destination -> closed.add(to(destination, "{ tcp, udp }")));
        // A worker has a port for payloads, one for responses and control, and one for links.
        closed.addAll(everywhere(settings.workerPort(), 0, 1, LinkSettings.PORT_OFFSET));
        for (final InetAddress address : ofHost) {
            closed.addAll(ofMember(address, settings.metricsPort(), settings.metricsPort()));
        }
        settings.nodes().forEach(node -> closed.addAll(ofEndpoint(node, LinkSettings.PORT_OFFSET)));
        return closed;
    }

    /** Returns the commands that replace the rules for the event store's endpoints. */
    static String eventStoreRules(final List<InetSocketAddress> endpoints) {
        final List<String> closed = new ArrayList<>();
        endpoints.forEach(endpoint -> closed.addAll(ofEndpoint(endpoint, 0)));
        closed.replaceAll(match -> "add rule inet berth event_store " + match);
        return "flush chain inet berth event_store\n" + lines(closed, "goto refuse") + "\n";
    }

    private static List<String> ofEndpoint(
            final InetSocketAddress endpoint, final int furtherPorts) {
        final List<String> closed = new ArrayList<>();
        final int port = endpoint.getPort();
        if (!AddressText.isLiteral(endpoint.getHostString())) {
            // The host name may later resolve to another address, so block the ports everywhere.
            closed.addAll(everywhere(port, 0, furtherPorts));
        }
        for (final InetAddress address : resolve(endpoint.getHostString())) {
            closed.addAll(ofMember(address, port, port + furtherPorts));
        }
        return closed;
    }

    private static List<String> everywhere(final int port, final int... offsets) {
        return IntStream.of(offsets)
                .filter(offset -> port + offset <= MAX_PORT)
                .mapToObj(offset -> "meta l4proto { tcp, udp } th dport " + (port + offset))
                .toList();
    }

    /** Matches a cluster member's TCP ports and all of UDP, since Aeron uses ephemeral ports. */
    private static List<String> ofMember(
            final InetAddress address, final int firstTcp, final int lastTcp) {
        return List.of(
                to(Destination.of(address, 0, Integer.MAX_VALUE), "udp"),
                to(Destination.of(address, firstTcp, lastTcp), "tcp"));
    }

    private static String to(final Destination destination, final String protocols) {
        final InetAddress address = destination.address();
        final Family family = Family.of(address);
        final String network =
                Family.isHostOnly(address) && destination.prefix() >= Byte.SIZE
                        ? family.host
                        : NetUtil.toAddressString(address) + "/" + destination.prefix();
        final String ports =
                destination.firstPort()
                        + (destination.lastPort() > destination.firstPort()
                                ? "-" + destination.lastPort()
                                : "");
        return family.protocol
                + " daddr "
                + network
                + " meta l4proto "
                + protocols
                + " th dport "
                + ports;
    }

    private static String lines(final List<String> matches, final String verdict) {
        return matches.stream()
                .distinct()
                .map(match -> match + " " + verdict)
                .collect(Collectors.joining("\n"));
    }

    private static List<InetAddress> resolve(final String host) {
        try {
            return List.of(InetAddress.getAllByName(host));
        } catch (final UnknownHostException unknown) {
            return List.of();
        }
    }
}
