package io.berth.cluster;

import io.berth.placement.StateMachine;
import io.berth.schemas.protocol.KeyRole;
import io.berth.schemas.protocol.MessageHeaderEncoder;
import io.berth.schemas.protocol.NodeKeysEncoder;
import io.berth.wire.Grant;
import io.berth.wire.KeyFile;
import io.berth.wire.PublicKey;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.agrona.collections.Long2ObjectHashMap;

/**
 * The keys that this node has agreed on with workers that logged in (rule 39). They differ from
 * node to node and are no part of the state. One thread, the service's.
 */
final class AgreedKeys {
    private static final int MAX_NODES = 12;

    private final AccessView view;
    private final StateMachine heart;
    private final EgressPublisher publisher;
    private final Long2ObjectHashMap<KeyFile.Entry> bySession = new Long2ObjectHashMap<>();

    /** For a placement that is told again while its worker has no session. */
    private final Map<String, KeyFile.Entry> lastByName = new HashMap<>();

    AgreedKeys(final AccessView view, final StateMachine heart, final EgressPublisher publisher) {
        this.view = view;
        this.heart = heart;
        this.publisher = publisher;
    }

    void onSessionOpen(final long sessionId, final Grant worker) {
        try {
            final KeyFile.Entry key = view.identityToAgree().agree(worker.key(), worker.name());
            bySession.put(sessionId, key);
            lastByName.put(worker.name(), key);
        } catch (final IllegalArgumentException ignored) {
            // A key of no pair: the worker is told that the nodes have no key for it.
        }
    }

    void onSessionClose(final long sessionId) {
        final KeyFile.Entry key = bySession.remove(sessionId);
        if (key != null && view.list().current(key.workerName()) == null) {
            lastByName.remove(key.workerName());
        }
    }

    boolean has(final long sessionId) {
        return bySession.containsKey(sessionId);
    }

    /**
     * By the worker's session: while a key is rotated, two processes may have one name. Null: it
     * has not logged in.
     */
    KeyFile.Entry of(final long workerId, final String workerName) {
        if (lastByName.isEmpty()) {
            return null;
        }
        final long sessionId = heart.sessionOfWorker(workerId);
        return sessionId < 0 ? lastByName.get(workerName) : bySession.get(sessionId);
    }

    /** Before there is a new leader, workers know its key. */
    void tellAll() {
        bySession.keySet().forEach(this::tell);
    }

    /** Tells a worker the public keys of the nodes; this one may not have enrolled yet. */
    void tell(final long sessionId) {
        if (!has(sessionId)) {
            return;
        }
        final List<PublicKey> nodes =
                Stream.concat(
                                Stream.of(view.identityToAgree().publicKey()),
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
