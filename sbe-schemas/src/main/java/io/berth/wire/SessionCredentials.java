package io.berth.wire;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.SecureRandom;
import java.util.Arrays;
import java.util.UUID;

/**
 * What peers and nodes say to each other before there is a session: a request, perhaps a challenge,
 * and its response. Who has no key and is no caller, or is of an older version, says nothing. The
 * readers take any bytes.
 */
public final class SessionCredentials {
    /** Streams from this id on carry the answers of sessions. */
    public static final int FIRST_ANSWER_STREAM = 1 << 16;

    /** Random bytes in a challenge. */
    public static final int NONCE_LENGTH = 32;

    /** Bytes of the hash of a ticket. */
    public static final int HASH_LENGTH = 32;

    private static final String PURPOSE = "session";
    private static final byte[] KEY = "berth-key".getBytes(StandardCharsets.US_ASCII);
    private static final byte[] SIGN = "berth-sign".getBytes(StandardCharsets.US_ASCII);
    private static final byte[] REFUSED = "berth-refused".getBytes(StandardCharsets.US_ASCII);
    private static final byte[] CALLER = "berth-caller".getBytes(StandardCharsets.US_ASCII);
    private static final byte[] OPERATOR = "berth-operator".getBytes(StandardCharsets.US_ASCII);
    private static final byte[] TAKEN = "berth-sessions-taken".getBytes(StandardCharsets.US_ASCII);

    private SessionCredentials() {}

    /** Of a peer that only wants to call functions. */
    public static byte[] caller() {
        return CALLER.clone();
    }

    public static boolean isCaller(final byte[] credentials) {
        return Arrays.equals(CALLER, credentials)
                || after(CALLER, credentials, PublicKey.LENGTH) != null;
    }

    /** Returns the request of a peer without a key that operates the cluster and is no worker. */
    public static byte[] operator() {
        return OPERATOR.clone();
    }

    public static boolean isOperator(final byte[] credentials) {
        return Arrays.equals(OPERATOR, credentials);
    }

    /** The challenge that no caller can meet: what is left of the sessions is for others. */
    public static byte[] taken() {
        return TAKEN.clone();
    }

    public static boolean isTaken(final byte[] challenge) {
        return Arrays.equals(TAKEN, challenge);
    }

    /** The request of a peer with this key; null: it has none. */
    public static byte[] request(final boolean isCaller, final PublicKey key) {
        if (key == null) {
            return isCaller ? caller() : new byte[0];
        }
        return join(isCaller ? CALLER : KEY, key.bytes());
    }

    /** The key that a request shows; null: none. */
    public static PublicKey keyOf(final byte[] request) {
        final byte[] key = after(isCaller(request) ? CALLER : KEY, request, PublicKey.LENGTH);
        return key == null ? null : PublicKey.of(key);
    }

    /** The challenge that says why there will be no session: Aeron's own refusal has no words. */
    public static byte[] refused(final Refusal refusal) {
        return join(REFUSED, new byte[] {(byte) refusal.ordinal()});
    }

    /** Null where the challenge is no refusal. */
    public static Refusal refusalOf(final byte[] challenge) {
        for (final Refusal refusal : Refusal.values()) {
            if (Arrays.equals(refused(refusal), challenge)) {
                return refusal;
            }
        }
        return null;
    }

    /** The challenge to sign a nonce. */
    public static byte[] challenge(final byte[] nonce) {
        return join(SIGN, nonce);
    }

    /**
     * Signs a challenge together with the hash of a ticket. @return no bytes where it asks for no
     * signature.
     */
    public static byte[] response(
            final Identity identity, final byte[] challenge, final UUID ticket) {
        final byte[] nonce = after(SIGN, challenge, NONCE_LENGTH);
        if (nonce == null) {
            return new byte[0];
        }
        final byte[] hash = hash(ticket);
        return join(hash, identity.sign(PURPOSE, join(nonce, hash)));
    }

    /**
     * Checks a response; takes milliseconds. @return the hash of its ticket, null: it proves
     * nothing.
     */
    public static byte[] verify(final PublicKey key, final byte[] nonce, final byte[] response) {
        if (response.length != HASH_LENGTH + Identity.SIGNATURE_LENGTH) {
            return null;
        }
        final byte[] hash = Arrays.copyOf(response, HASH_LENGTH);
        return key.hasSigned(
                        PURPOSE,
                        join(nonce, hash),
                        Arrays.copyOfRange(response, HASH_LENGTH, response.length))
                ? hash
                : null;
    }

    /** Of the random ticket with which a peer shows a new leader that a session is its own. */
    public static byte[] hash(final UUID ticket) {
        return Identity.sha256(
                ByteBuffer.allocate(2 * Long.BYTES)
                        .putLong(ticket.getMostSignificantBits())
                        .putLong(ticket.getLeastSignificantBits())
                        .array());
    }

    /** A stream id for the answers of a session that no stranger can guess and publish to. */
    public static int newAnswerStream() {
        return new SecureRandom().nextInt(FIRST_ANSWER_STREAM, Integer.MAX_VALUE);
    }

    private static byte[] join(final byte[] first, final byte[] second) {
        return ByteBuffer.allocate(first.length + second.length).put(first).put(second).array();
    }

    private static byte[] after(final byte[] prefix, final byte[] bytes, final int length) {
        return bytes.length == prefix.length + length
                        && Arrays.mismatch(prefix, bytes) == prefix.length
                ? Arrays.copyOfRange(bytes, prefix.length, bytes.length)
                : null;
    }
}
