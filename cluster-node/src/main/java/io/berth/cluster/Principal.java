package io.berth.cluster;

import io.berth.wire.PublicKey;
import io.berth.wire.SessionCredentials;
import java.nio.ByteBuffer;

/**
 * What the log says of a session that has logged in. Nothing in it is secret.
 *
 * @param ticketHash by which a new leader knows the session's peer.
 * @param nodeId of the member that the peer has proven to be, or {@link #NO_NODE}.
 */
public record Principal(PublicKey key, byte[] ticketHash, int nodeId) {
    /** The peer is no member of the cluster. */
    public static final int NO_NODE = -1;

    /** Tells it from the principal of an authenticator that Aeron's properties name. */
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

    /** Null where the session has no key. */
    static Principal decode(final byte[] encoded) {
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
