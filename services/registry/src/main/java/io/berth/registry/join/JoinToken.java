package io.berth.registry.join;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.berth.config.IngressEndpoints;
import io.berth.wire.KeyText;
import java.nio.ByteBuffer;
import java.security.SecureRandom;
import java.time.Instant;
import java.util.HexFormat;
import java.util.List;

/**
 * What a host needs to join. The cluster stores only the secret's hash, with the role that counts,
 * the expiry and the number of uses.
 *
 * @param fingerprint the SHA-256 of the certificate of the cluster's authority, in hexadecimal.
 * @param ingress the nodes' addresses, as {@code host:port,…}.
 */
public record JoinToken(HostRole role, String fingerprint, String secret, String ingress) {
    public static final String PREFIX = "berth-token-";

    private static final int FINGERPRINT_BYTES = 32;
    private static final int SECRET_BYTES = 16;
    private static final int FIXED_BYTES = 1 + FINGERPRINT_BYTES + SECRET_BYTES;
    private static final HexFormat HEX = HexFormat.of();

    public static JoinToken create(
            final HostRole role, final String fingerprint, final String ingress) {
        final byte[] secret = new byte[SECRET_BYTES];
        new SecureRandom().nextBytes(secret);
        return new JoinToken(
                role,
                fingerprint,
                HEX.formatHex(secret),
                String.join(",", IngressEndpoints.addresses(ingress)));
    }

    /**
     * Reads a token, even if it was pasted with its command, quotes or line breaks. The exception
     * never shows it.
     */
    public static JoinToken parse(final String text) {
        final String word =
                KeyText.bare(
                                text.substring(Math.max(0, text.indexOf(PREFIX)))
                                        .replaceFirst("(?s)\\s*\\|.*", ""))
                        .replaceAll("[\\s\\h]", "");
        if (!word.startsWith(PREFIX)) {
            throw new IllegalArgumentException(
                    "a token begins with "
                            + PREFIX
                            + ": 'berth init' and 'berth token create' print one");
        }
        try {
            final int length =
                    Math.max(
                            FIXED_BYTES, (word.length() - PREFIX.length()) * 3 / 4 - Integer.BYTES);
            final byte[] bytes = KeyText.parse(PREFIX, word, length);
            final String ingress = new String(bytes, FIXED_BYTES, length - FIXED_BYTES, UTF_8);
            IngressEndpoints.parse(ingress);
            return new JoinToken(
                    HostRole.values()[bytes[0]],
                    HEX.formatHex(bytes, 1, 1 + FINGERPRINT_BYTES),
                    HEX.formatHex(bytes, 1 + FINGERPRINT_BYTES, FIXED_BYTES),
                    ingress);
        } catch (final IllegalArgumentException | IndexOutOfBoundsException ex) {
            throw new IllegalArgumentException(
                    "the token is truncated or mistyped: copy the whole token again", ex);
        }
    }

    public String text() {
        final byte[] addresses = ingress.getBytes(UTF_8);
        return KeyText.format(
                PREFIX,
                ByteBuffer.allocate(FIXED_BYTES + addresses.length)
                        .put((byte) role.ordinal())
                        .put(HEX.parseHex(fingerprint + secret))
                        .put(addresses)
                        .array());
    }

    /** Returns what the cluster stores of this token. */
    public StoredToken stored(final Instant expires, final int uses) {
        return new StoredToken(
                StoredToken.hashOf(secret), role, expires.getEpochSecond(), uses, List.of(), 0);
    }

    @Override
    public String toString() {
        return "a token of the role " + role;
    }
}
