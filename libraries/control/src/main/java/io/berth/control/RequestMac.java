package io.berth.control;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.berth.wire.Identity;
import io.berth.wire.PublicKey;
import java.security.GeneralSecurityException;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/**
 * A key on which a client and a control service have agreed. It proves the client's identity as a
 * signature does, but in microseconds instead of milliseconds. Thread-safe.
 */
final class RequestMac {
    private static final String ALGORITHM = "HmacSHA256";

    private final SecretKeySpec key;

    /**
     * Both sides arrive at the same key. Throws {@link IllegalArgumentException} for an invalid
     * peer.
     */
    RequestMac(final Identity own, final PublicKey peer) {

        // A service may name any key as its own, so the result must be of no use for placements.
        final byte[] agreed = own.agree(peer, ControlGate.PURPOSE).key();
        key =
                new SecretKeySpec(
                        of(new SecretKeySpec(agreed, ALGORITHM), "berth control".getBytes(UTF_8)),
                        ALGORITHM);
    }

    byte[] of(final byte[] signed) {
        return of(key, signed);
    }

    private static byte[] of(final SecretKeySpec key, final byte[] bytes) {
        try {
            final Mac mac = Mac.getInstance(ALGORITHM);
            mac.init(key);
            return mac.doFinal(bytes);
        } catch (final GeneralSecurityException missing) {
            throw new IllegalStateException("this Java runtime has no " + ALGORITHM, missing);
        }
    }
}
