package io.berth.registry.join;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.berth.catalog.TenantDocuments;
import io.berth.client.AdminClient;
import io.berth.config.IngressEndpoints;
import io.berth.control.AnyNode;
import io.berth.control.ControlException;
import io.berth.json.Json;
import io.berth.node.member.MemberEndpoints;
import io.berth.node.member.Membership;
import io.berth.registry.access.AccessClient;
import io.berth.registry.access.FrontEndState;
import io.berth.registry.join.JoinMessages.Admission;
import io.berth.registry.join.JoinMessages.Application;
import io.berth.registry.join.JoinMessages.Founding;
import io.berth.registry.keys.KeyExpiries;
import io.berth.registry.moves.NodeMoves;
import io.berth.registry.node.ClusterProfile;
import io.berth.registry.node.OwnNode;
import io.berth.tls.LinkSettings;
import io.berth.tls.PemFile;
import io.berth.wire.AccessList;
import io.berth.wire.Grant;
import io.berth.wire.KeyOrder;
import io.berth.wire.NameText;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Decides on the requests of hosts. Every check comes before the first change, and every change can
 * be repeated. A new cluster's first node decides alone until there is a leader. Thread-safe.
 */
final class Admissions {

    /**
     * The key that makes a new cluster require keys. {@code berth init} discards its private half.
     */
    private static final String FIRST_KEY = "operator";

    /** More IDs would not fit into a note of the audit log. */
    private static final int NOTED_TOKENS = 12;

    private final OwnNode node;
    private final FoundingFile file;
    private final Restoration restoration;
    private final Growth growth;

    /** Whether the node has started with a log, from an earlier run, a restore or a resize. */
    private final boolean hadData;

    Admissions(final OwnNode node, final Restoration restoration, final Growth growth) {
        this.node = node;
        this.growth = growth;
        this.restoration = restoration;
        file = new FoundingFile(node.configuration().nodeDir());
        hadData = Membership.hasData(node.configuration().nodeDir());
    }

    /** Admits the host of this node, and adds the tokens that {@code berth init} prints. */
    synchronized Admission init(final Founding request) throws IOException {
        final Applicant host = request.hosts().get(0);
        if (hasHadLeader()) {
            publish();
            return node.withLeader(
                    (leader, documents) -> {
                        final KeyPlan keys = store(request, leader, documents);
                        return admission(
                                host, nodes(), List.of(), ClusterProfile.read(documents), keys);
                    });
        }
        final TokenLedger tokens = file.tokens();
        for (final StoredToken token : request.tokens()) {
            tokens.add(token);
        }
        final Founding next =
                new Founding(
                        (request.domain().isEmpty() ? file.read() : request).domain(),
                        request.servesPublic() || file.read().servesPublic(),
                        file.hostsWith(host, hosts()),
                        tokens.all());
        final Admission admission = admission(host, next);
        file.write(next);
        return admission;
    }

    private boolean hasHadLeader() {
        return (node.hasState() || hadData) && !restoration.hasOldKeys();
    }

    /** Moves what was decided without a leader into the cluster. */
    synchronized void publish() throws IOException {
        if (file.exists() && restoration.hasOldKeys()) {
            node.withLeader(this::takeOverRestored);
            restoration.onKeysReplaced();
            file.delete();
        } else if (file.exists()) {
            node.withLeader(
                    (leader, documents) -> {
                        final KeyPlan keys =
                                new KeyPlan(store(file.read(), leader, documents).result());
                        keys.revoke(FIRST_KEY);
                        keys.orders().forEach(leader.keys()::change);
                        return keys;
                    });
            file.delete();
        }
    }

    private KeyPlan takeOverRestored(final AdminClient leader, final TenantDocuments documents)
            throws IOException {
        final Founding founding = file.read();
        Restoration.reset(leader, documents);
        // A backup in a directory does not tell the command its domain.
        final String domain =
                founding.domain().equals(JoinMessages.DEFAULT_DOMAIN) ? "" : founding.domain();
        final KeyPlan keys =
                store(
                        new Founding(
                                domain,
                                founding.servesPublic(),
                                founding.hosts(),
                                founding.tokens()),
                        leader,
                        documents);
        leader.keys().change(KeyOrder.require(true));
        for (final KeyOrder order :
                Restoration.revocations(leader.keys().list().list(), founding.hosts())) {
            leader.keys().change(order);
            node.log().accept("revoked the key " + order.name() + " of the backup");
        }
        return keys;
    }

