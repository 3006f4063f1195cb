package io.berth.control.front;

import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;

/**
 * The leader's response to a front end that asks for a host's certificate from the ACME server.
 *
 * @param text the stored certificate with its issuers and its key in PEM, or an empty string.
 * @param problem why the last order has failed, or an empty string while one is under way.
 */
public record PublicCertificate(String text, String problem) {
    /** Takes the host's {@code name}, and begins an order if the certificate is missing or due. */
    public static final String PATH = "/certificates/public";

    /** Front ends ask at least this often, since a certificate may be replaced at any time. */
    public static final Duration CHECK_INTERVAL = Duration.ofMinutes(5);

    /** Returns when two thirds of a certificate's life are over, which is its latest renewal. */
    public static Instant renewalOf(final X509Certificate certificate) {
        final Instant end = certificate.getNotAfter().toInstant();
        return end.minus(
                Duration.between(certificate.getNotBefore().toInstant(), end).dividedBy(3));
    }

    @Override
    public String toString() {
        return problem;
    }
}
