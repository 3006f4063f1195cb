package io.berth.registry.moves;

import io.berth.concurrent.Await;
import io.berth.config.AddressText;
import io.berth.control.ControlException;
import io.berth.control.EventStoreAddress;
import io.berth.control.Fields;
import io.berth.node.member.MemberEndpoints;
import io.berth.node.member.NodeConfiguration;
import io.berth.node.member.NodeOperations;
import io.berth.node.member.Roster;
import io.berth.node.member.Roster.Successor;
import io.berth.node.roster.HostRoster;
import io.berth.node.roster.RosterReport;
import io.berth.registry.node.OwnNode;
import io.berth.wire.Grant;
import io.berth.wire.NameText;
import io.berth.wire.PublicKey;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Replaces the host of a node and its event store member while the others run. Blocking and
 * thread-safe.
 */
public final class NodeMoves {
    /** Holds only a counter, so that a backup carries no addresses to other hosts. */
    private static final String SECTION = "replacements";

    private static final Duration CONFIRM_LIMIT = Duration.ofSeconds(20);
    private static final Duration CONFIRM_INTERVAL = Duration.ofMillis(200);

    private final OwnNode node;
    private final NodeConfiguration configuration;

    public NodeMoves(final OwnNode node) {
        this.node = node;
        configuration = node.configuration();
    }

    /**
     * Changes nothing, and throws if {@link #replace} would refuse.
     *
     * @throws ControlException with the status BUSY if there is no majority, and otherwise FAILED.
     */
    public void check(final int nodeId, final String newHost, final PublicKey newNodeKey)
            throws IOException {
        examine(nodeId, literal(newHost), newNodeKey);
    }

    /**
     * Gives a dead node's place to the host with this IP address and node key. Repeating the call
     * has no further effect.
     *
     * @return the text that the new host passes to {@link #install}.
     * @throws ControlException as {@link #check} does, or with the status BUSY if the call must be
     *     repeated.
     */
    public String replace(final int nodeId, final String newHost, final PublicKey newNodeKey)
            throws IOException {
        final String host = literal(newHost);
        synchronized (node) {
            final Roster known = examine(nodeId, host, newNodeKey);
            configuration
                    .memberList()
                    .adopt(
                            isDone(known, nodeId, host, newNodeKey)
                                    ? known
                                    : known.merge(commit(known, nodeId, host, newNodeKey)));
        }
        final Roster roster = configuration.memberList().roster();
        if (!Await.until(
                CONFIRM_LIMIT,
                CONFIRM_INTERVAL,
                () ->
                        isMajority(
                                RosterReport.ofOthers(configuration).stream()
                                        .filter(
                                                report ->
                                                        report.id() != nodeId
                                                                && report.confirms(roster))
                                        .count()))) {
            throw new ControlException(
                    ControlException.BUSY,
                    "the replacement has begun, but no majority of the nodes has confirmed it: check 'berth cluster status' and try again");
        }
        return roster.toString();
    }

    /**
     * Prepares the new host, after {@code berth node init} and before its node and member start.
     * Idempotent.
     */
    public static void install(final Path nodeSettings, final String replacement)
            throws IOException {
        try {
            HostRoster.install(nodeSettings, Roster.parse(replacement));
        } catch (final IllegalArgumentException malformed) {
            throw new IOException(malformed.getMessage(), malformed);
        }
    }

    /** Returns all replacements that the reachable nodes know of. */
    private Roster examine(final int nodeId, final String host, final PublicKey key)
            throws IOException {
        require(
                configuration.memberIds().contains(nodeId),
                "the cluster has no node " + nodeId + ": 'berth cluster status' lists its nodes");
        final List<RosterReport> reports = new ArrayList<>(RosterReport.ofOthers(configuration));
        final Roster known = RosterReport.merge(configuration.memberList().roster(), reports);
        if (isDone(known, nodeId, host, key)) {
            return known;
        }
        final MemberEndpoints old = known.applyTo(configuration.member(nodeId));
        if (!old.equals(configuration.member(nodeId))) {
            RosterReport.of(old, known).ifPresent(reports::add);
        }
        reports.removeIf(report -> !report.isCurrentIn(known));
        require(
                nodeId != configuration.nodeId()
                        && reports.stream().noneMatch(report -> report.id() == nodeId),
                "node %s at %s is running, and only a dead host can be replaced: stop Berth there first"
                        .formatted(nodeId, old.ingress()));
        requireLeader(reports.size());
        require(
                node.context().access().inForce().find(key) == null,
                "the cluster already knows the new host's node key: delete node.key there, and try again");
        requireMovable(old, old, host);
        for (final MemberEndpoints other : known.applyTo(configuration.members())) {
            require(
                    other.id() == nodeId
                            || !other.ingress()
                                    .equals(host + ':' + MemberEndpoints.port(old.ingress())),
                    "%s is the address of node %s: replace that node, or use another address"
                            .formatted(host, other.id()));
        }
        final Optional<MemberEndpoints> member = storeMember(nodeId).map(known::applyTo);
        if (member.isPresent()) {
            requireMovable(old, member.get(), host);
            require(
                    RosterReport.of(member.get(), known)
                            .filter(report -> report.isCurrentIn(known))
                            .isEmpty(),
                    "the event store member at %s is running, and only a dead host can be replaced: stop Berth there first"
                            .formatted(member.get().ingress()));
        }
        return known;
    }

