package io.berth.worker.transport;

import io.berth.schemas.payload.RunDecoder;
import io.berth.wire.Identity;
import io.berth.wire.KeyFile;
import io.berth.wire.PlacementMac;
import io.berth.wire.PublicKey;
import io.berth.worker.protocol.PlacementVerifier;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.agrona.collections.Long2ObjectHashMap;
import org.agrona.concurrent.NanoClock;

/** Verifies the MAC of each placement with this worker's keys (rule 39). Single-threaded. */
public final class KeyVerifier implements PlacementVerifier {
    /**
     * Placements that the leader has signed just before its key was replaced are still on their
     * way.
     */
    private static final long GRACE_NS = TimeUnit.SECONDS.toNanos(10);

    private final KeyFile keys;
    private final String workerName;
    private final NanoClock clock;

    private final PlacementMac mac = new PlacementMac();
    private final byte[] certificate = new byte[PlacementMac.MAC_LENGTH];

    /** The keys agreed with the nodes, by key ID. The map is copied on write. */
    private volatile Long2ObjectHashMap<Agreed> agreed = new Long2ObjectHashMap<>();

    /** {@code droppedNs} is null while the node has that key. */
    private record Agreed(PublicKey own, PublicKey node, byte[] key, Long droppedNs) {
        boolean isOver(final NanoClock clock) {
            return droppedNs != null && clock.nanoTime() - droppedNs > GRACE_NS;
        }
    }

    public KeyVerifier(final KeyFile keys, final String workerName) {
        this(keys, workerName, System::nanoTime);
    }

    KeyVerifier(final KeyFile keys, final String workerName, final NanoClock clock) {
        this.clock = clock;
        this.keys = keys;
        this.workerName = workerName;
    }

    /**
     * Derives a shared key with each given node, and soon drops the keys of other nodes. Keys
     * derived from this worker's earlier key pairs stay, because placements in flight are signed
     * with them.
     */
    void agree(final Identity own, final List<PublicKey> nodes) {
        final Long2ObjectHashMap<Agreed> next = new Long2ObjectHashMap<>(agreed);
        next.values().removeIf(known -> known.isOver(clock));
        next.replaceAll(
                (id, known) ->
                        new Agreed(
                                known.own,
                                known.node,
                                known.key,
                                nodes.contains(known.node)
                                        ? null
                                        : Objects.requireNonNullElse(
                                                known.droppedNs, clock.nanoTime())));
        for (final PublicKey node : nodes) {
            if (next.values().stream()
                    .noneMatch(
                            known ->
                                    known.node.equals(node) && known.own.equals(own.publicKey()))) {
                final KeyFile.Entry key = own.agree(node, workerName);
                next.put(key.keyId(), new Agreed(own.publicKey(), node, key.key(), null));
            }
        }
        agreed = next;
    }

    /** Returns the key with this ID, or null if this worker has none. Thread safe. */
    public byte[] key(final long keyId) {
        final Agreed ofPair = agreed.get(keyId);
        return ofPair == null || ofPair.isOver(clock) ? keys.key(workerName, keyId) : ofPair.key;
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
