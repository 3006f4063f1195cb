package io.berth.tls;

import io.berth.errors.Errors;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;

/** Logs the renewals of one certificate, and each cause of failure once. Thread-safe. */
public final class RenewalLog {
    private final String subject;
    private final Consumer<String> log;
    private final Set<String> reported = ConcurrentHashMap.newKeySet();

    public RenewalLog(final String subject, final Consumer<String> log) {
        this.subject = subject;
        this.log = log;
    }

    public void onIssued(final IssuedCertificate issued) {
        reported.clear();
        log.accept("has a TLS certificate for " + subject + " until " + issued.expires());
    }

    /** {@code current} is the certificate that stays in use, or null. */
    public void onFailure(final IssuedCertificate current, final Throwable failure) {
        final String reason = Errors.reason(failure);
        // The reason lists the nodes in an order that changes.
        if (reported.addAll(List.of(reason.split("; ")))) {
            log.accept(
                    current == null
                            ? "waits for a TLS certificate for %s: %s".formatted(subject, reason)
                            : "warning: cannot renew the TLS certificate for %s, which is valid until %s: %s"
                                    .formatted(subject, current.expires(), reason));
        }
    }
}
