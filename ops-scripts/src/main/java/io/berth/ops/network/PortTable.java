package io.berth.ops.network;

import io.berth.config.ResponsePorts;
import io.berth.ops.output.TextTable;
import io.berth.tls.LinkSettings;
import java.io.PrintStream;
import java.util.ArrayList;
import java.util.List;

/** Prints the ports that a host's firewall must open. */
public final class PortTable {
    /** The use of a port that only links need. */
    public static final String LINKS = "links";

    private static final String WORKER = "20210-20211";
    private static final String EVERYONE = "all hosts, operators, clients";

    /** A firewall rule that the host needs. */
    public record Opening(String protocol, String ports, String from, String use) {
        /** Returns whether a process with these settings uses the ports. */
        public boolean isNeededWith(final LinkSettings links) {
            return use.equals(LINKS) ? links.isOn() : !protocol.equals("UDP") || links.allowsUdp();
        }
    }

    private PortTable() {}

    /**
     * Prints the table of a host with these roles and links, default ports and fixed response
     * ports. A node includes its event store member.
     */
    public static void print(
            final PrintStream out,
            final boolean node,
            final boolean worker,
            final boolean frontEnd,
            final LinkSettings links) {
        final List<Opening> rows = new ArrayList<>();
        if (node || worker) {
            rows.add(
                    new Opening(
                            "TCP",
                            ports(node, "20110-20111,20150-20151", worker, WORKER),
                            EVERYONE + ", monitoring",
                            "control, events, logs, metrics"));
            rows.add(new Opening("TCP", ports(node, "20115", worker, "20215"), EVERYONE, LINKS));
            rows.add(
                    new Opening(
                            "UDP",
                            ports(node, "20110", worker, WORKER),
                            EVERYONE,
                            "sessions and calls"));
        }
        if (node) {
            rows.add(new Opening("TCP", "20155", "nodes", LINKS));
            rows.add(new Opening("UDP", "20111-20154", "nodes", "Raft logs and responses"));
        } else if (worker || frontEnd) {
            rows.add(new Opening("UDP", ResponsePorts.FIXED.toString(), "nodes", "responses"));
        }
        if (frontEnd) {
            rows.add(
                    new Opening(
                            "TCP",
                            "9000",
                            "users, workers, monitoring",
                            "Lambda's API and applications"));
        }
        rows.removeIf(row -> !row.isNeededWith(links));
        if (rows.isEmpty()) {
            out.printf(
                    "%nThis machine needs no open port, if its firewall admits responses to its own traffic.%n");
        } else {
            print(out, rows);
        }
    }

    private static String ports(
            final boolean node, final String ofNode, final boolean worker, final String ofWorker) {
        return (node ? ofNode : "") + (node && worker ? "," : "") + (worker ? ofWorker : "");
    }

    public static void print(final PrintStream out, final List<Opening> rows) {
        out.printf("%nOpen in this host's firewall, but not to the public:%n");
        TextTable.of(rows)
                .column("PROTOCOL", Opening::protocol)
                .column("PORTS", Opening::ports)
                .column("FROM", Opening::from)
                .column("FOR", Opening::use)
                .print(out);
    }
}
