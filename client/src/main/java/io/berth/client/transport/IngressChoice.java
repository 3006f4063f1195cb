package io.berth.client.transport;

import io.aeron.ChannelUri;
import io.aeron.cluster.client.AeronCluster;
import io.berth.config.IngressEndpoints;
import io.berth.config.KnownNodes;
import io.berth.transport.AeronMember;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Chooses the nodes for each connection attempt, and learns their addresses from sessions.
 * Single-threaded.
 */
final class IngressChoice {
    /**
     * One attempt in this many uses the configured list, to which a restore may have returned the
     * cluster.
     */
    private static final int CONFIGURED_EVERY = 4;

    private final KnownNodes known;
    private String configured;
    private boolean usesConfigured;

    IngressChoice(final String ingress) {
        AeronMember.Component.SESSION.lookUpMembers();
        known = KnownNodes.of(ingress);
        configured = known.configured();
    }

    /**
     * Varies the nodes of each attempt. Aeron always picks the same reachable node and waits only
     * for it, and a node that is partitioned from the others is reachable but never responds.
     */
    String ofAttempt(final int unanswered) {
        final String current = known.current();
        if (current.equals(known.configured())) {
            usesConfigured = true;
            return IngressEndpoints.ofTurn(configured, unanswered);
        }
        final int detours = unanswered / CONFIGURED_EVERY;
        usesConfigured = unanswered % CONFIGURED_EVERY == CONFIGURED_EVERY - 1;
        return usesConfigured
                ? IngressEndpoints.ofTurn(configured, detours)
                : IngressEndpoints.ofTurn(current, unanswered - detours);
    }

    /** Corrects the list, which had the leader's address under another ID. */
    void onWrongId(final AeronCluster session) {
        final String corrected =
                IngressEndpoints.identified(
                        usesConfigured ? configured : known.current(),
                        leaderOf(session),
                        session.leaderMemberId());
        if (usesConfigured) {
            configured = corrected;
        } else {
            known.learn(corrected);
        }
    }

    void onConnected(final AeronCluster session) {
        final String leader = leaderOf(session);
        if (IngressEndpoints.addresses(known.current()).contains(leader)) {
            return;
        }
        final boolean isRedirected =
                !IngressEndpoints.addresses(session.context().ingressEndpoints()).contains(leader);
        known.learn(isRedirected ? ofRedirect(session) : known.configured());
    }

    void onNewLeader(final String ingress) {
        known.learn(ingress);
    }

    /** Aeron keeps the list of a redirect to itself. */
    private static String ofRedirect(final AeronCluster session) {
        final Map<Object, Object> all = new TreeMap<>();
        ((Map<?, ?>) AeronMember.NODES_BY_ID.read(session))
                .forEach((id, member) -> all.put(id, AeronMember.NODE_ENDPOINT.read(member)));
        all.put(session.leaderMemberId(), leaderOf(session));
        return all.keySet().stream()
                .map(id -> id + "=" + all.get(id))
                .collect(Collectors.joining(","));
    }

    private static String leaderOf(final AeronCluster session) {
        return ChannelUri.parse(session.ingressPublication().channel()).get("endpoint");
    }
}
