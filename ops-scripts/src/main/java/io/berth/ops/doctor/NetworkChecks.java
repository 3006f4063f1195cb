package io.berth.ops.doctor;

import io.berth.node.network.LinkPort;
import io.berth.tls.LinkSettings;
import io.berth.tls.TlsSettings;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiFunction;

/** Checks links, socket buffers, MTU, datagram loss and ports. */
final class NetworkChecks {
    private static final int UDP_AND_IP_HEADERS = 48;

    private NetworkChecks() {}

    static List<Check> all() {
        return List.of(
                Check.of("links", NetworkChecks::links),
                ofUdp("receive buffers", (host, wanted) -> buffers(host, wanted, "rmem_max")),
                ofUdp("send buffers", (host, wanted) -> buffers(host, wanted, "wmem_max")),
                ofUdp("mtu", NetworkChecks::mtu),
                ofUdp("lost datagrams", NetworkChecks::lost),
                Check.of("ports", NetworkChecks::ports));
    }

    private static Check ofUdp(final String name, final BiFunction<Host, Wanted, Finding> check) {
        return Check.of(
                name,
                (host, wanted) ->
                        wanted.needs().links().allowsUdp()
                                ? check.apply(host, wanted)
                                : Finding.ok("concerns only UDP, and links are required"));
    }

    private static Finding links(final Host host, final Wanted wanted) {
        if (!wanted.configured()) {
            return Finding.ok("checked only with --config");
        }
        if (wanted.needs().configuration().lacksChoiceOfLinks()) {
            return Finding.fail(
                    "not set, so the node does not start",
                    "a choice between encryption and clear text",
                    "berth.links=off on a private network, or links as docs/operate/encryption.md describes");
        }
        return links(
                wanted.needs().configuration().access().tls(),
                LinkPort.of(wanted.needs().configuration().self().ingress()));
    }

    static Finding links(final TlsSettings tls, final LinkPort port) {
        final LinkSettings links = tls.links();
        if (!links.isOn()
                && tls.authority() != null
                && Files.exists(tls.authority())
                && LinkSettings.ofAuthority(tls.authority()).isRequired()) {
            return Finding.warning(
                    "off",
                    "required, as " + tls.authority() + " says of this cluster",
                    LinkSettings.REQUIRED_LINE
                            + ", unless the nodes list this host in "
                            + LinkSettings.EXCEPT);
        }
        if (!links.isOn()) {
            return Finding.ok("off: its traffic uses UDP, without encryption");
        }
        return Finding.ok(
                "%s, on TCP port %s%s"
                        .formatted(
                                links.modeName(),
                                port.port(),
                                links.isRequired() && links.allowsUdp()
                                        ? "; UDP with " + links.except()
                                        : ""));
    }

    private static Finding buffers(final Host host, final Wanted wanted, final String setting) {
        final long most = host.number("/proc/sys/net/core/" + setting).orElse(-1);
        final long asked = wanted.needs().socketBufferLength();
        if (most < 0) {
            return Finding.ok("net.core." + setting + " is not reported");
        }
        return Finding.okOrWarning(
                most >= asked,
                "net.core." + setting + " " + most,
                asked + ", which the profile requests: a burst that does not fit is retransmitted",
                "sysctl net.core." + setting + "=" + Math.max(asked, 4 << 20));
    }

    /** Checks that the nodes' datagrams fit the MTU of every interface that is up. */
    private static Finding mtu(final Host host, final Wanted wanted) {
        final int needed = wanted.needs().mtuLength() + UDP_AND_IP_HEADERS;
        final List<String> small = new ArrayList<>();
        final List<String> all = new ArrayList<>();
        for (final String name : host.names("/sys/class/net")) {
            final String directory = "/sys/class/net/" + name;
            final long mtu = host.number(directory + "/mtu").orElse(-1);
            final boolean up =
                    !host.text(directory + "/operstate").orElse("unknown").equals("down");
            if (mtu > 0 && up) {
                all.add(name + " " + mtu);
                if (mtu < needed) {
                    small.add(name);
                }
            }
        }
        return Finding.okOrWarning(
                small.isEmpty(),
                String.join(", ", all),
                String.format(
                        "%s on %s if nodes use it: larger datagrams are fragmented,"
                                + " and one lost fragment loses the whole datagram",
                        needed, String.join(" ", small)),
                "ip link set dev … mtu 1500, or a larger MTU on the network under the tunnel");
    }

    /** Checks the UDP buffer errors of all programs since boot. */
    private static Finding lost(final Host host, final Wanted wanted) {
        final List<String> lines =
                host.lines("/proc/net/snmp").stream()
                        .filter(line -> line.startsWith("Udp:"))
                        .toList();
        if (lines.size() < 2) {
            return Finding.ok("not reported");
        }
        final List<String> names = List.of(lines.get(0).split("\\s+"));
        final String[] values = lines.get(1).split("\\s+");
        final int receive = names.indexOf("RcvbufErrors");
        final int send = names.indexOf("SndbufErrors");
        final long in =
                names.indexOf("InDatagrams") < 0 ? 0 : number(values, names.indexOf("InDatagrams"));
        final long lost = number(values, receive) + number(values, send);
        return Finding.okOrWarning(
                lost == 0 || lost < in / 100_000,
                lost + " lost to full buffers since boot, " + in + " received",
                "fewer than one in 100000",
                "larger buffers (above), and more CPUs for the process that reads too slowly");
    }

    private static long number(final String[] values, final int index) {
        return index < 0 || index >= values.length ? 0 : Long.parseLong(values[index]);
    }

    private static Finding ports(final Host host, final Wanted wanted) {
        if (!wanted.configured()) {
            return Finding.ok("checked only with --config");
        }
        return wanted.needs()
                .portProblem()
                .map(
                        problem ->
                                Finding.fail(
                                        problem,
                                        "free ports on addresses of this machine",
                                        "berth.cluster.members, or stop the process that uses the port (it may be this node,"
                                                + " if it is running)"))
                .orElseGet(() -> Finding.ok("all ports of this node are free"));
    }
}
