package io.berth.authority;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.berth.storage.Sha256;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.util.Arrays;
import java.util.Optional;
import javax.crypto.Cipher;
import javax.crypto.Mac;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.SecretKeySpec;

/**
 * An AES-256 key of a {@link MasterKey}. A purpose names a value's kind and owner, so that nobody
 * can have it decrypted as another. Immutable.
 */
public final class DataKey {
    /** How much longer {@link #seal} makes a value. */
    public static final int OVERHEAD_BYTES = 28;

    static final int ID_DIGITS = 8;
    static final int KEY_BYTES = 32;

    private static final int NONCE_BYTES = 12;
    private static final int TAG_BITS = (OVERHEAD_BYTES - NONCE_BYTES) * Byte.SIZE;
    private static final SecureRandom RANDOM = new SecureRandom();

    private final byte[] bytes;

    DataKey(final byte[] bytes) {
        this.bytes = bytes;
    }

    static DataKey generate() {
        return new DataKey(random(KEY_BYTES));
    }

    byte[] bytes() {
        return bytes;
    }

    /** Returns the short public name with which this key marks what it has encrypted. */
    public String id() {
        return Sha256.of(bytes).substring(0, ID_DIGITS);
    }

    /** Returns a key for another use, which reveals nothing of this one. */
    public DataKey derive(final String use) {
        return new DataKey(digest(use.getBytes(UTF_8)));
    }

    /** Returns the HMAC-SHA256 of a content. Use a key of {@link #derive} for that. */
    public byte[] digest(final byte[] content) {
        try {
            final Mac mac = Mac.getInstance("HmacSHA256");
            mac.init(new SecretKeySpec(bytes, "HmacSHA256"));
            return mac.doFinal(content);
        } catch (final GeneralSecurityException ex) {
            throw new IllegalStateException("this Java runtime has no HMAC-SHA256", ex);
        }
    }

    /** Encrypts with AES-GCM, and returns the nonce followed by the ciphertext. */
    public byte[] seal(final String purpose, final byte[] value) {
        final byte[] sealed = Arrays.copyOf(random(NONCE_BYTES), value.length + OVERHEAD_BYTES);
        try {
            cipher(Cipher.ENCRYPT_MODE, sealed, purpose)
                    .doFinal(value, 0, value.length, sealed, NONCE_BYTES);
            return sealed;
        } catch (final GeneralSecurityException ex) {
            throw new IllegalStateException("this Java runtime has no AES-GCM", ex);
        }
    }

    /** Returns nothing if the bytes were changed, or sealed with another key or purpose. */
    public Optional<byte[]> open(final String purpose, final byte[] sealed) {
        try {
            return sealed.length < OVERHEAD_BYTES
                    ? Optional.empty()
                    : Optional.of(
                            cipher(Cipher.DECRYPT_MODE, sealed, purpose)
                                    .doFinal(sealed, NONCE_BYTES, sealed.length - NONCE_BYTES));
        } catch (final GeneralSecurityException mismatch) {
            return Optional.empty();
        }
    }

    private Cipher cipher(final int mode, final byte[] nonce, final String purpose)
            throws GeneralSecurityException {
        final Cipher cipher = Cipher.getInstance("AES/GCM/NoPadding");
        cipher.init(
                mode,
                new SecretKeySpec(bytes, "AES"),
                new GCMParameterSpec(TAG_BITS, nonce, 0, NONCE_BYTES));
        cipher.updateAAD(purpose.getBytes(UTF_8));
        return cipher;
    }

    private static byte[] random(final int length) {
        final byte[] random = new byte[length];
        RANDOM.nextBytes(random);
        return random;
    }
}
