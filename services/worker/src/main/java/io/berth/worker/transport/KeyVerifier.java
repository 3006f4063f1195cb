package io.berth.worker.transport;

import io.berth.schemas.payload.RunDecoder;
import io.berth.wire.Identity;
import io.berth.wire.KeyFile;
import io.berth.wire.PlacementMac;
import io.berth.wire.PublicKey;
import io.berth.worker.protocol.PlacementVerifier;
import java.util.List;
import org.agrona.collections.Long2ObjectHashMap;

/** Verifies the MAC of each placement with this worker's keys (rule 39). Single-threaded. */
public final class KeyVerifier implements PlacementVerifier {
    private final KeyFile keys;
    private final String workerName;

    private final PlacementMac mac = new PlacementMac();
    private final byte[] certificate = new byte[PlacementMac.MAC_LENGTH];

    /** The keys agreed with the nodes, by key ID. The map is copied on write. */
    private volatile Long2ObjectHashMap<Agreed> agreed = new Long2ObjectHashMap<>();

    private record Agreed(PublicKey own, PublicKey node, byte[] key) {}

    public KeyVerifier(final KeyFile keys, final String workerName) {
        this.keys = keys;
        this.workerName = workerName;
    }

    /**
     * Derives a shared key with each given node, and drops the keys of other nodes. Keys derived
     * from this worker's earlier key pairs stay, because placements in flight are signed with them.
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

    /** Returns the key with this ID, or null if this worker has none. Thread safe. */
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
