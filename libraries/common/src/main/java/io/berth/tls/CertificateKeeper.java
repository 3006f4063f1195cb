package io.berth.tls;

import io.berth.concurrent.BackgroundThread;
import java.io.IOException;
import java.time.Instant;
import java.util.function.Consumer;

/** Obtains and renews the certificate of a port in the background. Thread-safe. */
public final class CertificateKeeper implements AutoCloseable {
    private static final long PERIOD_MS = 1_000;

    private final Source source;
    private final RenewalLog log;
    private final BackgroundThread thread =
            new BackgroundThread("berth-certificate", 0, this::keep);
    private volatile IssuedCertificate current;

    /** Issues a certificate, or asks a node for one. */
    public interface Source {
        IssuedCertificate next() throws IOException;

        /** Returns whether a certificate must be replaced before its time, as for a new CA. */
        default boolean isOutdated(final IssuedCertificate certificate) throws IOException {
            return false;
        }
    }

    /**
     * Starts the thread for a control port. {@code first} is null if there is no certificate yet.
     */
    public CertificateKeeper(
            final IssuedCertificate first, final Source source, final Consumer<String> log) {
        this("the control port", first, source, log);
    }

    /** {@code subject} tells in the log what the certificate is for. */
    public CertificateKeeper(
            final String subject,
            final IssuedCertificate first,
            final Source source,
            final Consumer<String> log) {
        this.source = source;
        this.log = new RenewalLog(subject, log);
        current = first;
        if (first != null) {
            this.log.onIssued(first);
        }
        thread.start();
    }

    /** Returns the newest certificate, even if it has expired, or null if there is none yet. */
    public IssuedCertificate current() {
        return current;
    }

    private void keep() {
        do {
            try {
                if (current == null
                        || current.needsRenewal(Instant.now())
                        || source.isOutdated(current)) {
                    current = source.next();
                    log.onIssued(current);
                }
            } catch (final IOException | RuntimeException | OutOfMemoryError failure) {
                log.onFailure(current, failure);
            }
        } while (!thread.pause(PERIOD_MS));
    }

    @Override
    public void close() {
        thread.close();
    }
}
