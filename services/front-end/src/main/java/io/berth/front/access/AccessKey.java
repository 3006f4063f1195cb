package io.berth.front.access;

import java.security.SecureRandom;
import java.time.Instant;
import java.util.HexFormat;

/**
 * The credentials with which a client signs Lambda API requests, and their tenant.
 *
 * @param isInvokeOnly whether the key can only invoke functions.
 * @param expires the first instant at which the key is invalid, or null if it never expires.
 */
public record AccessKey(
        String id, String tenant, String secret, boolean isInvokeOnly, Instant expires) {
    /** Creates a key without restrictions. */
    public AccessKey(final String id, final String tenant, final String secret) {
        this(id, tenant, secret, false, null);
    }

    public boolean isExpired(final Instant now) {
        return expires != null && !now.isBefore(expires);
    }

    AccessKey restricted(final boolean invokeOnly, final Instant until) {
        return new AccessKey(id, tenant, secret, invokeOnly, until);
    }

    /** Generates a key whose ID and secret have the same lengths as AWS's. */
    static AccessKey random(final String tenant) {
        final byte[] bytes = new byte[28];
        new SecureRandom().nextBytes(bytes);
        return new AccessKey(
                "BRTH" + HexFormat.of().withUpperCase().formatHex(bytes, 0, 8),
                tenant,
                HexFormat.of().formatHex(bytes, 8, bytes.length));
    }

    /**
     * Returns a token that grants access to the web console until the given time. A browser can't
     * sign requests over plain HTTP, and must not send the secret.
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
