package io.berth.wire;

import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.util.HexFormat;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/** How a node shows a worker's control service that it has the key that certifies placements. */
public final class NodeProof {
    /** The service is so far above the payload port, whose own number usually serves metrics. */
    public static final int PORT_OFFSET = 1;

    /** Header of the answer to a GET, and of the POST that follows. */
    public static final String CHALLENGE = "Berth-Challenge";

    public static final String KEY_ID = "Berth-Key-Id";
    public static final String PROOF = "Berth-Proof";

    /** Header of a refusal: why, URL-encoded. */
    public static final String REASON = "Berth-Reason";

    private static final String HMAC = "HmacSHA256";

    private NodeProof() {}

    /** Made with a derived key, so that no proof is the certificate of a placement. */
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
