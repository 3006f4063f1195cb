package io.berth.front.access;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.util.HexFormat;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/** HMAC-SHA256 helpers for checking signatures. */
final class Hashes {
    private static final String HMAC = "HmacSHA256";

    private Hashes() {}

    /** Chains HMACs, starting with the secret: each result is the key for the next text. */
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

    /** Compares in constant time, to prevent timing attacks. */
    static boolean areEqual(final String expected, final String shown) {
        return MessageDigest.isEqual(expected.getBytes(UTF_8), shown.getBytes(UTF_8));
    }
}
