package io.berth.tls;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.berth.storage.Sha256;
import java.nio.ByteBuffer;
import java.security.SecureRandom;
import java.util.Arrays;

/**
 * The nonces that peers sign with their keys. One that a node sends over TLS names the CA of that
 * connection. A user may have one key for several clusters, and one of them could otherwise have
 * another's nonce signed, and log in there. The signature covers the name, so nobody can remove it.
 */
public final class Nonces {
    public static final int LENGTH = 32;

    /** Why a peer does not sign a nonce. */
    public static final String RELAYED =
            "the node has passed on the login challenge of another cluster, so the key was not used: check the address, and who runs that node";

    private static final int RANDOM_LENGTH = 16;
    private static final byte[] MARK = "berth-ca".getBytes(US_ASCII);
    private static final int TAG_OFFSET = RANDOM_LENGTH + MARK.length;
    private static final SecureRandom RANDOM = new SecureRandom();

    private Nonces() {}

    /** {@code authority} is the CA's {@link ClusterTls#fingerprint}, or null for clear text. */
    public static byte[] generate(final byte[] authority) {
        final byte[] nonce = new byte[LENGTH];
        RANDOM.nextBytes(nonce);
        return authority == null ? nonce : naming(authority, nonce);
    }

    static boolean namesAuthority(final byte[] nonce) {
        return Arrays.equals(nonce, RANDOM_LENGTH, TAG_OFFSET, MARK, 0, MARK.length);
    }

    static boolean names(final byte[] nonce, final byte[] authority) {
        return Arrays.equals(nonce, naming(authority, nonce));
    }

    /** The tag depends on the random part, so that nobody can search for a CA with the same one. */
    private static byte[] naming(final byte[] authority, final byte[] random) {
        final byte[] tag =
                Sha256.bytesOf(
                        ByteBuffer.allocate(RANDOM_LENGTH + authority.length)
                                .put(random, 0, RANDOM_LENGTH)
                                .put(authority)
                                .array());
        return ByteBuffer.allocate(LENGTH)
                .put(random, 0, RANDOM_LENGTH)
                .put(MARK)
                .put(tag, 0, LENGTH - TAG_OFFSET)
                .array();
    }
}
