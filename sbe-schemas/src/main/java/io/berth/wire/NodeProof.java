package io.berth.wire;

import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.util.HexFormat;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/** A node's proof to a worker's control service that it holds the worker's placement key. */
public final class NodeProof {
    /** The control port's offset from the payload port, whose own number usually serves metrics. */
    public static final int PORT_OFFSET = 1;

    /** The HTTP header with the challenge, in the response to a GET and in the following POST. */
    public static final String CHALLENGE = "Berth-Challenge";

    public static final String KEY_ID = "Berth-Key-Id";
    public static final String PROOF = "Berth-Proof";

    /** The HTTP header with the URL-encoded reason for a rejection. */
    public static final String REASON = "Berth-Reason";

    private static final String HMAC = "HmacSHA256";

    private NodeProof() {}

    /** Computes the proof with a derived key, so that it can never be a valid placement MAC. */
    public static String of(
            final byte[] key, final String challenge, final String path, final byte[] body) {
        try {
            final Mac mac = Mac.getInstance(HMAC);
            mac.init(new SecretKeySpec(key, HMAC));
            mac.init(
                    new SecretKeySpec(
                            mac.doFinal("berth control".getBytes(StandardCharsets.UTF_8)), HMAC));
            mac.update((challenge + '\n' + path + '\n').getBytes(StandardCharsets.UTF_8));
            return HexFormat.of().formatHex(mac.doFinal(body));
        } catch (final GeneralSecurityException ex) {
            throw new IllegalStateException("this Java runtime has no " + HMAC, ex);
        }
    }
}
