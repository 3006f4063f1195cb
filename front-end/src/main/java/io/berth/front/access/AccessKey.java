package io.berth.front.access;

import java.security.SecureRandom;
import java.time.Instant;
import java.util.HexFormat;

/**
 * What a client of Lambda's API signs with, and the tenant that it names.
 *
 * @param isInvokeOnly whether it can only invoke functions.
 * @param expires the first instant at which it is no longer valid; null if it does not expire.
 */
public record AccessKey(
        String id, String tenant, String secret, boolean isInvokeOnly, Instant expires) {
    /** A key without restrictions. */
    public AccessKey(final String id, final String tenant, final String secret) {
        this(id, tenant, secret, false, null);
    }

    public boolean isExpired(final Instant now) {
        return expires != null && !now.isBefore(expires);
    }

    AccessKey restricted(final boolean invokeOnly, final Instant until) {
        return new AccessKey(id, tenant, secret, invokeOnly, until);
    }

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
