package io.berth.front.access;

import io.berth.control.front.SharedKey;
import java.security.SecureRandom;
import java.time.Instant;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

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

    /** Converts a key of the cluster. */
    public static AccessKey of(final SharedKey key) {
        return new AccessKey(
                key.id(),
                key.tenant(),
                key.secret(),
                key.invokeOnly(),
                key.expires().isEmpty() ? null : Instant.parse(key.expires()));
    }

    /** Returns this key as the cluster gets it now. */
    public SharedKey shared(final boolean isImported) {
        return new SharedKey(
                id,
                tenant,
                secret,
                isInvokeOnly,
                Objects.toString(expires, ""),
                System.currentTimeMillis(),
                isImported);
    }

    /**
     * Returns the tenant's key whose console links last longest, since a link expires with its key.
     */
    public static Optional<AccessKey> forConsole(final List<AccessKey> keys, final String tenant) {
        return keys.stream()
                .filter(
                        key ->
                                key.tenant.equals(tenant)
                                        && !key.isInvokeOnly
                                        && !key.isExpired(Instant.now()))
                .min(
                        Comparator.comparing(
                                AccessKey::expires,
                                Comparator.nullsFirst(Comparator.reverseOrder())));
    }

    public AccessKey restricted(final boolean invokeOnly, final Instant until) {
        return new AccessKey(id, tenant, secret, invokeOnly, until);
    }

    /** Generates a key whose ID and secret have the same lengths as AWS's. */
    public static AccessKey random(final String tenant) {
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
