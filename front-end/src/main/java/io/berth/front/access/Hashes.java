package io.berth.front.access;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.util.HexFormat;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/** The HMAC of SHA-256. */
final class Hashes {
    private static final String HMAC = "HmacSHA256";

    private Hashes() {}

    /** Each text is signed with what the one before it has given. */
    static String hmacChainHex(final String secret, final String... texts) {
        try {
            final Mac mac = Mac.getInstance(HMAC);
            byte[] key = secret.getBytes(UTF_8);
            for (final String text : texts) {
                mac.init(new SecretKeySpec(key, HMAC));
                key = mac.doFinal(text.getBytes(UTF_8));
            }
            return HexFormat.of().formatHex(key);
        } catch (final GeneralSecurityException ex) {
            throw new IllegalStateException(ex);
        }
    }

    /** In a time that does not tell where they differ. */
    static boolean areEqual(final String expected, final String shown) {
        return MessageDigest.isEqual(expected.getBytes(UTF_8), shown.getBytes(UTF_8));
    }
}
