package io.berth.cluster;

import io.berth.placement.StateMachine;
import io.berth.schemas.protocol.KeyRole;
import io.berth.schemas.protocol.MessageHeaderEncoder;
import io.berth.schemas.protocol.NodeKeysEncoder;
import io.berth.wire.Grant;
import io.berth.wire.Identity;
import io.berth.wire.KeyFile;
import io.berth.wire.PublicKey;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.agrona.collections.Long2ObjectHashMap;

/**
 * The keys that this node derived by key agreement with logged-in workers (rule 39). They differ
 * between nodes and are not replicated. Runs on the service's thread.
 */
final class AgreedKeys {
    private static final int MAX_NODES = 12;

    private final AccessView view;
    private final StateMachine heart;
    private final EgressPublisher publisher;
    private final Long2ObjectHashMap<KeyFile.Entry> bySession = new Long2ObjectHashMap<>();

    /** The worker of each session, and the key of this node when they agreed. */
    private final Long2ObjectHashMap<Pair> pairs = new Long2ObjectHashMap<>();

    /** Each worker's latest key, for resending a placement while the worker has no session. */
    private final Map<String, KeyFile.Entry> lastByName = new HashMap<>();

    private record Pair(Grant worker, PublicKey own) {}

    AgreedKeys(final AccessView view, final StateMachine heart, final EgressPublisher publisher) {
        this.view = view;
        this.heart = heart;
        this.publisher = publisher;
    }

    void onSessionOpen(final long sessionId, final Grant worker) {
        try {
            final Identity own = view.identityToAgree();
            final KeyFile.Entry key = own.agree(worker.key(), worker.name());
            pairs.put(sessionId, new Pair(worker, own.publicKey()));
            bySession.put(sessionId, key);
            lastByName.put(worker.name(), key);
        } catch (final IllegalArgumentException ignored) {
            // The public key is invalid. The worker will learn that the nodes have no key for it.
        }
    }

    void onSessionClose(final long sessionId) {
        pairs.remove(sessionId);
        final KeyFile.Entry key = bySession.remove(sessionId);
        if (key != null && view.list().current(key.workerName()) == null) {
            lastByName.remove(key.workerName());
        }
    }

    boolean has(final long sessionId) {
        return bySession.containsKey(sessionId);
    }

    /**
     * Returns the worker's key, or null if it has not logged in. The lookup prefers the session,
     * because two processes may share a name during a key rotation.
     */
    KeyFile.Entry of(final long workerId, final String workerName) {
        if (lastByName.isEmpty()) {
            return null;
        }
        final long sessionId = heart.sessionOfWorker(workerId);
        return sessionId < 0 ? lastByName.get(workerName) : bySession.get(sessionId);
    }

    /** Sends the nodes' keys to all workers, so that they know a future leader's key in advance. */
    void tellAll() {
        if (pairs.isEmpty()) {
            return;
        }
        final PublicKey own = view.identityToAgree().publicKey();
        for (final long sessionId : List.copyOf(pairs.keySet())) {
            final Pair pair = pairs.get(sessionId);
            // A rotation has replaced this node's key, and the worker is about to drop the former.
            if (!pair.own.equals(own)) {
                onSessionOpen(sessionId, pair.worker);
            }
            tell(sessionId, own);
        }
    }

    /** Sends a worker the nodes' public keys, including this node's even if not yet enrolled. */
    void tell(final long sessionId) {
        if (has(sessionId)) {
            tell(sessionId, view.identityToAgree().publicKey());
        }
    }

    private void tell(final long sessionId, final PublicKey own) {
        final List<PublicKey> nodes =
                Stream.concat(
                                Stream.of(own),
                                view.list().grants().stream()
                                        .filter(grant -> grant.role() == KeyRole.NODE)
                                        .map(Grant::key))
                        .distinct()
                        .limit(MAX_NODES)
                        .toList();
        publisher.tell(
                sessionId,
                buffer -> {
                    final NodeKeysEncoder message =
                            new NodeKeysEncoder()
                                    .wrapAndApplyHeader(buffer, 0, new MessageHeaderEncoder());
                    final NodeKeysEncoder.NodesEncoder to = message.nodesCount(nodes.size());
                    nodes.forEach(key -> to.next().key(key.toString()));
                    return message.limit();
                });
    }
}
