package io.berth.wire;

import io.berth.storage.Sha256;
import java.nio.ByteOrder;
import java.security.DigestException;
import java.security.MessageDigest;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * The certificate of a placement (rule 39): the first 16 bytes of an HMAC-SHA256 over 76
 * little-endian bytes; see "MAC" in docs/internals/protocol/worker.md. Nodes compute it and workers
 * verify it; the key is never sent. Allocation-free and not thread-safe.
 *
 * <p>HMAC (RFC 2104) is implemented here on the JDK's digest because {@code javax.crypto.Mac}
 * allocates on every call and every change of key, and nearly every placement changes the key.
 */
public final class PlacementMac {
    /** The length of a certificate in bytes. */
    public static final int MAC_LENGTH = 16;

    /** The length of a key in bytes. */
    public static final int KEY_LENGTH = 32;

    /** The number of bytes that the MAC covers. */
    public static final int MESSAGE_LENGTH = 76;

    private static final int HASH_LENGTH = 32;
    private static final int HASH_BLOCK_LENGTH = 64;
    private static final byte INNER_PAD = 0x36;
    private static final byte OUTER_PAD = 0x5c;

    private final MessageDigest sha256 = Sha256.start();
    private final byte[] message = new byte[MESSAGE_LENGTH];
    private final UnsafeBuffer messageBuffer = new UnsafeBuffer(message);
    private final byte[] pad = new byte[HASH_BLOCK_LENGTH];
    private final byte[] hash = new byte[HASH_LENGTH];
    private final byte[] expected = new byte[MAC_LENGTH];

    /**
     * Computes the certificate of a placement. {@code cellEpoch}, {@code sandboxSlot} and {@code
     * functionVersion} are unsigned 32-bit values.
     *
     * @param key {@link #KEY_LENGTH} bytes.
     * @param mac16 receives {@link #MAC_LENGTH} bytes.
     */
    public void compute(
            final byte[] key,
            final long cellEpoch,
            final long workerId,
            final long incarnation,
            final long sandboxId,
            final int sandboxSlot,
            final long token,
            final long invocationId,
            final long clientId,
            final long functionVersion,
            final long timeoutNs,
            final long payloadLength,
            final byte[] mac16) {
        messageBuffer.putInt(0, (int) cellEpoch, ByteOrder.LITTLE_ENDIAN);
        messageBuffer.putLong(4, workerId, ByteOrder.LITTLE_ENDIAN);
        messageBuffer.putLong(12, incarnation, ByteOrder.LITTLE_ENDIAN);
        messageBuffer.putLong(20, sandboxId, ByteOrder.LITTLE_ENDIAN);
        messageBuffer.putInt(28, sandboxSlot, ByteOrder.LITTLE_ENDIAN);
        messageBuffer.putLong(32, token, ByteOrder.LITTLE_ENDIAN);
        messageBuffer.putLong(40, invocationId, ByteOrder.LITTLE_ENDIAN);
        messageBuffer.putLong(48, clientId, ByteOrder.LITTLE_ENDIAN);
        messageBuffer.putInt(56, (int) functionVersion, ByteOrder.LITTLE_ENDIAN);
        messageBuffer.putLong(60, timeoutNs, ByteOrder.LITTLE_ENDIAN);
        messageBuffer.putLong(68, payloadLength, ByteOrder.LITTLE_ENDIAN);
        hmac(key);
        System.arraycopy(hash, 0, mac16, 0, MAC_LENGTH);
    }

    /** Whether {@code mac16} is the certificate of these values. Compares in constant time. */
    public boolean verify(
            final byte[] key,
            final long cellEpoch,
            final long workerId,
            final long incarnation,
            final long sandboxId,
            final int sandboxSlot,
            final long token,
            final long invocationId,
            final long clientId,
            final long functionVersion,
            final long timeoutNs,
            final long payloadLength,
            final byte[] mac16) {
        compute(
                key,
                cellEpoch,
                workerId,
                incarnation,
                sandboxId,
                sandboxSlot,
                token,
                invocationId,
                clientId,
                functionVersion,
                timeoutNs,
                payloadLength,
                expected);
        int difference = mac16.length ^ MAC_LENGTH;
        for (int i = 0; i < MAC_LENGTH && i < mac16.length; i++) {
            difference |= expected[i] ^ mac16[i];
        }
        return difference == 0;
    }

    /**
     * Computes a worker's proof to the leader that it holds a key. The proof is the certificate of
     * a placement for worker id 0, which no worker accepts.
     *
     * @param nonce must be new for each proof.
     * @param mac16 receives {@link #MAC_LENGTH} bytes.
     */
    public void prove(final byte[] key, final long nonce, final byte[] mac16) {
        compute(key, 0, 0, nonce, 0, 0, 0, 0, 0, 0, 0, 0, mac16);
    }

    /** Whether {@code mac16} is the result of {@link #prove} for this key and nonce. */
    public boolean isProof(final byte[] key, final long nonce, final byte[] mac16) {
        return verify(key, 0, 0, nonce, 0, 0, 0, 0, 0, 0, 0, 0, mac16);
    }

    private void hmac(final byte[] key) {
        if (key.length != KEY_LENGTH) {
            throw new IllegalArgumentException("key must have 32 bytes: has " + key.length);
        }
        try {
            updatePadded(key, INNER_PAD);
            sha256.update(message, 0, MESSAGE_LENGTH);
            sha256.digest(hash, 0, HASH_LENGTH);
            updatePadded(key, OUTER_PAD);
            sha256.update(hash, 0, HASH_LENGTH);
            sha256.digest(hash, 0, HASH_LENGTH);
        } catch (final DigestException ex) {
            throw new IllegalStateException("SHA-256 does not fit 32 bytes", ex);
        }
    }

    private void updatePadded(final byte[] key, final byte padding) {
        for (int i = 0; i < HASH_BLOCK_LENGTH; i++) {
            pad[i] = (byte) (i < KEY_LENGTH ? key[i] ^ padding : padding);
        }
        sha256.update(pad, 0, HASH_BLOCK_LENGTH);
    }
}
