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
    private final Long2ObjectHashMap<Agreed> agreed = new Long2ObjectHashMap<>();
    private final PlacementMac mac = new PlacementMac();
    private final byte[] certificate = new byte[PlacementMac.MAC_LENGTH];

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
        agreed.values().removeIf(known -> !nodes.contains(known.node));
        for (final PublicKey node : nodes) {
            if (agreed.values().stream()
                    .noneMatch(
                            known ->
                                    known.node.equals(node) && known.own.equals(own.publicKey()))) {
                final KeyFile.Entry key = own.agree(node, workerName);
                agreed.put(key.keyId(), new Agreed(own.publicKey(), node, key.key()));
            }
        }
    }

    @Override
    public boolean verify(final RunDecoder run) {
        run.getMac(certificate, 0, certificate.length);
        final Agreed ofPair = agreed.get(run.keyId());
        final byte[] key = ofPair == null ? keys.key(workerName, run.keyId()) : ofPair.key;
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
