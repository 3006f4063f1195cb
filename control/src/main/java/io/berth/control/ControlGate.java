package io.berth.control;

import com.sun.net.httpserver.Headers;
import com.sun.net.httpserver.HttpExchange;
import io.berth.wire.AccessList;
import io.berth.wire.Challenges;
import io.berth.wire.Grant;
import io.berth.wire.PublicKey;
import io.berth.wire.Refusal;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;

/**
 * Authenticates requests to a control service. If the cluster requires keys, each request is signed
 * together with a single-use challenge, so that it cannot be replayed. Thread-safe.
 */
public final class ControlGate {
    /** The purpose included in each signature, which makes it invalid for other protocols. */
    public static final String PURPOSE = "control";

    public static final int MAX_BODY_BYTES = 1 << 20;

    /** The header that every request carries: a public key, or {@link #NO_KEY}. */
    static final String KEY = "Berth-Key";

    static final String NO_KEY = "none";
    static final String CHALLENGE = "Berth-Challenge";
    static final String SIGNATURE = "Berth-Signature";

    /** The header with the request body's digest, which is signed instead of the body. */
    static final String BODY = "Berth-Body";

    private final Challenges challenges = new Challenges();

    /** Returns the bytes to sign. {@code bodyDigest} is null if the request has no body. */
    public static byte[] signed(
            final String challenge, final String request, final String bodyDigest) {
        return (challenge + ' ' + request + (bodyDigest == null ? "" : ' ' + bodyDigest))
                .getBytes(StandardCharsets.UTF_8);
    }

    /**
     * Authenticates a request. If keys are required, adds the next challenge to the response.
     *
     * @return the key's permissions, or null if the key is unknown and none is required.
     * @throws ControlException if access is denied.
     */
    public Grant admit(final HttpExchange exchange, final AccessList list) throws ControlException {
        final Headers headers = exchange.getRequestHeaders();
        // Reject browsers: they send Origin with every POST, even after DNS rebinding.
        if (!"POST".equals(exchange.getRequestMethod())
                || headers.containsKey("Origin")
                || !headers.containsKey(KEY)) {
            throw refused("this port is for the berth command; metrics are at berth.http.address");
        }
        try {
            final PublicKey key =
                    NO_KEY.equals(headers.getFirst(KEY))
                            ? null
                            : PublicKey.parse(headers.getFirst(KEY));
            final Refusal refusal = list.refusal(key);
            if (refusal != null) {
                throw refused(refusal.advice(key));
            }
            if (list.isRequired()) {
                checkSignature(exchange, key);
            }
            return list.find(key);
        } catch (final IllegalArgumentException e) {
            throw refused("key or signature can't be read");
        }
    }

    /** Reads an authenticated request's body and verifies its digest; empty if it has no body. */
    public static byte[] body(final HttpExchange exchange) throws IOException {
        final String digest = exchange.getRequestHeaders().getFirst(BODY);
        if (digest == null) {
            return new byte[0];
        }
        final byte[] body = exchange.getRequestBody().readNBytes(MAX_BODY_BYTES);
        if (!Sha256.of(body).equals(digest)) {
            throw new IOException("the body was changed in transit, or is larger than 1 MiB");
        }
        return body;
    }

    private void checkSignature(final HttpExchange exchange, final PublicKey key)
            throws ControlException {
        final Headers headers = exchange.getRequestHeaders();
        final String challenge = headers.getFirst(CHALLENGE);
        exchange.getResponseHeaders().set(CHALLENGE, challenges.issue());
        if (!headers.containsKey(SIGNATURE) || !challenges.redeem(challenge)) {
            throw refused("the request must be signed with a fresh challenge");
        }
        if (!key.hasSigned(
                PURPOSE,
                signed(challenge, exchange.getRequestURI().toString(), headers.getFirst(BODY)),
                HexFormat.of().parseHex(headers.getFirst(SIGNATURE)))) {
            throw refused(Refusal.BAD_SIGNATURE.advice(key));
        }
    }

    private static ControlException refused(final String reason) {
        return new ControlException(ControlException.REFUSED, reason);
    }
}
