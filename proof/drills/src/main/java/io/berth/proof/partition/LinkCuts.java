package io.berth.proof.partition;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/** The links that are cut now, each in one direction. Not thread safe. */
public final class LinkCuts {
    private final PacketFilter filter;
    private final Set<Link> cut = new LinkedHashSet<>();

    LinkCuts(final PacketFilter filter) {
        this.filter = filter;
    }

    /** Returns the link cuts of a network, using the packet filter that this machine supports. */
    public static LinkCuts in(final NetworkNamespaces network) {
        return new LinkCuts(PacketFilter.choose(network));
    }

    /** Returns the name of the packet filter in use. */
    public String means() {
        return filter.name();
    }

    /** Drops all packets from one host to another, without affecting the reverse direction. */
    public void cutOneWay(final String from, final String to) {
        if (!from.equals(to) && cut.add(new Link(from, to))) {
            filter.drop(from, to);
        }
    }

    /** Cuts the link between two hosts in both directions. */
    public void cut(final String a, final String b) {
        cutOneWay(a, b);
        cutOneWay(b, a);
    }

    /** Cuts the links between a host and each of the others in both directions. */
    public void cut(final String a, final List<String> others) {
        others.forEach(other -> cut(a, other));
    }

    public void healOneWay(final String from, final String to) {
        if (cut.remove(new Link(from, to))) {
            filter.pass(from, to);
        }
    }

    public void healAll() {
        List.copyOf(cut).forEach(link -> healOneWay(link.from, link.to));
    }

    public boolean isAnyCut() {
        return !cut.isEmpty();
    }

    private record Link(String from, String to) {}
}
