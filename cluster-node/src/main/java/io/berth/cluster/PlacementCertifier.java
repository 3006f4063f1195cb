package io.berth.cluster;

import io.berth.placement.message.ClientMessages.Placed;
import io.berth.schemas.protocol.KeyFinding;
import io.berth.wire.KeyFile;
import io.berth.wire.PlacementMac;
import java.util.Arrays;
import java.util.Map;

/**
 * Signs placements with the key agreed with the worker, or else with the worker's newest shared key
 * (rule 39). Keys are not replicated and affect no digest. Not thread-safe.
 */
public final class PlacementCertifier {
    /** The length of a certificate, in bytes. */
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
     * Computes a placement's certificate into {@link #mac()} and returns the signing key's id.
     * Without a key it returns 0 and zeroes the certificate, which every worker rejects.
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

    /** Returns the key that signs this worker's placements, or null if there is none. */
    KeyFile.Entry keyOf(final long workerId, final String workerName) {
        final KeyFile.Entry ofPair = agreed == null ? null : agreed.of(workerId, workerName);
        return ofPair == null ? keys.newest(workerName) : ofPair;
    }

    /** Checks the worker's proofs, indexed by key id, against its newest shared key. */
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

    /** Returns the latest certificate. The next {@link #certify} overwrites the array. */
    public byte[] mac() {
        return mac;
    }
}
