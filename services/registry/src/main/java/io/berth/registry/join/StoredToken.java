package io.berth.registry.join;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.berth.storage.Sha256;
import java.time.Duration;
import java.time.Instant;
import java.util.List;

/**
 * What the cluster knows of a token.
 *
 * @param expires in seconds since 1970.
 * @param usedBy the {@link Applicant#id} of each host that has spent a use.
 * @param keySeconds how long an operator's key that joins with it is valid, or 0 for ever.
 */
public record StoredToken(
        String hash, HostRole role, long expires, int uses, List<String> usedBy, long keySeconds) {
    public static final int MAX_USES = 1_000;

    private static final int ID_LENGTH = 12;

    static String hashOf(final String secret) {
        return Sha256.of(secret.getBytes(UTF_8));
    }

    public StoredToken withKeysValidFor(final Duration time) {
        return new StoredToken(hash, role, expires, uses, usedBy, time.toSeconds());
    }

    public String id() {
        return hash.substring(0, ID_LENGTH);
    }

    public Instant expiry() {
        return Instant.ofEpochSecond(expires);
    }
}
