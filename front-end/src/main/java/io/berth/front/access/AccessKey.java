package io.berth.front.access;

import java.security.SecureRandom;
import java.time.Instant;
import java.util.HexFormat;

/** What a client of Lambda's API signs with, and the tenant that it names. */
public record AccessKey(String id, String tenant, String secret) {
    /** A new one, of the lengths that AWS has. */
    static AccessKey random(final String tenant) {
        final byte[] bytes = new byte[28];
        new SecureRandom().nextBytes(bytes);
        return new AccessKey(
                "BRTH" + HexFormat.of().withUpperCase().formatHex(bytes, 0, 8),
                tenant,
                HexFormat.of().formatHex(bytes, 8, bytes.length));
    }

    /**
     * Lets the page in until then. A browser can't sign over plain HTTP, and must not send the
     * secret.
     */
    public String ticket(final Instant until) {
        final String claim = id + '.' + until.getEpochSecond();
        return claim + '.' + Hashes.hmacChainHex(secret, "berth page", claim);
    }

    @Override
    public String toString() {
        return id + " of " + tenant;
    }
}
