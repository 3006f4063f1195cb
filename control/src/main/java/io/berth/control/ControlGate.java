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
 * Finds out who asks a control service. Where the cell requires keys, each request is signed
 * together with a challenge that counts once, so that what is overheard is of no use. Any thread.
 */
public final class ControlGate {
    /** What signatures are made for. */
    public static final String PURPOSE = "control";

    /** Of the body of a request. */
    public static final int MAX_BODY_BYTES = 1 << 20;

    /** Header of every request: a public key, or {@link #NO_KEY}. */
    static final String KEY = "Berth-Key";

    static final String NO_KEY = "none";
    static final String CHALLENGE = "Berth-Challenge";
    static final String SIGNATURE = "Berth-Signature";

    /** Header of a request with a body: its digest, which is signed in its place. */
    static final String BODY = "Berth-Body";

    private final Challenges challenges = new Challenges();

    /**
     * What is signed.
     *
     * @param bodyDigest null: there is no body.
     */
    public static byte[] signed(
            final String challenge, final String request, final String bodyDigest) {
        return (challenge + ' ' + request + (bodyDigest == null ? "" : ' ' + bodyDigest))
                .getBytes(StandardCharsets.UTF_8);
    }

    /**
     * Where signatures count, the answer gets a challenge for the next request.
     *
     * @return what the asker may do; null: it is not known, and no keys are required.
     * @throws ControlException where it is not let in.
     */
    public Grant admit(final HttpExchange exchange, final AccessList list) throws ControlException {
        final Headers headers = exchange.getRequestHeaders();
        // A browser names the page's origin in every POST, also where the name server lies.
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

    /** The body of a request that was let in; empty where it has none. */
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
            throw refused("a new challenge has to be signed");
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
