package io.berth.cluster;

import io.berth.placement.message.ClientMessages.Placed;
import io.berth.schemas.protocol.KeyFinding;
import io.berth.wire.KeyFile;
import io.berth.wire.PlacementMac;
import java.util.Arrays;
import java.util.Map;

/**
 * Certifies placements with the key that was agreed with their worker, else with its newest shared
 * one (rule 39). Keys are no part of the state: nothing here reaches a digest. Not thread safe.
 */
public final class PlacementCertifier {
    /** Bytes of a certificate. */
    public static final int MAC_LENGTH = 16;

    private final KeyFile keys;
    private final PlacementMac placementMac = new PlacementMac();
    private final byte[] mac = new byte[MAC_LENGTH];
    private AgreedKeys agreed;

    public PlacementCertifier(final KeyFile keys) {
        this.keys = keys;
    }

    void prefer(final AgreedKeys agreedKeys) {
        agreed = agreedKeys;
    }

    boolean hasAgreed(final long sessionId) {
        return agreed != null && agreed.has(sessionId);
    }

    /**
     * Makes the certificate of a placement, to be read from {@link #mac()}.
     *
     * @return id of the key that made it, or 0 where there is no key for the worker: the
     *     certificate is then all zeroes, which every worker refuses.
     */
    public long certify(final Placed placed) {
        final KeyFile.Entry newest = keyOf(placed.workerId, placed.workerName);
        if (newest == null) {
            Arrays.fill(mac, (byte) 0);
            return 0;
        }
        placementMac.compute(
                newest.key(),
                placed.cellEpoch,
                placed.workerId,
                placed.incarnation,
                placed.sandboxId,
                placed.sandboxSlot,
                placed.token,
                placed.invocationId,
                placed.clientId,
                Integer.toUnsignedLong(placed.functionVersion),
                placed.timeoutNs,
                placed.payloadLength,
                mac);
        return newest.keyId();
    }

    /** Null: there is none for this worker. */
    KeyFile.Entry keyOf(final long workerId, final String workerName) {
        final KeyFile.Entry ofPair = agreed == null ? null : agreed.of(workerId, workerName);
        return ofPair == null ? keys.newest(workerName) : ofPair;
    }

    /**
     * @param proofs what a worker has made with its keys, by their ids.
     * @return whether it has the key that its placements are certified with.
     */
    KeyFinding find(final String workerName, final long nonce, final Map<Long, byte[]> proofs) {
        final KeyFile.Entry newest = keys.newest(workerName);
        if (newest == null) {
            return KeyFinding.MISSING;
        }
        final byte[] proof = proofs.get(newest.keyId());
        return proof != null && placementMac.isProof(newest.key(), nonce, proof)
                ? KeyFinding.SAME
                : KeyFinding.DIFFERENT;
    }

    /**
     * @return the certificate made last; overwritten by the next one.
     */
    public byte[] mac() {
        return mac;
    }
}