    private void requireLeader(final int respondingOthers) throws ControlException {
        node.context(); // throws while the node has no counters
        try (NodeOperations counters = NodeOperations.open(configuration.aeronDir())) {
            final boolean isLed = node.hasState() && counters.status().isSettled();

            if (!isLed || !isMajority(respondingOthers)) {
                throw new ControlException(
                        ControlException.BUSY,
                        "replacing a host needs a leader and a majority, and %s of %s nodes respond: start the others, or restore a backup"
                                .formatted(respondingOthers + 1, configuration.members().size()));
            }
        }
    }

    private static void requireMovable(
            final MemberEndpoints oldNode, final MemberEndpoints moving, final String host)
            throws ControlException {
        final String oldHost = MemberEndpoints.host(oldNode.ingress());
        require(
                host.equals(oldHost)
                        || Arrays.stream(moving.endpoints())
                                .allMatch(
                                        endpoint ->
                                                MemberEndpoints.host(endpoint[1]).equals(oldHost)),
                "the host of node "
                        + oldNode.id()
                        + " uses several addresses: give the new host the same ones");
        require(
                !AddressText.isLiteral(oldHost) || host.contains(":") == oldHost.contains(":"),
                "the nodes cannot mix IPv4 and IPv6: give the new host an address like " + oldHost);
    }

    private Optional<MemberEndpoints> storeMember(final int nodeId) throws IOException {
        try (InputStream in =
                Files.newInputStream(configuration.nodeDir().resolve(EventStoreAddress.FILE))) {
            return MemberEndpoints.parse(Fields.read(in).text("members")).stream()
                    .filter(member -> member.id() == nodeId)
                    .findFirst();
        } catch (final NoSuchFileException noStore) {
            return Optional.empty();
        }
    }

    /**
     * Takes the generation from the Raft log, which orders concurrent replacements and audits them.
     */
    private Roster commit(
            final Roster known, final int nodeId, final String host, final PublicKey key)
            throws IOException {
        final String oldHost =
                MemberEndpoints.host(known.applyTo(configuration.member(nodeId)).ingress());
        final AtomicInteger generation = new AtomicInteger();
        node.withLeader(
                (leader, documents) -> {
                    documents.change(
                            NameText.CLUSTER_TENANT,
                            SECTION,
                            section -> {
                                generation.set(
                                        Math.max(
                                                        section.path("count").asInt(),
                                                        known.generationOf(nodeId))
                                                + 1);
                                section.put("count", generation.get());
                                return "replace-node:%s:%s".formatted(nodeId, host);
                            });
                    return null;
                });
        final Grant former = node.context().access().inForce().current("node#" + nodeId);
        return new Roster(
                Map.of(
                        nodeId,
                        new Successor(
                                generation.get(),
                                host,
                                key.toString(),
                                former == null ? "" : former.key().toString(),
                                Set.of(oldHost))));
    }

    private static boolean isDone(
            final Roster known, final int nodeId, final String host, final PublicKey key) {
        final Successor successor = known.successors().get(nodeId);
        return successor != null
                && successor.host().equals(host)
                && successor.key().equals(key.toString());
    }

    private boolean isMajority(final long others) {
        return 2 * (others + 1) > configuration.members().size();
    }

    /** Returns the address as {@code berth node init} writes it. */
    private static String literal(final String host) throws ControlException {
        final String problem = "the new host needs an IP address of its own, such as 10.0.0.9";
        require(
                AddressText.isLiteral(host) && !AddressText.isAny(host) && host.indexOf('%') < 0,
                problem);
        try {
            final String address = InetAddress.getByName(host).getHostAddress();
            return address.contains(":") ? '[' + address + ']' : address;
        } catch (final UnknownHostException malformed) {
            throw new ControlException(ControlException.FAILED, problem);
        }
    }

    private static void require(final boolean holds, final String otherwise)
            throws ControlException {
        if (!holds) {
            throw new ControlException(ControlException.FAILED, otherwise);
        }
    }
}
