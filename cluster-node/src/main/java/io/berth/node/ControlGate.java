package io.berth.node;

import com.sun.net.httpserver.Headers;
import com.sun.net.httpserver.HttpExchange;
import io.berth.wire.PublicKey;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * Lets operators into the control service. Where the cell requires keys, each request is signed
 * together with a challenge that counts once, so that what is overheard is of no use. Any thread.
 */
final class ControlGate {
    /** Header of every request: a public key, or {@link #NO_KEY}. */
    static final String KEY = "Berth-Key";

    static final String NO_KEY = "none";
    static final String CHALLENGE = "Berth-Challenge";
    static final String SIGNATURE = "Berth-Signature";
    static final String PURPOSE = "control";

    private static final int MOST_OPEN = 4_096;
    private static final long VALID_NS = TimeUnit.SECONDS.toNanos(30);

    /** Deadlines by challenge, the oldest first. */
    private final Map<String, Long> open = new LinkedHashMap<>();

    /** What is signed. */
    static byte[] signed(final String challenge, final String request) {
        return (challenge + ' ' + request).getBytes(StandardCharsets.UTF_8);
    }

    /**
     * Where a signature would help, the answer gets a challenge.
     *
     * @return one line that says why it is not let in; null: it is.
     */
    String refusal(final HttpExchange exchange, final NodeAccess access) {
        final Headers headers = exchange.getRequestHeaders();
        // A browser names the page's origin in every POST, also where the name server lies.
        if (!"POST".equals(exchange.getRequestMethod())
                || headers.containsKey("Origin")
                || !headers.containsKey(KEY)) {
            return "this port is for the berth command; metrics are at berth.http.address";
        }
        try {
            final PublicKey key =
                    NO_KEY.equals(headers.getFirst(KEY))
                            ? null
                            : PublicKey.parse(headers.getFirst(KEY));
            final String challenge = headers.getFirst(CHALLENGE);
            final boolean isSigned = headers.containsKey(SIGNATURE) && redeem(challenge);
            if (!isSigned && access.wantsSignature(key)) {
                exchange.getResponseHeaders().set(CHALLENGE, issue());
                return "a new challenge has to be signed";
            }
            return access.refusalOfOperator(
                    PURPOSE,
                    signed(challenge, exchange.getRequestURI().toString()),
                    key,
                    isSigned ? HexFormat.of().parseHex(headers.getFirst(SIGNATURE)) : null);
        } catch (final IllegalArgumentException e) {
            return "key or signature can't be read";
        }
    }

    private synchronized String issue() {
        if (open.size() == MOST_OPEN) {
            open.remove(open.keySet().iterator().next());
        }
        final String challenge = HexFormat.of().formatHex(NodeAccess.newChallenge());
        open.put(challenge, System.nanoTime() + VALID_NS);
        return challenge;
    }

    private synchronized boolean redeem(final String challenge) {
        final Long deadlineNs = open.remove(challenge);
        return deadlineNs != null && System.nanoTime() - deadlineNs < 0;
    }
}
