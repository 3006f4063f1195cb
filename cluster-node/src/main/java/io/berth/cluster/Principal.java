package io.berth.cluster;

import io.berth.wire.PublicKey;
import io.berth.wire.SessionCredentials;
import java.nio.ByteBuffer;

/**
 * The identity of a logged-in session, as recorded in the Raft log. It contains no secret.
 *
 * @param ticketHash the hash by which a new leader recognises the session's peer.
 * @param nodeId the member id that the peer has proven, or {@link #NO_NODE}.
 */
public record Principal(PublicKey key, byte[] ticketHash, int nodeId) {
    /** The node id of a peer that is not a cluster member. */
    public static final int NO_NODE = -1;

    /** A magic number that distinguishes this encoding from a custom authenticator's. */
    private static final int MARK = 0xBE27_0001;

    private static final int LENGTH =
            2 * Integer.BYTES + PublicKey.LENGTH + SessionCredentials.HASH_LENGTH;

    public byte[] encode() {
        return ByteBuffer.allocate(LENGTH)
                .putInt(MARK)
                .put(key.bytes())
                .put(ticketHash)
                .putInt(nodeId)
                .array();
    }

    /** Returns the decoded principal, or null if the session has no key. */
    public static Principal decode(final byte[] encoded) {
        final ByteBuffer bytes = ByteBuffer.wrap(encoded);
        if (encoded.length != LENGTH || bytes.getInt() != MARK) {
            return null;
        }
        final byte[] key = new byte[PublicKey.LENGTH];
        final byte[] hash = new byte[SessionCredentials.HASH_LENGTH];
        bytes.get(key).get(hash);
        return new Principal(PublicKey.of(key), hash, bytes.getInt());
    }
}
