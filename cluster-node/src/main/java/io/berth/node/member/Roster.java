package io.berth.node.member;

import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * The hosts that have replaced others, by node ID. Rosters can be merged in any order, because the
 * higher generation always wins. A node and the event store member on its host share an entry.
 */
public record Roster(Map<Integer, Successor> successors) {
    public static final Roster EMPTY = new Roster(Map.of());

    private static final String ENTRY =
            "\\d{1,4},\\d{1,9},[\\p{XDigit}.:\\[\\]]+,[\\w-]+,[\\w-]*,[\\w.:%\\[\\] -]+";

    /**
     * The current host of a node.
     *
     * @param generation the number of the replacement, from 1. An original host has generation 0.
     * @param key the host's first public key, by which a repeated request is recognised.
     * @param formerKey the public key of the replaced node, or an empty string.
     * @param formerHosts all addresses that the node has had before.
     */
    public record Successor(
            int generation, String host, String key, String formerKey, Set<String> formerHosts) {
        private Successor merge(final Successor other) {
            if (other.generation > generation) {
                return other.merge(this);
            }
            final Set<String> former = new HashSet<>(formerHosts);
            former.addAll(other.formerHosts);
            if (other.generation < generation) {
                former.add(other.host);
            }
            return new Successor(generation, host, key, formerKey, Set.copyOf(former));
        }

        private String move(final String endpoint) {
            return formerHosts.contains(MemberEndpoints.host(endpoint))
                    ? host + ':' + MemberEndpoints.port(endpoint)
                    : endpoint;
        }
    }

    public Roster {
        successors = Map.copyOf(successors);
    }

    /** Parses the result of {@link #toString}, or throws {@link IllegalArgumentException}. */
    public static Roster parse(final String text) {
        final Map<Integer, Successor> successors = new TreeMap<>();
        for (final String entry : text.isEmpty() ? new String[0] : text.split("\\|")) {
            if (!entry.matches(ENTRY)) {
                throw new IllegalArgumentException("the list of replaced hosts is malformed");
            }
            final String[] fields = entry.split(",");
            successors.put(
                    Integer.valueOf(fields[0]),
                    new Successor(
                            Integer.parseInt(fields[1]),
                            fields[2],
                            fields[3],
                            fields[4],
                            Set.copyOf(Arrays.asList(fields[5].split(" ")))));
        }
        return new Roster(successors);
    }

    public boolean isEmpty() {
        return successors.isEmpty();
    }

    public int generationOf(final int id) {
        final Successor successor = successors.get(id);
        return successor == null ? 0 : successor.generation;
    }

    /** Returns a number that grows with every replacement that the roster learns of. */
    public long weight() {
        return successors.values().stream().mapToLong(Successor::generation).sum();
    }

    /** Returns whether this roster knows of every replacement in the other. */
    public boolean covers(final Roster other) {
        return other.successors.keySet().stream()
                .allMatch(id -> generationOf(id) >= other.generationOf(id));
    }

    public Roster merge(final Roster other) {
        final Map<Integer, Successor> all = new TreeMap<>(successors);
        other.successors.forEach((id, successor) -> all.merge(id, successor, Successor::merge));
        return new Roster(all);
    }

    /** Replaces former addresses. Any other address stays, because an operator has chosen it. */
    public List<MemberEndpoints> applyTo(final List<MemberEndpoints> members) {
        return members.stream().map(this::applyTo).toList();
    }

    public MemberEndpoints applyTo(final MemberEndpoints member) {
        final Successor to = successors.get(member.id());
        return to == null
                ? member
                : new MemberEndpoints(
                        member.id(),
                        to.move(member.ingress()),
                        to.move(member.consensus()),
                        to.move(member.log()),
                        to.move(member.catchup()),
                        to.move(member.archive()));
    }

    @Override
    public String toString() {
        return successors.keySet().stream()
                .sorted()
                .map(this::format)
                .collect(Collectors.joining("|"));
    }

    private String format(final int id) {
        final Successor one = successors.get(id);
        return "%s,%s,%s,%s,%s,%s"
                .formatted(
                        id,
                        one.generation,
                        one.host,
                        one.key,
                        one.formerKey,
                        String.join(" ", new TreeSet<>(one.formerHosts)));
    }
}
