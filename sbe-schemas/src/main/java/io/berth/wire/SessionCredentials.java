package io.berth.wire;

import io.berth.schemas.protocol.MessageHeaderEncoder;
import io.berth.schemas.protocol.PeerVersionDecoder;
import io.berth.schemas.protocol.PeerVersionEncoder;
import io.berth.storage.Sha256;
import io.berth.tls.Nonces;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.SecureRandom;
import java.util.Arrays;
import java.util.UUID;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Encodes the authentication exchange that opens a session: a request, an optional challenge and
 * its response. Peers without a key that are neither callers nor operators send an empty request.
 * The decoding methods accept arbitrary bytes.
 */
public final class SessionCredentials {
    /** The lowest stream id for the egress streams of sessions. */
    public static final int FIRST_ANSWER_STREAM = 1 << 16;

    /** The length of a challenge's nonce in bytes. */
    public static final int NONCE_LENGTH = Nonces.LENGTH;

    /** The length of a ticket's hash in bytes. */
    public static final int HASH_LENGTH = 32;

    private static final String PURPOSE = "session";
    private static final byte[] KEY = "berth-key".getBytes(StandardCharsets.US_ASCII);
    private static final byte[] SIGN = "berth-sign".getBytes(StandardCharsets.US_ASCII);
    private static final byte[] REFUSED = "berth-refused".getBytes(StandardCharsets.US_ASCII);
    private static final byte[] CALLER = "berth-caller".getBytes(StandardCharsets.US_ASCII);
    private static final byte[] OPERATOR = "berth-operator".getBytes(StandardCharsets.US_ASCII);
    private static final byte[] TAKEN = "berth-sessions-taken".getBytes(StandardCharsets.US_ASCII);

    private SessionCredentials() {}

    /** Returns the request of a peer without a key that only invokes functions. */
    public static byte[] caller() {
        return CALLER.clone();
    }

    public static boolean isCaller(final byte[] credentials) {
        return Arrays.equals(CALLER, credentials)
                || after(CALLER, credentials, PublicKey.LENGTH) != null;
    }

    /** Returns the request of an operator without a key. */
    public static byte[] operator() {
        return OPERATOR.clone();
    }

    public static boolean isOperator(final byte[] credentials) {
        return Arrays.equals(OPERATOR, credentials);
    }

    /** Returns the challenge that rejects a caller because the remaining sessions are reserved. */
    public static byte[] taken() {
        return TAKEN.clone();
    }

    public static boolean isTaken(final byte[] challenge) {
        return Arrays.equals(TAKEN, challenge);
    }

    /** Returns the request of a peer with this key, which is null if the peer has none. */
    public static byte[] request(final boolean isCaller, final PublicKey key) {
        if (key == null) {
            return isCaller ? caller() : new byte[0];
        }
        return join(isCaller ? CALLER : KEY, key.bytes());
    }

    /** Returns the key in a request, or null if it has none. */
    public static PublicKey keyOf(final byte[] request) {
        final byte[] key = after(isCaller(request) ? CALLER : KEY, request, PublicKey.LENGTH);
        return key == null ? null : PublicKey.of(key);
    }

    /** Returns a challenge that carries a denial, because Aeron's own rejection has no reason. */
    public static byte[] refused(final Refusal refusal) {
        return join(REFUSED, new byte[] {(byte) refusal.ordinal()});
    }

    /** Returns the denial that a challenge carries, or null if it carries none. */
    public static Refusal refusalOf(final byte[] challenge) {
        for (final Refusal refusal : Refusal.values()) {
            if (Arrays.equals(refused(refusal), challenge)) {
                return refusal;
            }
        }
        return null;
    }

    /** Returns the challenge that asks the peer to sign a nonce. */
    public static byte[] challenge(final byte[] nonce) {
        return join(SIGN, nonce);
    }

    /** Returns the nonce of a challenge, or null if it has none. */
    public static byte[] nonceOf(final byte[] challenge) {
        return after(SIGN, challenge, NONCE_LENGTH);
    }

    /** Signs a challenge's nonce and the ticket's hash. Returns no bytes for other challenges. */
    public static byte[] response(
            final Identity identity, final byte[] challenge, final UUID ticket) {
        final byte[] nonce = nonceOf(challenge);
        if (nonce == null) {
            return new byte[0];
        }
        final byte[] hash = hash(ticket);
        return join(hash, identity.sign(PURPOSE, join(nonce, hash)));
    }

    /** Verifies a response, which takes milliseconds. Returns its ticket hash, or null if bad. */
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

    /** Hashes the random ticket with which a peer proves to a new leader that it owns a session. */
    public static byte[] hash(final UUID ticket) {
        return Sha256.bytesOf(
                ByteBuffer.allocate(2 * Long.BYTES)
                        .putLong(ticket.getMostSignificantBits())
                        .putLong(ticket.getLeastSignificantBits())
                        .array());
    }

    /** Returns the message PeerVersion, which a peer sends first to each leader. */
    public static DirectBuffer peerVersion() {
        final UnsafeBuffer message =
                new UnsafeBuffer(
                        new byte
                                [MessageHeaderEncoder.ENCODED_LENGTH
                                        + PeerVersionEncoder.BLOCK_LENGTH]);
        new PeerVersionEncoder()
                .wrapAndApplyHeader(message, 0, new MessageHeaderEncoder())
                .version(PeerVersionDecoder.SCHEMA_VERSION);
        return message;
    }

    /** Returns a random egress stream id, so that outsiders cannot guess it and publish to it. */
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