    private static KeyPlan store(
            final Founding founding, final AdminClient leader, final TenantDocuments documents)
            throws IOException {
        final KeyPlan keys = plan(leader.keys().list().list(), founding);
        documents.change(
                NameText.CLUSTER_TENANT,
                ClusterProfile.SECTION,
                section -> {
                    // A single node may lead before the first request of its host arrives.
                    final ClusterProfile stored = ClusterProfile.in(section);
                    final String kept =
                            stored.domain().isEmpty()
                                    ? JoinMessages.DEFAULT_DOMAIN
                                    : stored.domain();
                    final ClusterProfile next =
                            new ClusterProfile(
                                    founding.domain().isEmpty() ? kept : founding.domain(),
                                    founding.servesPublic() || stored.servesPublic());
                    next.writeTo(section);
                    return next.equals(stored)
                            ? null
                            : next.domain().equals(stored.domain()) ? "serve-public" : "set-domain";
                });

        documents.change(
                NameText.CLUSTER_TENANT,
                TokenLedger.SECTION,
                section -> {
                    for (final StoredToken token : founding.tokens()) {
                        new TokenLedger(section, Instant.now()).add(token);
                    }
                    return founding.tokens().isEmpty()
                            ? null
                            : "create-token:"
                                    + founding.tokens().stream()
                                            .map(StoredToken::id)
                                            .limit(NOTED_TOKENS)
                                            .collect(Collectors.joining(":"));
                });
        keys.orders().forEach(leader.keys()::change);
        return keys;
    }

    private static KeyPlan plan(final AccessList list, final Founding founding)
            throws ControlException {
        final KeyPlan keys = new KeyPlan(list);
        for (final Applicant host : founding.hosts()) {
            (host.has(HostRole.NODE) ? keys.reclaim(host) : keys)
                    .admit(host, !host.replaces().isEmpty());
        }
        return keys;
    }

    /**
     * Admits a host, or with {@code isCheck} only tells whether that would succeed.
     *
     * @param grown the hosts of the nodes that a single node is to have, or none.
     */
    synchronized Admission join(
            final Application request, final List<String> grown, final boolean isCheck)
            throws IOException {
        if (file.exists() && !hasHadLeader()) {
            return joinWithoutLeader(request, isCheck);
        }
        if (!node.hasState()) {
            throw new ControlException(
                    ControlException.BUSY, "it has not caught up with the cluster yet");
        }
        publish();
        node.requireRevocations();
        // A stranger must not be able to make the node open sessions. The host asks the others if
        // this one lags.
        final String digest = node.digest(NameText.CLUSTER_TENANT);
        final ObjectNode document =
                digest.isEmpty()
                        ? Json.object()
                        : Json.objectOf(node.file(NameText.CLUSTER_TENANT, digest));
        new TokenLedger(document.withObjectProperty(TokenLedger.SECTION), Instant.now())
                .check(request.secret(), request.host());
        return node.withLeader(
                (leader, documents) -> join(request, grown, isCheck, leader, documents));
    }

    private Admission joinWithoutLeader(final Application request, final boolean isCheck)
            throws IOException {
        final Applicant host = request.host();
        final TokenLedger tokens = file.tokens();
        tokens.spend(request.secret(), host);
        if (!host.replaces().isEmpty()) {
            throw refusal(
                    "the cluster has not started yet: repeat 'berth init' with the right --hosts instead");
        }
        if (host.has(HostRole.NODE)) {
            memberOf(host);
        }
        final Founding next =
                new Founding(
                        file.read().domain(),
                        file.read().servesPublic(),
                        file.hostsWith(host, hosts()),
                        tokens.all());
        final Admission admission = admission(host, next);
        if (isCheck) {
            return admission;
        }
        file.write(next);
        return withSecrets(host, admission, "");
    }

    private Admission join(
            final Application request,
            final List<String> grown,
            final boolean isCheck,
            final AdminClient leader,
            final TenantDocuments documents)
            throws IOException {
        final Applicant host = request.host();
        final StoredToken token =
                new TokenLedger(
                                documents.read(NameText.CLUSTER_TENANT, TokenLedger.SECTION),
                                Instant.now())
                        .check(request.secret(), host);
        final AccessList list = leader.keys().list().list();
        final boolean grows = growth.isAsked(grown);
        final MemberEndpoints replaced =
                host.has(HostRole.NODE) && !grows ? replacedBy(host, list) : null;
        final KeyPlan keys = new KeyPlan(list).admit(host, replaced != null);
        final List<String> nodes = new ArrayList<>(grows ? growth.check(host, grown) : nodes());
        if (replaced != null) {
            new NodeMoves(node).check(replaced.id(), host.address(), host.key(HostRole.NODE));
            nodes.set(
                    nodes.indexOf(replaced.ingress()),
                    host.address() + ':' + MemberEndpoints.port(replaced.ingress()));
        }
        final Admission admission =
                admission(
                        host,
                        nodes,
                        grows ? grown.subList(1, grown.size()) : List.of(),
                        ClusterProfile.read(documents),
                        keys);
        if (isCheck) {
            return admission;
        }
        if (grows) {
            growth.claim(host, grown);
        }
        documents.change(
                NameText.CLUSTER_TENANT,
                TokenLedger.SECTION,
                section -> new TokenLedger(section, Instant.now()).spend(request.secret(), host));
        for (final Grant grant : host.grants()) {
            if (token.keySeconds() > 0 && list.find(grant.key()) == null) {
                KeyExpiries.set(
                        documents,
                        grant.name(),
                        grant.key(),
                        Instant.now()
                                .plusSeconds(token.keySeconds())
                                .truncatedTo(ChronoUnit.SECONDS));
            }
        }
        keys.orders().forEach(leader.keys()::change);
        return withSecrets(
                host,
                admission,
                replaced == null
                        ? ""
                        : new NodeMoves(node)
                                .replace(replaced.id(), host.address(), host.key(HostRole.NODE)));
    }

