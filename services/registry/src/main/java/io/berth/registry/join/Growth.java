package io.berth.registry.join;

import io.berth.config.AddressText;
import io.berth.control.ControlException;
import io.berth.control.EventStoreAddress;
import io.berth.node.member.MemberEndpoints;
import io.berth.node.member.Membership;
import io.berth.node.member.NodeConfiguration;
import io.berth.node.network.PathTests;
import io.berth.storage.DurableFiles;
import io.berth.tls.LinkSettings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;

/**
 * Lets a single node become one of three while it serves. Thread-safe.
 *
 * <p>One new host gets a copy of the state and starts with the list of three. It has no majority,
 * because the third host has no data and so no vote. The single node then restarts with that list,
 * and wins the election with its longer log. The third host fetches the log from the leader. If two
 * hosts had a copy, they could elect each other, so a file records which one may have it.
 */
final class Growth {
    private static final int NODES = 3;

    private final NodeConfiguration node;
    private final Path claim;

    Growth(final NodeConfiguration node) {
        this.node = node;
        claim = node.nodeDir().resolve("growth");
    }

    /** Returns whether a request that names these hosts is one to grow. */
    boolean isAsked(final List<String> hosts) {
        return !hosts.isEmpty() && node.members().size() == 1;
    }

    /** Returns the addresses of the three nodes, or throws why this host cannot add them. */
    synchronized List<String> check(final Applicant host, final List<String> hosts)
            throws IOException {
        final String own = MemberEndpoints.host(node.self().ingress());
        require(
                Files.isWritable(node.memberList().settings().toAbsolutePath().getParent())
                        && Files.isWritable(node.memberList().settings())
                        && node.access().tls().links().isRequired()
                        && node.nodeId() == 0
                        && !Files.exists(node.nodeDir().resolve(EventStoreAddress.FILE)),
                "only the node of 'berth serve --address' grows while it runs: see docs/operate/resize.md");
        require(host.has(HostRole.NODE) && host.replaces().isEmpty(), "--hosts is for a new node");
        require(
                hosts.size() == NODES
                        && Set.copyOf(hosts).size() == NODES
                        && hosts.stream().allMatch(AddressText::isLiteral)
                        && hosts.get(0).equals(own)
                        && hosts.indexOf(host.address()) > 0,
                "--hosts takes three hosts: first %s, and then %s and one more"
                        .formatted(own, host.address()));
        final List<String> claimed = claimed();
        require(
                claimed.isEmpty() || claimed.get(0).equals(host.address()),
                "%s has begun to add nodes: let it finish, or erase its data and delete %s"
                        .formatted(claimed.isEmpty() ? "" : claimed.get(0), claim));
        return members(hosts).stream().map(MemberEndpoints::ingress).toList();
    }

    /** Records the host that gets the copy, before it has the means to fetch one. */
    synchronized void claim(final Applicant host, final List<String> hosts) throws IOException {
        check(host, hosts);
        DurableFiles.write(claim, List.of(host.address(), String.join(",", hosts)));
    }

    /**
     * Stores the list of three for the next start, if this host's node runs with that list.
     *
     * @return false if the node has these members already.
     */
    synchronized boolean complete(final String host, final List<String> hosts) throws IOException {
        if (node.members().size() > 1) {
            return false;
        }
        require(
                claimed().equals(List.of(host, String.join(",", hosts))),
                "another command has begun to add nodes");
        // Without a path to the second node, the cluster would never have a leader again.
        final int port = MemberEndpoints.port(node.self().ingress());
        final List<String> broken =
                new PathTests("node 0", "the new node")
                        .tcp(host + ':' + port)
                        .tcp(host + ':' + (port + LinkSettings.PORT_OFFSET))
                        .broken();
        require(broken.isEmpty(), String.join("; ", broken));
        Membership.grow(node, members(hosts));
        return true;
    }

    /** Deletes the record once the node has started with its new members. */
    synchronized void forgetIfGrown() throws IOException {
        if (node.members().size() > 1) {
            Files.deleteIfExists(claim);
        }
    }

    private List<MemberEndpoints> members(final List<String> hosts) {
        final int port = MemberEndpoints.port(node.self().ingress());
        return IntStream.range(0, NODES)
                .mapToObj(
                        id -> id == 0 ? node.self() : MemberEndpoints.from(id, hosts.get(id), port))
                .toList();
    }

    private List<String> claimed() throws IOException {
        return Files.exists(claim) ? Files.readAllLines(claim) : List.of();
    }

    private static void require(final boolean holds, final String reason) throws ControlException {
        if (!holds) {
            throw new ControlException(ControlException.REFUSED, reason);
        }
    }
}
