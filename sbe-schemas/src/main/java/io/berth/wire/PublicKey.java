package io.berth.wire;

import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.Signature;
import java.security.spec.X509EncodedKeySpec;
import java.util.Arrays;
import java.util.HexFormat;

/** The public half of an {@link Identity}: an Ed25519 key. Immutable. */
public final class PublicKey {
    /** The length of a key in bytes. */
    public static final int LENGTH = 32;

    /** The bytes that precede an Ed25519 key in its X.509 encoding (RFC 8410). */
    private static final byte[] X509_PREFIX = HexFormat.of().parseHex("302a300506032b6570032100");

    private final byte[] bytes;

    private PublicKey(final byte[] bytes) {
        this.bytes = bytes;
    }

    public static PublicKey of(final byte[] bytes) {
        if (bytes.length != LENGTH) {
            throw new IllegalArgumentException("a public key has 32 bytes, not " + bytes.length);
        }
        return new PublicKey(bytes.clone());
    }

    /**
     * Parses the output of {@link #toString}.
     *
     * @throws IllegalArgumentException with a one-line reason that does not quote the text.
     */
    public static PublicKey parse(final String text) {
        final String word = KeyText.bare(text);
        if (word.startsWith(KeyText.PRIVATE)) {
            throw new IllegalArgumentException(
                    "this is a private key, which stays with its holder: give the public one");
        }
        if (!word.startsWith(KeyText.PUBLIC)) {
            throw new IllegalArgumentException(
                    "a public key begins with " + KeyText.PUBLIC + ": 'berth keys make' prints it");
        }
        return new PublicKey(KeyText.parse(KeyText.PUBLIC, word, LENGTH));
    }

    public byte[] bytes() {
        return bytes.clone();
    }

    /** Whether {@link Identity#sign} made the signature with this key; takes milliseconds. */
    public boolean hasSigned(final String purpose, final byte[] challenge, final byte[] signature) {
        final byte[] encoded =
                ByteBuffer.allocate(X509_PREFIX.length + LENGTH)
                        .put(X509_PREFIX)
                        .put(bytes)
                        .array();
        try {
            final Signature check = Signature.getInstance("Ed25519");
            check.initVerify(
                    KeyFactory.getInstance("Ed25519")
                            .generatePublic(new X509EncodedKeySpec(encoded)));
            check.update(Identity.label(purpose));
            check.update(challenge);
            return signature.length == Identity.SIGNATURE_LENGTH && check.verify(signature);
        } catch (final GeneralSecurityException malformed) {
            return false;
        }
    }

    /** Converts the key to its X25519 form: u = (1 + y) / (1 - y), as in RFC 7748. */
    BigInteger montgomeryU() {
        final BigInteger prime = BigInteger.TWO.pow(255).subtract(BigInteger.valueOf(19));
        final byte[] bigEndian = new byte[LENGTH];
        for (int i = 0; i < LENGTH; i++) {
            bigEndian[i] = bytes[LENGTH - 1 - i];
        }
        final BigInteger y = new BigInteger(1, bigEndian).clearBit(255);
        return BigInteger.ONE
                .add(y)
                .multiply(BigInteger.ONE.subtract(y).modInverse(prime))
                .mod(prime);
    }

    @Override
    public boolean equals(final Object other) {
        return other instanceof PublicKey key && Arrays.equals(bytes, key.bytes);
    }

    @Override
    public int hashCode() {
        return Arrays.hashCode(bytes);
    }

    @Override
    public String toString() {
        return KeyText.format(KeyText.PUBLIC, bytes);
    }
}