    /** Returns the member whose place a node takes, or null if the place is already its own. */
    private MemberEndpoints replacedBy(final Applicant host, final AccessList list)
            throws ControlException {
        final MemberEndpoints member = memberOf(host);
        final Grant enrolled = list.current("node#" + member.id());
        final boolean isOwn =
                enrolled == null
                        ? host.replaces().isEmpty()
                        : enrolled.key().equals(host.key(HostRole.NODE));
        if (isOwn && MemberEndpoints.host(member.ingress()).equals(host.address())) {
            return null;
        }
        if (host.replaces().isEmpty()) {
            throw refusal(
                    "the cluster already has a node at %s: if its host is dead, add --replace %<s"
                            .formatted(host.address()));
        }
        return member;
    }

    /** After an interrupted replacement, the member already has the new host's address. */
    private MemberEndpoints memberOf(final Applicant host) throws ControlException {
        final List<MemberEndpoints> found =
                node.configuration().members().stream()
                        .filter(
                                member ->
                                        List.of(host.address(), host.replaces())
                                                .contains(MemberEndpoints.host(member.ingress())))
                        .toList();
        if (found.size() > 1) {
            throw refusal(
                    "%s is the address of another node: choose a host that has none"
                            .formatted(host.address()));
        }
        if (found.isEmpty()) {
            throw refusal(
                    "%s is none of the nodes %s: name a dead one with --replace, add nodes to a single one with --hosts, or join with --roles worker,front-end"
                            .formatted(
                                    host.replaces().isEmpty() ? host.address() : host.replaces(),
                                    hosts()));
        }
        return found.get(0);
    }

    private List<String> nodes() {
        return IngressEndpoints.addresses(node.configuration().ingress());
    }

    private List<String> hosts() {
        return nodes().stream().map(MemberEndpoints::host).toList();
    }

    private Admission admission(final Applicant host, final Founding founding) throws IOException {
        final List<String> missing = new ArrayList<>(hosts());
        founding.hosts().stream()
                .filter(one -> one.has(HostRole.NODE))
                .forEach(one -> missing.remove(one.address()));
        return admission(
                host, nodes(), missing, founding.profile(), plan(AccessList.OPEN, founding));
    }

    private Admission admission(
            final Applicant host,
            final List<String> nodes,
            final List<String> missing,
            final ClusterProfile profile,
            final KeyPlan keys)
            throws IOException {
        final LinkSettings links = node.configuration().access().tls().links();
        return new Admission(
                nodes,
                missing,
                PemFile.format(node.masterKey().get().trusted()),
                profile.domain(),
                host.has(HostRole.FRONT_END) ? host.address() : keys.frontEnd(connectedFrontEnds()),
                "",
                "",
                links.modeName(),
                links.except().toString(),
                profile.servesPublic(),
                restoration.id(),
                "");
    }

    /** Returns the names of their keys, or none if no leader tells. */
    private Set<String> connectedFrontEnds() {
        try {
            return !node.hasState()
                    ? Set.of()
                    : new AccessClient(
                                    new AnyNode(
                                            node.configuration().ingress(),
                                            node.context().access()::identity))
                            .await(Duration.ZERO, all -> true).stream()
                                    .filter(FrontEndState::connected)
                                    .map(FrontEndState::name)
                                    .collect(Collectors.toSet());
        } catch (final IOException unknown) {
            return Set.of();
        }
    }

    private Admission withSecrets(
            final Applicant host, final Admission open, final String replacement)
            throws IOException {
        node.log().accept("%s has joined as %s".formatted(host.address(), host.keys().keySet()));
        return new Admission(
                open.nodes(),
                open.missing(),
                open.authority(),
                open.domain(),
                open.frontEnd(),
                host.has(HostRole.NODE) ? node.masterKey().get().text() : "",
                replacement,
                open.links(),
                open.exceptions(),
                open.servesPublic(),
                open.restore(),
                node.configuration().metrics().token().read());
    }

    private static ControlException refusal(final String reason) {
        return new ControlException(ControlException.REFUSED, reason);
    }
}
