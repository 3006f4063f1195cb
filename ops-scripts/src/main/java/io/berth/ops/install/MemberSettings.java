package io.berth.ops.install;

import io.berth.errors.UserError;
import io.berth.node.member.MemberEndpoints;
import io.berth.node.member.Membership;
import io.berth.node.member.NodeConfiguration;
import io.berth.node.member.NodeStartException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** Derives the settings of an event store member from those of the node on its host. */
public final class MemberSettings {

    private static final int PORTS = 5;
    private static final int LAST_PORT = 65_535;

    /** Leaves room for seven nodes with consecutive ports on one host. */
    private static final int PORT_OFFSET = 40;

    private static final Path USUAL_NODE_DIR = Path.of("/var/lib/berth/node");

    private MemberSettings() {}

    /** Returns where the member's settings are, whether they exist or not. */
    public static Path fileFor(final Path nodeFile) {
        return Membership.eventStoreSettings(nodeFile);
    }

    /** Loads a member's settings, and throws {@link UserError} if they are invalid. */
    public static NodeConfiguration load(final Path file) {
        try {
            return EventStoreTools.require("the event store member of " + file)
                    .loadMember(file, line -> {});
        } catch (final NodeStartException ex) {
            throw new UserError(file + ": " + ex.getMessage(), ex);
        }
    }

    /** Returns the default data directory. Only the usual place is known to allow a sibling. */
    public static Path directoryFor(final NodeConfiguration node) {
        return node.nodeDir().equals(USUAL_NODE_DIR)
                ? node.nodeDir().resolveSibling("events")
                : node.nodeDir().resolve("events");
    }

    /**
     * Returns a member for each node. A stored member keeps its ports unless its node has moved.
     */
    public static List<MemberEndpoints> members(
            final List<MemberEndpoints> nodes, final List<MemberEndpoints> stored) {
        final int offset = offset(nodes);
        return nodes.stream()
                .map(
                        node ->
                                stored.stream()
                                        .filter(member -> isOnHostOf(member, node))
                                        .findFirst()
                                        .orElseGet(() -> shifted(node, offset)))
                .toList();
    }

    /** Returns a member's five endpoints, with its ingress first. */
    public static List<String> addresses(final MemberEndpoints member) {
        return Stream.of(member.endpoints()).map(endpoint -> endpoint[1]).toList();
    }

    private static boolean isOnHostOf(final MemberEndpoints member, final MemberEndpoints node) {
        return member.id() == node.id()
                && MemberEndpoints.host(member.ingress())
                        .equals(MemberEndpoints.host(node.ingress()));
    }

    /** Depends only on the list of nodes, so that all hosts arrive at the same ports. */
    private static int offset(final List<MemberEndpoints> nodes) {
        final List<String> taken =
                nodes.stream().flatMap(node -> addresses(node).stream()).toList();
        for (int distance = PORT_OFFSET; distance < LAST_PORT; distance += PORTS) {
            for (final int offset : List.of(distance, -distance)) {
                if (nodes.stream()
                        .flatMap(node -> addresses(shifted(node, offset)).stream())
                        .allMatch(address -> hasValidPort(address) && !taken.contains(address))) {
                    return offset;
                }
            }
        }
        throw new UserError(
                "the nodes' ports are too far apart to derive the event store's ports from them");
    }

    private static boolean hasValidPort(final String address) {
        return MemberEndpoints.port(address) > 0 && MemberEndpoints.port(address) <= LAST_PORT;
    }

    private static MemberEndpoints shifted(final MemberEndpoints node, final int offset) {
        final List<String> all =
                addresses(node).stream()
                        .map(
                                address ->
                                        MemberEndpoints.host(address)
                                                + ':'
                                                + (MemberEndpoints.port(address) + offset))
                        .toList();
        return new MemberEndpoints(
                node.id(), all.get(0), all.get(1), all.get(2), all.get(3), all.get(4));
    }
}
