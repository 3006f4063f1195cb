package io.berth.proof.partition;

import java.util.Optional;

/** Cuts one direction of a link by dropping packets, without any error at the sender. */
interface PacketFilter {
    /** Starts dropping all packets from one host to another. */
    void drop(String from, String to);

    /** Stops dropping packets from one host to another. */
    void pass(String from, String to);

    /** Returns the filter's name for reports. */
    String name();

    /** Returns the iptables filter, or the neighbour-table filter if iptables is missing. */
    static PacketFilter choose(final NetworkNamespaces network) {
        final PacketFilter neighbours = new Neighbours(network);
        return iptablesMissing().isPresent() ? neighbours : new Iptables(network, neighbours);
    }

    /** Returns why iptables cannot be used, or empty if it can. */
    static Optional<String> iptablesMissing() {
        return SystemCommand.find("iptables").isPresent()
                ? Optional.empty()
                : Optional.of("'iptables' (Debian package iptables) is not installed");
    }

    /**
     * Drops packets with iptables rules at the receiver, because a rule at the sender would make
     * its send call fail. Packets to this process are dropped with {@link Neighbours} instead, so
     * that the host's own rules stay untouched.
     */
    final class Iptables implements PacketFilter {
        private final NetworkNamespaces network;
        private final PacketFilter towardsOutside;

        Iptables(final NetworkNamespaces network, final PacketFilter towardsOutside) {
            this.network = network;
            this.towardsOutside = towardsOutside;
        }

        @Override
        public void drop(final String from, final String to) {
            if (NetworkNamespaces.OUTSIDE.equals(to)) {
                towardsOutside.drop(from, to);
            } else {
                change("-A", from, to);
            }
        }

        @Override
        public void pass(final String from, final String to) {
            if (NetworkNamespaces.OUTSIDE.equals(to)) {
                towardsOutside.pass(from, to);
            } else {
                change("-D", from, to);
            }
        }

        private void change(final String action, final String from, final String to) {
            network.runAt(
                    to, "iptables", "-w", action, "INPUT", "-s", network.host(from), "-j", "DROP");
        }

        @Override
        public String name() {
            return "iptables";
        }
    }

    /**
     * Drops packets by giving the sender an ARP entry with an unused MAC address. A blackhole route
     * would make the send call fail instead.
     */
    final class Neighbours implements PacketFilter {
        private static final String NOBODY = "02:de:ad:00:00:01";

        private final NetworkNamespaces network;

        Neighbours(final NetworkNamespaces network) {
            this.network = network;
        }

        @Override
        public void drop(final String from, final String to) {
            final String device = network.deviceOf(from);
            network.runAt(
                    from,
                    "ip",
                    "neigh",
                    "replace",
                    network.host(to),
                    "lladdr",
                    NOBODY,
                    "dev",
                    device,
                    "nud",
                    "permanent");
        }

        @Override
        public void pass(final String from, final String to) {
            network.runAt(
                    from, "ip", "neigh", "del", network.host(to), "dev", network.deviceOf(from));
        }

        @Override
        public String name() {
            return "false neighbours";
        }
    }
}
