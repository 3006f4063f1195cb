package io.berth.worker.transport;

import io.berth.schemas.payload.RunDecoder;
import io.berth.wire.Identity;
import io.berth.wire.KeyFile;
import io.berth.wire.PlacementMac;
import io.berth.wire.PublicKey;
import io.berth.worker.protocol.PlacementVerifier;
import java.util.List;
import org.agrona.collections.Long2ObjectHashMap;

/** Checks certificates with the keys of one worker (rule 39). One thread. */
public final class KeyVerifier implements PlacementVerifier {
    private final KeyFile keys;
    private final String workerName;

    private final PlacementMac mac = new PlacementMac();
    private final byte[] certificate = new byte[PlacementMac.MAC_LENGTH];

    /** Replaced, never changed. */
    private volatile Long2ObjectHashMap<Agreed> agreed = new Long2ObjectHashMap<>();

    private record Agreed(PublicKey own, PublicKey node, byte[] key) {}

    public KeyVerifier(final KeyFile keys, final String workerName) {
        this.keys = keys;
        this.workerName = workerName;
    }

    /**
     * Agrees on a key with each of the nodes, and forgets those of other nodes. What was agreed
     * with an earlier pair of this worker stays: placements under way have it.
     */
    void agree(final Identity own, final List<PublicKey> nodes) {
        final Long2ObjectHashMap<Agreed> next = new Long2ObjectHashMap<>(agreed);
        next.values().removeIf(known -> !nodes.contains(known.node));
        for (final PublicKey node : nodes) {
            if (next.values().stream()
                    .noneMatch(
                            known ->
                                    known.node.equals(node) && known.own.equals(own.publicKey()))) {
                final KeyFile.Entry key = own.agree(node, workerName);
                next.put(key.keyId(), new Agreed(own.publicKey(), node, key.key()));
            }
        }
        agreed = next;
    }

    /** From any thread. Null: this worker has no such key. */
    public byte[] key(final long keyId) {
        final Agreed ofPair = agreed.get(keyId);
        return ofPair == null ? keys.key(workerName, keyId) : ofPair.key;
    }

    @Override
    public boolean verify(final RunDecoder run) {
        run.getMac(certificate, 0, certificate.length);
        final byte[] key = key(run.keyId());
        return key != null
                && mac.verify(
                        key,
                        run.cellEpoch(),
                        run.workerId(),
                        run.incarnation(),
                        run.sandboxId(),
                        run.sandboxSlot(),
                        run.token(),
                        run.invocationId(),
                        run.clientId(),
                        run.functionVersion(),
                        run.timeoutNs(),
                        run.payloadLength(),
                        certificate);
    }
}
