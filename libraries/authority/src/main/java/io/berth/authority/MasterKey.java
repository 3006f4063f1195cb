package io.berth.authority;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.berth.storage.Sha256;
import io.berth.tls.IssuedCertificate;
import io.berth.tls.PemFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.PrivateKey;
import java.security.SecureRandom;
import java.security.cert.X509Certificate;
import java.util.Base64;
import java.util.List;
import java.util.regex.Pattern;
import javax.crypto.Cipher;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.SecretKeySpec;

/**
 * The one secret of a cluster that is in no backup: the private key of its certificate authority,
 * and the AES-256 key that encrypts stored secrets. Only the hosts of nodes have it. Immutable.
 */
public final class MasterKey {
    private static final String DATA_KEY = "BERTH DATA KEY";
    private static final String SEALED = "berth-sealed-1:";
    private static final int ID_DIGITS = 8;
    private static final Pattern KEY_ID =
            Pattern.compile(SEALED + "([0-9a-f]{" + ID_DIGITS + "}):");
    private static final int KEY_BYTES = 32;
    private static final int NONCE_BYTES = 12;
    private static final int TAG_BITS = 128;
    private static final SecureRandom RANDOM = new SecureRandom();

    private final X509Certificate authority;
    private final PrivateKey signingKey;
    private final byte[] dataKey;

    private MasterKey(
            final X509Certificate authority, final PrivateKey signingKey, final byte[] dataKey) {
        this.authority = authority;
        this.signingKey = signingKey;
        this.dataKey = dataKey;
    }

    public static MasterKey generate() throws IOException {
        final KeyPair pair = IssuedCertificate.newKeyPair();
        return new MasterKey(Issuer.selfSigned(pair), pair.getPrivate(), random(KEY_BYTES));
    }

    /** Reads what {@link #text} has written. The exception never shows any of the text. */
    public static MasterKey parse(final String text) throws IOException {
        final PemFile pem = new PemFile(text);
        try {
            final List<X509Certificate> certificates = pem.certificates();
            final byte[] dataKey = pem.block(DATA_KEY);
            if (certificates.size() == 1 && pem.hasKey() && dataKey.length == KEY_BYTES) {
                final X509Certificate authority = certificates.get(0);
                return new MasterKey(authority, pem.keyLike(authority.getPublicKey()), dataKey);
            }
        } catch (final GeneralSecurityException ignored) {
            // The parser's message could reveal a part of the key.
        }
        throw new IOException("it is truncated, or is not a master key");
    }

    public String text() {
        return "# The master key of a Berth cluster. Keep it secret, and keep a copy apart from the backups.\n"
                + PemFile.format(authority)
                + PemFile.format("PRIVATE KEY", signingKey.getEncoded())
                + PemFile.format(DATA_KEY, dataKey);
    }

    /** Returns the certificate that all processes and clients of the cluster trust. */
    public X509Certificate authority() {
        return authority;
    }

    PrivateKey signingKey() {
        return signingKey;
    }

    /**
     * Encrypts a value with AES-GCM.
     *
     * @param purpose names the value's kind and owner, so that nobody can have it decrypted as
     *     another.
     */
    public String seal(final String purpose, final String value) {
        final byte[] nonce = random(NONCE_BYTES);
        try {
            final byte[] sealed =
                    cipher(Cipher.ENCRYPT_MODE, nonce, purpose).doFinal(value.getBytes(UTF_8));
            return SEALED
                    + id()
                    + ':'
                    + Base64.getEncoder()
                            .encodeToString(
                                    ByteBuffer.allocate(NONCE_BYTES + sealed.length)
                                            .put(nonce)
                                            .put(sealed)
                                            .array());
        } catch (final GeneralSecurityException ex) {
            throw new IllegalStateException("this Java runtime has no AES-GCM", ex);
        }
    }

    /** Returns the short public name with which this key marks the values that it seals. */
    public String id() {
        return Sha256.of(dataKey).substring(0, ID_DIGITS);
    }

    /** Returns the {@link #id} of each sealed value in a text. */
    public static List<String> idsIn(final String text) {
        return KEY_ID.matcher(text).results().map(match -> match.group(1)).toList();
    }

    public static boolean isSealed(final String text) {
        return text.startsWith(SEALED);
    }

    /** Decrypts what {@link #seal} has returned for the same purpose. */
    public String open(final String purpose, final String sealed) throws IOException {
        try {
            final byte[] bytes =
                    Base64.getDecoder()
                            .decode(
                                    isSealed(sealed)
                                            ? sealed.substring(sealed.lastIndexOf(':') + 1)
                                            : "");
            if (bytes.length >= NONCE_BYTES + TAG_BITS / Byte.SIZE) {
                return new String(
                        cipher(Cipher.DECRYPT_MODE, bytes, purpose)
                                .doFinal(bytes, NONCE_BYTES, bytes.length - NONCE_BYTES),
                        UTF_8);
            }
        } catch (final GeneralSecurityException | IllegalArgumentException ignored) {
            // Damage cannot be told from a wrong key, and has the same remedies.
        }
        throw new IOException(
                "it was encrypted under another master key: give the nodes that key, or set the value again");
    }

    private Cipher cipher(final int mode, final byte[] nonce, final String purpose)
            throws GeneralSecurityException {
        final Cipher cipher = Cipher.getInstance("AES/GCM/NoPadding");
        cipher.init(
                mode,
                new SecretKeySpec(dataKey, "AES"),
                new GCMParameterSpec(TAG_BITS, nonce, 0, NONCE_BYTES));
        cipher.updateAAD(purpose.getBytes(UTF_8));
        return cipher;
    }

    private static byte[] random(final int length) {
        final byte[] bytes = new byte[length];
        RANDOM.nextBytes(bytes);
        return bytes;
    }
}
