package io.berth.control;

import com.sun.net.httpserver.Headers;
import com.sun.net.httpserver.HttpExchange;
import io.berth.port.PortServer;
import io.berth.storage.Sha256;
import io.berth.wire.AccessList;
import io.berth.wire.Challenges;
import io.berth.wire.Grant;
import io.berth.wire.Identity;
import io.berth.wire.PublicKey;
import io.berth.wire.Refusal;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.HexFormat;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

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

    /** In a request, asks for the key of {@link RequestMac}. In a response, holds that key. */
    static final String AGREE = "Berth-Agree";

    /** The header that replaces the signature once the client knows that key. */
    static final String MAC = "Berth-Mac";

    private final Challenges challenges = new Challenges();

    /** Only keys on the cluster's list get here, which bounds the map. */
    private final Map<PublicKey, RequestMac> macs = new ConcurrentHashMap<>();

    /** Lasts as long as this gate, and has no rights. */
    private Identity identity;

    /** Returns the bytes to sign. {@code bodyDigest} is null if the request has no body. */
    public static byte[] signed(
            final String challenge, final String request, final String bodyDigest) {
        return (challenge + ' ' + request + (bodyDigest == null ? "" : ' ' + bodyDigest))
                .getBytes(StandardCharsets.UTF_8);
    }

    /**
     * Authenticates a request. If keys are required, adds the next challenge to the response.
     *
     * @param newer supplies the list once more if {@code known} lacks the key.
     * @return the key's permissions, or null if the key is unknown and none is required.
     * @throws ControlException if access is denied.
     */
    Grant admit(
            final HttpExchange exchange, final AccessList known, final Supplier<AccessList> newer)
            throws ControlException {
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
            final AccessList list = known.refusal(key) == Refusal.UNKNOWN_KEY ? newer.get() : known;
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
    public static byte[] body(final HttpExchange exchange, final int maxBytes) throws IOException {
        final String digest = exchange.getRequestHeaders().getFirst(BODY);
        if (digest == null) {
            return new byte[0];
        }
        final byte[] body = exchange.getRequestBody().readNBytes(maxBytes);
        if (!Sha256.of(body).equals(digest)) {
            throw new IOException(
                    "the body was changed in transit, or is larger than "
                            + (maxBytes >> 20)
                            + " MiB");
        }
        return body;
    }

    private void checkSignature(final HttpExchange exchange, final PublicKey key)
            throws ControlException {
        final Headers headers = exchange.getRequestHeaders();
        final String challenge = headers.getFirst(CHALLENGE);
        exchange.getResponseHeaders()
                .set(CHALLENGE, challenges.issue(PortServer.newNonce(exchange)));
        final String ownKey = headers.containsKey(AGREE) ? identity().publicKey().toString() : null;
        if (ownKey != null) {
            exchange.getResponseHeaders().set(AGREE, ownKey);
        }
        final boolean hasMac = ownKey != null && headers.containsKey(MAC);
        if (!hasMac && !headers.containsKey(SIGNATURE) || !challenges.redeem(challenge)) {
            throw refused("the request must be signed with a fresh challenge");
        }
        final byte[] signed =
                signed(challenge, exchange.getRequestURI().toString(), headers.getFirst(BODY));
        final byte[] proof = HexFormat.of().parseHex(headers.getFirst(hasMac ? MAC : SIGNATURE));
        if (hasMac
                ? !MessageDigest.isEqual(
                        proof,
                        macs.computeIfAbsent(key, peer -> new RequestMac(identity(), peer))
                                .of(signed))
                : !key.hasSigned(PURPOSE, signed, proof)) {
            throw refused(Refusal.BAD_SIGNATURE.advice(key));
        }
    }

    private synchronized Identity identity() {
        if (identity == null) {
            identity = Identity.generate();
        }
        return identity;
    }

    private static ControlException refused(final String reason) {
        return new ControlException(ControlException.REFUSED, reason);
    }
}
