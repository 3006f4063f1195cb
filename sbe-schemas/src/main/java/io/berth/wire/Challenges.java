package io.berth.wire;

import io.berth.tls.Nonces;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/** Issues single-use random challenges, which prevent replay of requests. Thread-safe. */
public final class Challenges {
    private static final int MAX_OPEN = 4_096;
    private static final long VALID_NS = TimeUnit.SECONDS.toNanos(30);

    /** The expiry time of each unused challenge, oldest first. */
    private final Map<String, Long> open = new LinkedHashMap<>();

    /** Returns a new challenge of 64 hex digits. */
    public String issue() {
        return issue(Nonces.generate(null));
    }

    /** Returns a new nonce as a challenge. */
    public synchronized String issue(final byte[] nonce) {
        if (open.size() == MAX_OPEN) {
            open.remove(open.keySet().iterator().next());
        }
        final String challenge = HexFormat.of().formatHex(nonce);
        open.put(challenge, System.nanoTime() + VALID_NS);
        return challenge;
    }

    /** Consumes a challenge. Returns whether it was issued here, and is unused and unexpired. */
    public synchronized boolean redeem(final String challenge) {
        final Long deadlineNs = open.remove(challenge);
        return deadlineNs != null && System.nanoTime() - deadlineNs < 0;
    }
}
