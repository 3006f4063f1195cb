package io.berth.proof.partition;

import java.util.List;
import java.util.Locale;
import java.util.Optional;

/**
 * Drops a share of the packets between some hosts at random, at the receiver, until it is closed.
 */
public final class RandomLoss implements AutoCloseable {
    private static final String DROP = "DROP";
    private static final String ACCEPT = "ACCEPT";

    private final NetworkNamespaces network;
    private final List<String> places;

    /** Starts to drop. These places must have no other firewall rules. */
    public RandomLoss(
            final NetworkNamespaces network, final List<String> places, final int percent) {
        this.network = network;
        this.places = List.copyOf(places);
        final String share = String.format(Locale.ROOT, "%.2f", percent / 100.0);
        for (final String to : places) {
            for (final String from : places) {
                if (!from.equals(to)) {
                    final String rule = "-A INPUT -s " + network.host(from);
                    iptables(
                            to,
                            rule
                                    + " -m statistic --mode random --probability "
                                    + share
                                    + " -j "
                                    + DROP);
                    // This rule only counts the other packets.
                    iptables(to, rule + " -j " + ACCEPT);
                }
            }
        }
    }

    /** Returns why this machine cannot drop packets between namespaces, or empty if it can. */
    public static Optional<String> unavailable() {
        return NetworkNamespaces.unavailable().or(PacketFilter::iptablesMissing);
    }

    /** Returns how many packets have been dropped so far. */
    public long dropped() {
        return packets(DROP);
    }

    /** Returns how many packets have got through so far. */
    public long passed() {
        return packets(ACCEPT);
    }

    /** Adds up the rules' counters. A rule's line starts with its packets, bytes and target. */
    private long packets(final String target) {
        return places.stream()
                .flatMap(place -> iptables(place, "-nvxL INPUT").lines())
                .map(line -> line.strip().split("\\s+"))
                .filter(words -> words.length > 2 && words[2].equals(target))
                .mapToLong(words -> Long.parseLong(words[0]))
                .sum();
    }

    private String iptables(final String place, final String arguments) {
        return network.runAt(place, ("iptables -w " + arguments).split(" "));
    }

    @Override
    public void close() {
        places.forEach(place -> iptables(place, "-F INPUT"));
    }
}
